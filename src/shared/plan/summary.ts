/** Describes a plan in the user's terms: what it is for, and what it restarts. Pure. */
import { type Message, msg, namesOr, plural, type Text } from '../text/index.js';
import { OLD_HOST } from './cluster/old-hosts.js';
import { groupsOf } from './groups.js';
import type { PlannedOperation } from './operation.js';
import { agentsByRole, interruptionsOf } from './outline.js';
import { changesHost, traitsOf } from './step-kinds.js';
import type { Plan, Step, StepAction, StepKind } from './types.js';

export interface PlanSummary {
  /** What the plan does, most important first; empty if it changes nothing. */
  readonly purposes: readonly Text[];
  /** One line: `Add service web on client1; restarts nothing`. null if the plan changes nothing. */
  readonly headline: Message | null;
}

type StepOf<Kind extends StepKind> = Step & { readonly action: Extract<StepAction, { kind: Kind }> };

const ofKind = <Kind extends StepKind>(steps: readonly Step[], kind: Kind): StepOf<Kind>[] =>
  steps.filter((step): step is StepOf<Kind> => step.action.kind === kind);

const nodesOf = (steps: readonly Step[]): string[] => [
  ...new Set(steps.map(({ node, host }) => node ?? host)),
];

const agents = (names: readonly string[]): Text => namesOr(names, msg`${names.length} agents`);

const about = (names: readonly string[], text: (agents: Text) => Message): Message[] =>
  names.length === 0 ? [] : [text(agents(names))];

const SECURE_PARTS = { tls: 'TLS', gossip: msg`gossip encryption`, acl: msg`ACLs` } as const;

/** Returns the nodes that are added, moved, removed or started. */
function membership({ steps, issues }: Plan): Message[] {
  const moved = new Set(issues.flatMap(({ code, node }) => (code === OLD_HOST ? (node ?? []) : [])));
  const created = ofKind(steps, 'container-run').filter(({ node = '' }) => !moved.has(node));
  // An agent whose container was deleted still has its directory.
  const prepared = new Set(ofKind(steps, 'directory').map(({ host }) => host));
  const added = created.filter(({ host }) => prepared.has(host));
  const started = [...created.filter(({ host }) => !prepared.has(host)), ...ofKind(steps, 'container-start')];
  const staying = new Set(nodesOf(steps.filter((step) => traitsOf(step).createsAgent)));
  const removed = ofKind(steps, 'leave').flatMap(({ action }) =>
    staying.has(action.member) ? [] : action.member,
  );
  const names = nodesOf(added);
  return [
    ...(names.length === 0 ? [] : [msg`Add ${namesOr(names, agentsByRole(added))}`]),
    ...about([...moved], (which) => msg`Move ${which} to another host`),
    ...about([...new Set(removed)], (which) => msg`Remove ${which} from the cluster`),
    ...about(nodesOf(started), (which) => msg`Start ${which}`),
  ];
}

/** Returns the changes to agents that are already running. */
function reconfiguration({ steps, issues }: Plan): Message[] {
  const replaced = ofKind(steps, 'container-replace');
  const version = replaced[0]?.action.version;
  const due = ofKind(steps, 'secret-file').flatMap(({ action }) => Object.keys(action.due?.inForce ?? {}));
  const parts = Object.entries(SECURE_PARTS).flatMap(([part, name]) => (due.includes(part) ? [name] : []));
  const renewed = ofKind(steps, 'agent-reload').filter(({ action }) => action.certificate !== undefined);
  const isUpgrade = version !== undefined && issues.some(({ code }) => code === 'upgrade');
  return [
    ...(isUpgrade ? [msg`Upgrade Consul to ${version}`] : []),
    ...(parts.length > 0 ? [msg`Enable ${namesOr(parts, msg`${parts}`)}`] : []),
    ...(isUpgrade || parts.length > 0
      ? []
      : about(
          nodesOf([...replaced, ...ofKind(steps, 'container-restart')]),
          (which) => msg`Reconfigure ${which}`,
        )),
    ...about(nodesOf(renewed), (which) => msg`Renew the certificates of ${which}`),
  ];
}

/** Whether {@link membership} or {@link reconfiguration} describes a step. */
const isDescribed = ({ action }: Step): boolean =>
  ['create', 'start', 'recreate'].includes(traitsOf({ action }).agent) ||
  action.kind === 'leave' ||
  action.kind === 'container-restart' ||
  (action.kind === 'agent-reload' && action.certificate !== undefined);

const titlesOf = (steps: readonly Step[]): Text[] => groupsOf(steps).map(({ title }) => title);

function purposesOfApply(plan: Plan): Text[] {
  const { steps } = plan;
  const described = [...membership(plan), ...reconfiguration(plan)];
  // Adding or removing an agent implies the other steps on its host, and MinQuorum. Enabling ACLs implies the first token.
  const covered = new Set(
    [...ofKind(steps, 'container-run'), ...ofKind(steps, 'container-remove')].map(({ host }) => host),
  );
  const isImplied = ({ host, action }: Step): boolean =>
    covered.has(host) || action.kind === 'acl-bootstrap' || (action.kind === 'autopilot' && covered.size > 0);
  const others = steps.filter(
    (step) => changesHost(step) && !isDescribed(step) && !(described.length > 0 && isImplied(step)),
  );
  const upTo = (rank: number): Step[] => others.filter((step) => (traitsOf(step).historyRank ?? 5) <= rank);
  const main = [...described, ...titlesOf(upTo(3))];
  if (main.length > 0) return main;
  return titlesOf([upTo(4), others].find(({ length }) => length > 0) ?? steps.filter(changesHost));
}

function purposesOf(plan: Plan, operation: PlannedOperation, isNew: boolean): Text[] {
  const name = plan.clusterName;
  const created = ofKind(plan.steps, 'container-run');
  switch (operation) {
    case 'apply':
      return isNew && created.length > 0
        ? [msg`Deploy ${name} with ${agentsByRole(created)}`]
        : purposesOfApply(plan);
    case 'destroy':
      return [msg`Destroy ${name}`];
    case 'recovery':
      return [msg`Recover ${name}`];
    case 'adoption':
      return [msg`Adopt the cluster ${name}`];
    case 'adoption-undo':
      return [msg`Go back to the old agents`];
    case 'images':
      return [msg`Transfer the images`];
    case 'key-rotation':
      return [msg`Rotate the gossip key`];
    case 'token-reset':
      return [msg`Reset the ACL tokens`];
    default:
      return purposesOfApply(plan);
  }
}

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

const MAX_IN_HEADLINE = 3;

/** Returns what a plan is for. @param isNew no part of the cluster is on the hosts yet */
export function summaryOf(plan: Plan, operation: PlannedOperation, isNew: boolean): PlanSummary {
  if (!plan.steps.some(changesHost)) return { purposes: [], headline: null };
  const purposes = purposesOf(plan, operation, isNew);
  const more = purposes.length - MAX_IN_HEADLINE;
  const listed = [...purposes.slice(0, MAX_IN_HEADLINE), ...(more > 0 ? [msg`and ${more} more`] : [])];
  const what = listed.reduce((all, next) => msg`${all} · ${next}`);
  return {
    purposes,
    headline: isNew || operation === 'destroy' ? msg`${what}` : msg`${what}; ${restartsOf(plan)}`,
  };
}
