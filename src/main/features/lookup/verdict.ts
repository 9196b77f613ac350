/** Judges the name of a lookup by the rule of `status`. */
import { FULL_OUTPUT, hasResponse, responseHint } from '../../../shared/live/check-response.js';
import { failureAdvice } from '../../../shared/live/container-advice.js';
import { PENDING } from '../../../shared/live/evidence.js';
import {
  instanceKey,
  type LookupNote,
  type LookupResult,
  type RegisteredInstance,
} from '../../../shared/live/index.js';
import { crashedInstances, type NodeContainers, withAbsent } from '../../../shared/live/names/crashes.js';
import { muteHint, mutesFor, verdictText } from '../../../shared/live/names/text.js';
import type { NameVerdict } from '../../../shared/live/names/types.js';
import { candidateOf, judgeService } from '../../../shared/live/names/verdict.js';
import { hasNonePassing, type WarningFacts, warningsFail } from '../../../shared/live/names/warnings.js';
import { gapOf, visibleIn } from '../../../shared/reading.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { attempt } from '../../consul/reading.js';
import { isNameServer } from '../../consul/self.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import { readFailedContainers } from '../../engine/observe/health-checks.js';
import { Observer } from '../../engine/observe/observer.js';
import { newRound } from '../../engine/observe/round.js';
import { stopIfAborted } from '../../lib/wait.js';

/** Crashes take a login on every host. For a name that answers, that must be quick and ask for no password. */
const WHILE_ANSWERING = { hosts: 10, ms: 3000 };

/** Returns whether a login to one of these hosts asks for a password. */
export const asksForPassword = (routes: ClusterAccess['routes']): boolean =>
  routes.some(({ via }) => [via.ssh.password, via.ssh.sudoPassword].includes('prompt'));

async function readContainers(
  access: ClusterAccess,
  { datacenter, http }: LookupResult,
): Promise<NodeContainers[]> {
  const routes = access.routes.filter(({ node }) => node?.datacenter === datacenter);
  const answers = http.answers.length > 0;
  const isCostly = routes.length > WHILE_ANSWERING.hosts || asksForPassword(routes);
  if (answers && isCostly) return [];
  const limits = [access.context.signal, answers && AbortSignal.timeout(WHILE_ANSWERING.ms)];
  const observer = new Observer(access);
  const round = newRound(observer, AbortSignal.any(limits.flatMap((signal) => signal || [])));
  const read = async (node: NodeLocation): Promise<NodeContainers> => ({
    node: node.name,
    // It throws only when its signal aborts.
    ...(await readFailedContainers(round, node).catch(() => ({ failedContainers: PENDING }))),
  });
  const all = await Promise.all(routes.flatMap(({ node }) => node ?? []).map(read));
  observer.close();
  stopIfAborted(access.context);
  return all;
}

/** Returns why the instances of a verdict fail, where the list of instances does not show that. */
function causesOf(
  { troubled }: NameVerdict,
  registered: readonly RegisteredInstance[],
  nodes: readonly NodeContainers[],
): Text[] {
  const reported = troubled.filter((one) => one.reported);
  const crashes = nodes.flatMap(({ node, failedContainers = PENDING }) =>
    (visibleIn(failedContainers) ?? []).filter(({ name }) =>
      reported.some((one) => one.node === node && one.container === name),
    ),
  );
  const keys = new Set(reported.map(instanceKey));
  const responded = registered
    .flatMap((one) => (keys.has(instanceKey(one)) ? one.checks : []))
    .find(hasResponse);
  return [
    // Without any instance, a note of the lookup names them.
    ...(registered.length === 0 ? [] : crashes).map(
      (crash) => msg`${crash.message}. ${failureAdvice(crash.name, crash.state)}`,
    ),
    ...(responded ? [responseHint(responded) ?? FULL_OUTPUT] : []),
  ];
}

/** Returns whether a verdict would say that the name answers, although DNS fails, or may leave out instances that warn. */
function wouldMislead(verdict: NameVerdict, { dns, instances }: LookupResult): boolean {
  if (verdict.inDns === 0) return false;
  const isGiven = instances.some(({ inDns, expectedInDns, inHttp }) => inDns || expectedInDns || inHttp);
  return dns.verdict?.state === 'failed' || (dns.verdict?.state === 'unknown' && !isGiven);
}

const isEmptiedByMaintenance = ({ state, inDns, troubled }: NameVerdict): boolean =>
  state === 'excused' && inDns === 0 && troubled.some(({ standing }) => standing === 'maintenance');

/** Asks a server, as `status` does, because the lookup may have gone to a client. */
async function readWarningFacts(
  access: ClusterAccess,
  datacenter: string,
  registered: readonly RegisteredInstance[],
): Promise<WarningFacts> {
  const server = visibleIn(await attempt(access.query({ datacenter }, ({ api }) => api.self())));
  return {
    hasOwnFailure: registered.some(({ checks }) => checks.some(({ status }) => status !== 'passing')),
    hasNameServer: server !== undefined && isNameServer(server),
  };
}

/** Adds the verdict if the name is known to be down, degraded or excused. @throws RaftyardError cancelled */
export async function withVerdict(
  access: ClusterAccess,
  result: LookupResult,
  registered: readonly RegisteredInstance[],
): Promise<LookupResult> {
  const { question, datacenter, settings, notes, http } = result;
  const isPartial = notes.some(
    (note) => note.code === 'access-limited' || (note.code === 'unread' && note.of === 'instances'),
  );
  if (question.kind !== 'service' || question.service === 'consul' || http.problem !== undefined || isPartial)
    return result;
  const { service, tag } = question;
  const nodes = await readContainers(access, result);
  const [gap] = nodes.flatMap(({ failedContainers }) => (failedContainers && gapOf(failedContainers)) ?? []);
  const unread: LookupNote[] =
    gap && registered.length > 0 ? [{ code: 'unread', of: 'containers', reason: gap.reason }] : [];
  const noted = { ...result, notes: [...notes, ...unread] };
  const crashed = crashedInstances(datacenter, nodes);
  const instances = withAbsent(
    registered.map((instance) =>
      candidateOf({ ...instance, failingNodeChecks: instance.nodeChecks }, settings.onlyPassing),
    ),
    crashed.filter((instance) => instance.service.toLowerCase() === service.toLowerCase()),
  );
  const verdict = judgeService({ datacenter, service }, instances, access.topology.mute, tag?.toLowerCase());
  if (verdict === undefined || wouldMislead(verdict, result)) return noted;
  const several = access.topology.datacenters.length > 1 || datacenter !== result.asked.datacenter;
  const text = isEmptiedByMaintenance(verdict)
    ? msg`maintenance leaves ${result.name} without an answer`
    : verdictText(verdict, several);
  const failsByWarnings =
    hasNonePassing(verdict) && warningsFail(verdict, await readWarningFacts(access, datacenter, registered));
  const mutes = mutesFor(verdict, several, failsByWarnings);
  const hints = [...causesOf(verdict, registered, nodes), ...(mutes.length > 0 ? [muteHint(mutes)] : [])];
  // A service whose tag is down still answers under its own name.
  const state = verdict.state === 'down' && verdict.inDns > 0 ? 'degraded' : verdict.state;
  const { muted } = verdict;
  return {
    ...noted,
    verdict: { state, ...(muted && { muted }), message: muted ? msg`${text} (muted)` : text, hints },
  };
}
