/** Describes a plan in the user's terms: what it is for, how much it changes, and what it restarts. Pure. */
import { changesIn, hostsIn, type Message, msg, namesOr, plural } from '../../text/index.js';
import { presenceOn } from '../discovered.js';
import type { PlannedOperation } from '../operation.js';
import { interruptionsOf, rolesIn } from '../outline.js';
import { blockingIssues, isConverged } from '../plan.js';
import { changesHost, traitsOf } from '../step-kinds.js';
import type { Plan } from '../types.js';
import { isUnread } from '../unread.js';
import { describeApply } from './apply.js';
import { everyNode } from './membership.js';
import { hostsNamed, ofKind } from './steps.js';
import type { Planned, PlanRequest } from './types.js';

const MAX_IN_TITLE = 3;

function restartsOf(plan: Plan): Message {
  const { restarted, docker } = interruptionsOf(plan);
  const count = restarted.length;
  if (docker.length > 0) return msg`restarts Docker on ${namesOr(docker, msg`${docker.length} hosts`)}`;
  if (count > 0) return plural(count, msg`restarts 1 agent`, msg`restarts ${count} agents`);
  const restartsOther = plan.steps.some(
    (step) =>
      traitsOf(step).agent === 'engine' ||
      step.action.kind === 'registrar-run' ||
      step.action.kind === 'host-resolver',
  );
  return restartsOther ? msg`restarts no agent` : msg`restarts nothing`;
}

function operationTitle(
  { plan: { clusterName: name, steps, issues }, topology }: Planned,
  operation: Exclude<PlannedOperation, 'apply' | 'upgrade'>,
): Message {
  const installs = ofKind(steps, 'docker-install');
  const alone = steps.find(({ action }) => action.kind === 'agent-restart' && action.alone);
  return {
    destroy: msg`Destroy ${name}`,
    restart: alone?.title ?? msg`Restart agents of ${name}`,
    recovery: issues.some(({ code }) => code === 'recovery-abandoned')
      ? msg`Abandon the recovery of ${name}`
      : msg`Recover ${name}`,
    adoption: msg`Adopt the cluster ${name}`,
    'adoption-undo': msg`Go back to the old agents`,
    abandon: msg`Abandon the unfinished change`,
    images: msg`Transfer ${topology.image} to the hosts`,
    'key-rotation': msg`Rotate the gossip key`,
    'ca-replacement': msg`Replace the CA`,
    'secret-replacement': msg`Replace all secrets`,
    'token-reset': msg`Reset the ACL tokens`,
    'docker-install':
      installs.length > 0 ? msg`Install Docker on ${hostsNamed(installs)}` : msg`Install Docker`,
  }[operation];
}

/** Returns the request of a plan that has one purpose, or changes nothing. */
function single({ steps, issues }: Plan, title: Message, restarts?: Message): PlanRequest {
  const { size } = new Set(steps.filter(changesHost).map(({ host }) => host));
  if (size === 0)
    return {
      title,
      more: [],
      count: 0,
      scope: issues.some(isUnread) ? msg`Not fully checked` : changesIn(0),
      connected: [],
    };
  const hosts = msg`Changes ${hostsIn(size)}`;
  const scope = restarts === undefined ? hosts : msg`${hosts} · ${restarts}`;
  return { title, more: [], count: 1, scope, connected: [] };
}

/** A blocked deployment is described as it was requested, and a limited one as it runs. */
function deployment({ topology, plan }: Planned): PlanRequest {
  const created = new Set(ofKind(plan.steps, 'container-run').map(({ node }) => node));
  const blocked = blockingIssues(plan).length > 0;
  const after = everyNode(topology).filter(({ name }) => blocked || created.has(name));
  const servers = after.filter(({ role }) => role === 'server').length;
  return {
    ...single(plan, msg`Deploy ${topology.name}: ${rolesIn(servers, after.length - servers)}`),
    connected: (topology.applications ?? []).map(({ name }) => name),
    nodes: { before: [], after },
  };
}

/** Returns whether nothing of the cluster exists. Without a revision, one host that cannot be checked does not make it an existing one. */
function isDeployment({ topology, facts, plan, applied }: Planned): boolean {
  const presence = presenceOn(facts, topology.id);
  if (presence === 'present' || plan.steps.some(({ action }) => action.kind === 'adopt')) return false;
  const creates = plan.steps.some(({ action }) => action.kind === 'container-run');
  return presence === 'absent'
    ? creates || blockingIssues(plan).length > 0
    : creates && applied === undefined;
}

/** Returns what a plan was requested for. */
export function requestOf(planned: Planned, operation: PlannedOperation): PlanRequest {
  const { topology, plan } = planned;
  if (operation === 'destroy') return single(plan, operationTitle(planned, operation));
  if (operation !== 'apply' && operation !== 'upgrade')
    return single(plan, operationTitle(planned, operation), restartsOf(plan));
  if (isDeployment(planned)) return deployment(planned);
  if (!plan.steps.some(changesHost))
    return single(
      plan,
      isConverged(plan) ? msg`${topology.name} is up to date` : msg`Plan for ${topology.name}`,
    );
  const { purposes, ...picture } = describeApply(planned);
  const texts = purposes.map(({ text }) => text);
  const more = texts.length - MAX_IN_TITLE;
  const count = purposes.reduce((sum, purpose) => sum + (purpose.count ?? 1), 0);
  return {
    title: [...texts.slice(0, MAX_IN_TITLE), ...(more > 0 ? [msg`and ${more} more`] : [])].reduce(
      (all, next) => msg`${all} · ${next}`,
    ),
    more: texts.slice(MAX_IN_TITLE),
    count,
    scope: msg`${changesIn(count)} · ${restartsOf(plan)}`,
    connected: purposes.flatMap(({ application }) =>
      application?.connects === true ? application.name : [],
    ),
    stated: purposes.slice(0, MAX_IN_TITLE).flatMap(({ states }) => states ?? []),
    ...picture,
  };
}
