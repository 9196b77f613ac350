/** What the user can do about each problem of a running cluster. Pure. */

import { canFollow, canRun, type Offers } from '../availability.js';
import { groupBy } from '../group-by.js';
import { suggestionsIn } from '../text/actions.js';
import { english, type HintAction, type Message, msg, type Text } from '../text/index.js';
import { CONSUL_ENTRY } from '../values/index.js';
import { type Mute, workerMute } from '../values/mutes.js';
import { isStartable } from './failure.js';
import { isAboutList } from './problems.js';
import { unsafeActions } from './server-sets.js';
import type { LiveProblem, LiveProblemCode } from './types.js';

/** An action that resolves a problem, or leads to the place where it can be resolved. */
export type Remedy =
  | { readonly kind: 'start'; readonly nodes: readonly NodeRef[] }
  | { readonly kind: 'start-docker'; readonly hosts: readonly string[] }
  | {
      readonly kind: 'start-container' | 'container-log';
      readonly host: string;
      readonly id: string;
      readonly name: string;
    }
  /** @param id one instance; without it, all instances of `service` on the node, or else the node itself */
  | {
      readonly kind: 'end-maintenance';
      readonly node: string;
      readonly service?: string;
      readonly id?: string;
    }
  | { readonly kind: 'keep-private'; readonly entries: readonly string[] }
  | { readonly kind: 'mute' | 'unmute'; readonly entries: readonly Mute[] }
  | { readonly kind: 'dismiss'; readonly service: string; readonly datacenter: string }
  | { readonly kind: 'log'; readonly node: string }
  | { readonly kind: 'place'; readonly datacenter: string; readonly node?: string }
  /** @param field path below the host's entry in the document */
  | { readonly kind: 'host'; readonly host: string; readonly field?: readonly string[] }
  | { readonly kind: 'service'; readonly service: string; readonly tag?: string; readonly datacenter: string }
  | {
      readonly kind: 'page';
      readonly page: 'services' | 'metrics' | 'logs' | 'consul-ui';
      readonly needsHosts?: true;
    }
  | { readonly kind: 'back-up' | 'check-hosts' | 'containers' | 'diagnose' | 'reconnect' | 'unlock' }
  | Suggested;

interface Suggested {
  readonly kind: 'hint';
  readonly action: HintAction;
  /** The whole command, with FILE for the document. */
  readonly words?: readonly string[];
  /** It finishes an interrupted change. */
  readonly finishes?: true;
}

export interface NodeRef {
  readonly datacenter: string;
  readonly node: string;
}

/** The actions for a problem, best first; or why Raftyard has none. */
type Rule = ((problem: LiveProblem) => readonly Remedy[]) | { readonly manual: Message };

const PLAN: Remedy = { kind: 'hint', action: 'apply' };
/** For an API that fails: it would not stream its log either. */
const HOST_LOGS: Remedy = { kind: 'page', page: 'logs', needsHosts: true };

const log = ({ node }: LiveProblem): Remedy =>
  node === undefined ? { kind: 'page', page: 'logs' } : { kind: 'log', node };

const place = ({ node, service, datacenter, tags: [tag] = [] }: LiveProblem): Remedy => {
  if (service !== undefined) return { kind: 'service', service, datacenter, ...(tag && { tag }) };
  return { kind: 'place', datacenter, ...(node === undefined ? {} : { node }) };
};

/** Returns the actions that the message and the hint of a finding suggest. */
export const suggestedBy = (finding: {
  readonly message: Text;
  readonly hint?: Text | undefined;
}): Suggested[] =>
  [...groupBy(suggestionsIn([finding.message, finding.hint ?? '']), ({ action }) => action).values()].map(
    ([{ action, words }]) => ({ kind: 'hint', action, ...(words && { words }) }),
  );

const host = (problem: LiveProblem): Remedy[] => [
  { kind: 'check-hosts' },
  problem.host === undefined ? place(problem) : { kind: 'host', host: problem.host },
];

/** Returns the remedy that starts Docker where these problems found it stopped, unless a known cause must be removed first. */
export function dockerStarts(problems: readonly LiveProblem[]): Remedy[] {
  const hosts = problems.flatMap(({ host, dockerStopped, diagnosed }) =>
    dockerStopped && !diagnosed ? (host ?? []) : [],
  );
  return hosts.length === 0 ? [] : [{ kind: 'start-docker', hosts }];
}

const endMaintenance = (problem: LiveProblem): Remedy[] => {
  const { node = '', service } = problem;
  return [{ kind: 'end-maintenance', node, ...(service === undefined ? {} : { service }) }, place(problem)];
};

/** One instance is enough for an answer, and the notes list the others. */
const MAX_ENDINGS = 3;

const ofWithheld = (problem: LiveProblem): Remedy[] => [
  ...(problem.maintenance ?? [])
    .slice(0, MAX_ENDINGS)
    .map((what): Remedy => ({ kind: 'end-maintenance', ...what })),
  place(problem),
];

