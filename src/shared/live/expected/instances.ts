/** Collects what a datacenter has of an expected service, in its catalog and on its hosts. Pure. */
import { oncePer } from '../../memo.js';
import { type Gap, visibleIn } from '../../reading.js';
import { type Message, msg } from '../../text/index.js';
import type { ExpectedService } from '../../values/expected.js';
import { matches } from '../../values/mutes.js';
import { type DatacenterEvidence, type Evidence, isPending } from '../evidence.js';
import { type Condition, stillRuns, works } from '../failure.js';
import { isMaintenanceCheck } from '../maintenance.js';
import { mergedMembers } from '../merge.js';
import { type Candidate, isInDns } from '../names/verdict.js';
import { redeploysIn } from '../redeploys.js';
import { nodesBeingChanged } from '../rules/being-changed.js';
import type { CrashedWorker } from '../types.js';
import { blockedIn } from './blocked.js';
import type { ExpectedContainer } from './evidence.js';

interface JudgedContainer extends Pick<ExpectedContainer, 'isLabeled'> {
  readonly condition: Condition;
  /** Says what is wrong with it, if it does not work. */
  readonly fault: Message;
}

/** An instance that is not healthy, or a container that should provide one. */
export interface Lacking {
  readonly node: string;
  readonly container?: JudgedContainer;
  /** It passes its checks, but no other host connects to it. */
  readonly isBlocked?: boolean;
  readonly isInMaintenance: boolean;
  readonly isBeingChanged: boolean;
}

export interface Tally {
  readonly datacenter: string;
  readonly healthy: number;
  readonly lacking: readonly Lacking[];
  /** The nodes whose agents a running change has stopped, and of which nothing else says whether they have an instance. */
  readonly restarting: number;
  readonly isRedeploying: boolean;
  /** The hosts that may run it as an unlabeled container, and whose containers are not known. */
  readonly unread: readonly { readonly host: string; readonly isPending: boolean; readonly gap: Gap }[];
}

const nodesInMaintenance = oncePer(
  ({ checks }: DatacenterEvidence): ReadonlySet<string> =>
    new Set(
      visibleIn(checks)?.flatMap(({ id, node, serviceId }) =>
        serviceId === '' && isMaintenanceCheck(id) ? node : [],
      ),
    ),
);

const livingNodes = oncePer(
  (seen: DatacenterEvidence): ReadonlySet<string> =>
    new Set(mergedMembers(seen)?.flatMap(({ name, status }) => (status === 'alive' ? name : []))),
);

const hostsByName = oncePer(({ hosts, survey }: Evidence) => ({
  listed: new Map(
    hosts.filter((one) => !one.isOutsideDocker).map(({ name, container }) => [name, container]),
  ),
  surveyed: new Map(survey.hosts.map((one) => [one.host, one])),
}));

/** Docker also lists a container as running between its crashes, and without its network. Otherwise its list is newer than the survey. */
function judgeContainer(
  { name, state, isLabeled }: ExpectedContainer,
  host: string,
  failures: readonly CrashedWorker[],
): JudgedContainer {
  const hidden = failures.find((one) => one.name === name && ['looping', 'cut-off'].includes(one.state));
  const fault =
    state === 'unhealthy'
      ? msg`container ${name} on ${host} fails its HEALTHCHECK`
      : msg`container ${name} on ${host} is not running`;
  return { isLabeled, condition: hidden?.state ?? state, fault: hidden?.message ?? fault };
}

/** Returns what each node of the document shows of a service, apart from the catalog. */
function nodesOf(evidence: Evidence, { planned }: DatacenterEvidence, service: string) {
  const { listed, surveyed } = hostsByName(evidence);
  return (planned ?? []).map(({ name: node, host, services: ids = [] }) => {
    const reading = listed.get(host);
    const { crashedWorkers = [], startedInstances = [] } = surveyed.get(host) ?? {};
    const containers = ((reading && visibleIn(reading))?.expected ?? [])
      .filter((one) => matches(service, one.service))
      .map((one) => judgeContainer(one, host, crashedWorkers));
    const providesService =
      containers.some(({ isLabeled }) => isLabeled) ||
      ids.some((id) => matches(service, id)) ||
      startedInstances.some((one) => matches(service, one.service));
    return { node, host, reading, containers, providesService };
  });
}