/** Returns the remedy that adds the entries which these problems offer. */
export function muting(problems: readonly LiveProblem[]): Remedy[] {
  const entries = problems.flatMap(({ mutes = [] }) => mutes);
  return entries.length === 0 ? [] : [{ kind: 'mute', entries }];
}

function ofVerdict(problem: LiveProblem): Remedy[] {
  const { datacenter, service = '', reaped } = problem;
  // The catalog may have nothing to show of an expected service.
  if (problem.expected) return [{ kind: 'containers' }, place(problem)];
  return [reaped ? { kind: 'dismiss', datacenter, service } : place(problem), ...muting([problem])];
}

function ofCrash({ host, container }: LiveProblem): Remedy[] {
  if (host === undefined || container === undefined) return [{ kind: 'containers' }];
  const target = { host, id: container.id, name: container.name };
  const start: Remedy[] = isStartable(container) ? [{ kind: 'start-container', ...target }] : [];
  const { group, muted } = container;
  const mute: Remedy[] = group === undefined || muted ? [] : [{ kind: 'mute', entries: [workerMute(group)] }];
  return [...start, { kind: 'container-log', ...target }, { kind: 'containers' }, ...mute];
}

const unmuting = (problem: LiveProblem): Remedy[] => [
  { kind: 'unmute', entries: problem.prune ?? [] },
  ...suggestedBy(problem),
];

/** A plan diagnoses what it cannot repair, so it is the fallback if a hint suggests nothing else. */
const suggestedOrPlan = (problem: LiveProblem): readonly Remedy[] => {
  const suggested = suggestedBy(problem);
  return suggested.length > 0 ? suggested : [PLAN];
};

/** A hint is withheld if it is unsafe beside other problems. */
const finishing = (problem: LiveProblem): readonly Remedy[] =>
  problem.hint === undefined ? [{ kind: 'diagnose' }] : suggestedBy(problem);