/** @param registered the instances of the service, whatever their tags */
export function tallyOf(
  { service, tag }: ExpectedService,
  registered: readonly Candidate[],
  evidence: Evidence,
  seen: DatacenterEvidence,
): Tally {
  const [changed, paused, living] = [
    nodesBeingChanged(evidence),
    nodesInMaintenance(seen),
    livingNodes(seen),
  ];
  const nodes = nodesOf(evidence, seen, service);
  // Gossip notices a stopped agent some seconds after its host does.
  const hasLivingAgent = (node: string): boolean => {
    const reading = nodes.find((one) => one.node === node)?.reading;
    return living.has(node) && ((reading && visibleIn(reading))?.state ?? 'running') === 'running';
  };
  // A change stops a container only together with Docker, and so with the agent.
  const isExcused = (node: string, hasEnded: boolean): boolean =>
    changed.has(node) && !(hasEnded && hasLivingAgent(node));
  const lackingOn = (node: string, container?: JudgedContainer): Lacking => ({
    node,
    ...(container && { container }),
    isInMaintenance: paused.has(node),
    isBeingChanged: isExcused(node, container !== undefined && !stillRuns(container.condition)),
  });
  const isService = tag !== undefined || registered.length > 0 || nodes.some((one) => one.providesService);
  const hasInstance = new Set(registered.map(({ node }) => node));
  const unlisted = nodes.filter(({ node }) => !hasInstance.has(node));
  const isRestarting = ({ node, containers, providesService }: (typeof nodes)[number]): boolean =>
    changed.has(node) && !living.has(node) && containers.length === 0 && !providesService;
  const common = {
    datacenter: seen.name,
    restarting: unlisted.filter(isRestarting).length,
    isRedeploying: redeploysIn(seen).some((one) => one.phase === 'turn' && matches(service, one.service)),
  };
  if (isService) {
    const own = registered.filter(({ tags }) => tag === undefined || tags.includes(tag.toLowerCase()));
    const failing = own
      .filter((one) => !isInDns(one))
      .map(({ node, standing }) => ({
        ...lackingOn(node),
        isBeingChanged: isExcused(node, standing === 'crashed'),
        ...(standing === 'maintenance' && { isInMaintenance: true }),
      }));
    const unregistered = unlisted
      .filter(({ providesService }) => providesService)
      .flatMap(({ node, containers }) => {
        const labeled = containers.filter(({ isLabeled }) => isLabeled);
        return labeled.length === 0 ? lackingOn(node) : labeled.map((one) => lackingOn(node, one));
      });
    const serving = own.filter(isInDns);
    const unreached = blockedIn(evidence, seen)
      .filter(
        ({ node, id, isReached }) => !isReached && serving.some((one) => one.node === node && one.id === id),
      )
      .map(({ node }) => ({ ...lackingOn(node), isBlocked: true }));
    return {
      ...common,
      healthy: serving.length - unreached.length,
      lacking: [...failing, ...unregistered, ...unreached],
      unread: [],
    };
  }
  const workers = nodes.flatMap(({ node, containers }) =>
    containers.map((one) => ({ node, container: one })),
  );
  const idle = workers.filter(({ container }) => !works(container.condition));
  return {
    ...common,
    healthy: workers.length - idle.length,
    lacking: idle.map(({ node, container }) => lackingOn(node, container)),
    // A host that neither this computer nor Consul reaches is down, with its containers.
    unread: nodes.flatMap(({ node, host, reading }) =>
      reading?.state === 'unavailable' && living.has(node)
        ? { host, isPending: isPending(reading), gap: reading.gap }
        : [],
    ),
  };
}