/** The rule for each problem on its own. `problemRows` puts better actions first if it knows the cause, such as starting stopped agents. */
export const REMEDIES: Readonly<Record<LiveProblemCode, Rule>> = {
  'data-lost': finishing,
  'not-restored': finishing,
  stale: () => [{ kind: 'check-hosts' }, HOST_LOGS],
  'no-leader': (problem) => [log(problem), PLAN],
  'leader-disputed': (problem) => [log(problem), PLAN],
  'quorum-lost': (problem) => [log(problem), PLAN, { kind: 'hint', action: 'recover' }],
  'quorum-at-risk': (problem) => [place(problem)],
  'token-needed': () => [{ kind: 'unlock' }, { kind: 'hint', action: 'restore-kit' }],
  'access-limited': () => [{ kind: 'reconnect' }],
  'other-cluster': () => [{ kind: 'hint', action: 'accept-new-cluster' }],
  'identity-unknown': () => [{ kind: 'reconnect' }],
  unreadable: () => [{ kind: 'reconnect' }, HOST_LOGS],
  unchecked: (problem) =>
    suggestedBy(problem).map((one) => (one.action === 'vault' ? { kind: 'unlock' } : one)),
  returned: suggestedOrPlan,
  'split-servers': {
    manual: msg`Raftyard cannot tell which set your applications need.`,
  },
  'servers-disagree': () => [{ kind: 'back-up' }],
  'host-unreachable': host,
  'docker-unavailable': host,
  'container-not-running': (problem) => (isAboutList(problem) ? suggestedBy(problem) : [log(problem), PLAN]),
  'node-failed': (problem) => [log(problem), place(problem)],
  'node-unreachable': (problem) => [log(problem), place(problem)],
  'node-left': (problem) => [PLAN, log(problem)],
  'node-missing': (problem) => [PLAN, log(problem)],
  // The usual cause is a blocked port, for which a plan can be up to date.
  'not-joined': (problem) => [...suggestedBy(problem), { kind: 'diagnose' }, log(problem)],
  'not-a-voter': (problem) => [log(problem)],
  'not-in-topology': () => [PLAN],
  'client-failing': (problem) => [log(problem), place(problem)],
  'checks-unsynced': (problem) => [log(problem), ...suggestedBy(problem)],
  'dns-denied': suggestedOrPlan,
  'dns-token-rejected': (problem) => [log(problem)],
  'check-critical': (problem) => [place(problem)],
  'name-down': ofVerdict,
  'name-degraded': ofVerdict,
  'service-unavailable': ofVerdict,
  'too-few-instances': ofVerdict,
  'instance-blocked': (problem) => [place(problem), ...muting([problem])],
  'services-running': () => [{ kind: 'containers' }],
  'site-down': () => [{ kind: 'containers' }],
  'site-certificate-ends': { manual: msg`Raftyard does not renew the certificates of your sites.` },
  'expected-unknown': { manual: msg`Raftyard checks only what this computer can read.` },
  'name-waiting': (problem) => [place(problem)],
  'name-gone': (problem) => [place(problem)],
  'node-muted': (problem) => [place(problem)],
  'mute-outdated': unmuting,
  'mute-unused': unmuting,
  'service-missing': () => [PLAN],
  'check-output-cut': suggestedOrPlan,
  'service-crashed': ofCrash,
  'container-crashed': ofCrash,
  'container-down': ofCrash,
  'worker-failed': ofCrash,
  'container-unregistered': () => [{ kind: 'containers' }],
  'wan-cut': (problem) => [PLAN, log(problem)],
  'node-id-differs': suggestedOrPlan,
  'node-differs': suggestedOrPlan,
  'token-rejected': suggestedOrPlan,
  'token-revived': suggestedOrPlan,
  'agent-public': () => [{ kind: 'keep-private', entries: [CONSUL_ENTRY] }],
  'certificate-expired': suggestedOrPlan,
  'certificate-ends': suggestedOrPlan,
  'env-file-outdated': suggestedOrPlan,
  'registrar-down': suggestedOrPlan,
  'registrar-lagging': () => [{ kind: 'page', page: 'services' }, PLAN],
  'resolver-down': suggestedOrPlan,
  'tunnel-down': suggestedOrPlan,
  'tunnel-silent': suggestedOrPlan,
  'containers-blocked': (problem) => [PLAN, place(problem)],
  'forwarding-blocked': (problem) => [place(problem)],
  'network-overlap': (problem) => [place(problem)],
  'service-public': ({ privatePorts = [] }) => [
    privatePorts.length === 0 ? { kind: 'containers' } : { kind: 'keep-private', entries: privatePorts },
  ],
  'service-shared': ({ service = '' }) => [
    { kind: 'containers' },
    { kind: 'mute', entries: [{ code: 'service-shared', service }] },
  ],
  'port-closed': () => [{ kind: 'containers' }],
  'port-not-closed': () => [PLAN, { kind: 'containers' }],
  'resolver-upstream': (problem) => [PLAN, place(problem)],
  'container-dns-broken': (problem) => [PLAN, place(problem)],
  'resolver-silent': (problem) => [PLAN, place(problem)],
  'dns-musl': { manual: msg`Raftyard adds resolvers only if the document has dns.resolver: true.` },
  'dns-short-names': { manual: msg`Raftyard cannot tell whether your applications still use short names.` },
  'resolver-unreachable': { manual: msg`Raftyard does not recreate your containers.` },
  'autopilot-unhealthy': () => [{ kind: 'page', page: 'metrics' }],
  'version-unsupported': () => [{ kind: 'hint', action: 'upgrade' }],
  'snapshot-old': (problem) => [...suggestedBy(problem), { kind: 'back-up' }],
  'no-backups': () => [{ kind: 'back-up' }],
  'node-maintenance': endMaintenance,
  'service-maintenance': endMaintenance,
  'service-withheld': ofWithheld,
  'service-redeploying': (problem) => [place(problem)],
  'redeploy-stalled': (problem) => [place(problem)],
  'port-open': () => [PLAN],
  'keyring-differs': suggestedOrPlan,
  'adoption-unfinished': suggestedOrPlan,
  'work-unfinished': finishing,
  'run-unfinished': finishing,
  'old-file-changed': { manual: msg`Raftyard does not change the old agent’s files.` },
  'certificate-not-loaded': (problem) => [log(problem)],
  'clock-apart': { manual: msg`Raftyard does not change the clocks of hosts.` },
  'disk-filling': { manual: msg`Raftyard does not delete other files on a host.` },
  'metadata-empty': { manual: msg`Raftyard does not delete other files on a host.` },
};

/** Returns the remedies of a problem on its own. */
export function ownRemedies(problem: LiveProblem): readonly Remedy[] {
  const rule = REMEDIES[problem.code];
  return typeof rule === 'function' ? rule(problem) : [];
}

/** Returns a test for the remedies that a cluster can run, and that are safe beside its other problems. */
export function remedyTest(
  problems: readonly LiveProblem[],
  offersFor: (node?: string) => Offers,
): (remedy: Remedy) => boolean {
  const unsafe = unsafeActions(problems);
  const offers = offersFor();
  return (remedy) => {
    switch (remedy.kind) {
      case 'hint':
        return canFollow(remedy.action, offers) && !unsafe.has(remedy.action);
      case 'start':
        return remedy.nodes.every(({ node }) => offersFor(node).agent);
      case 'keep-private':
        return canRun('apply', offers) && !unsafe.has('apply');
      case 'log':
        return canRun('logs NODE', offers);
      case 'end-maintenance':
        return canRun('maintenance', offers);
      case 'start-docker':
      case 'host':
      case 'check-hosts':
        return offers.hosts;
      case 'page':
        return offers.hosts || remedy.needsHosts !== true;
      case 'unlock':
        return offers.secrets;
      default:
        return true;
    }
  };
}

/** Returns the hints of these gaps, each once. */
export const notCheckedHints = (notes: readonly LiveProblem[]): Message[] =>
  distinct(notes.flatMap(({ hint }) => hint ?? []));

const distinct = (texts: readonly Message[]): Message[] => [
  ...new Map(texts.map((one) => [english(one), one])).values(),
];
