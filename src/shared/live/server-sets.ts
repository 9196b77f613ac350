/** Sets of servers that claim one datacenter, each with its own Raft cluster. Pure. */
import { areSplit, type RaftView } from '../probes/raft.js';
import {
  actionsOf,
  type HintAction,
  ifManaged,
  type Message,
  msg,
  plural,
  suggest,
  utcText,
} from '../text/index.js';
import { isLostHost } from './problems.js';
import type { LiveProblem, ServerSet } from './types.js';

/** Groups servers by their Raft cluster. Servers without peers have no data, and are left out. */
export function byRaftCluster<Server extends RaftView & { readonly peers: readonly string[] }>(
  servers: readonly Server[],
): readonly (readonly Server[])[] {
  let sets: Server[][] = [];
  for (const server of servers.filter(({ peers }) => peers.length > 0)) {
    const related = sets.filter((set) => set.some((other) => !areSplit(server, other)));
    sets = [...sets.filter((set) => !related.includes(set)), [...related.flat(), server]];
  }
  return sets;
}

const named = (servers: ServerSet['servers']): readonly Message[] =>
  servers.map(({ node, host }) => msg`${node} on ${host}`);

function describe({ servers, inDocument, since, keys, keysUnknown = '' }: ServerSet): Message {
  const place = inDocument ? msg`in the document` : msg`not in the document`;
  const age = since === null ? msg`age unknown` : msg`data since ${utcText(since)}`;
  const count =
    keys === null ? msg`number of keys unknown: ${keysUnknown}` : plural(keys, msg`1 key`, msg`${keys} keys`);
  return msg`${named(servers)} (${place}, ${age}, ${count})`;
}

/** Returns the problem of a datacenter with several sets of servers. It suggests no action, since only the user knows which data matters. */
export const splitProblem = (datacenter: string, sets: readonly ServerSet[]): LiveProblem => ({
  code: 'split-servers',
  severity: 'error',
  datacenter,
  message: msg`${datacenter} has ${sets.length} sets of servers with different data: ${sets.map(describe).reduce((all, one) => msg`${all}; ${one}`)}`,
  hint: ifManaged(
    msg`Their data is not merged. Do not apply or destroy until you know which set your applications need, and the document has the servers on the hosts of that set.`,
    msg`Their data is not merged. Remove no server until you know which set your applications need.`,
  ),
  sets,
});

/** Returns the problem of a datacenter whose only running servers are not those of the document, as before a migration. */
export const elsewhereProblem = (datacenter: string, servers: ServerSet['servers']): LiveProblem => ({
  code: 'returned',
  severity: 'error',
  datacenter,
  message: msg`the running servers of ${datacenter} are not those of the document: ${named(servers)}`,
  hint: msg`Put them back in the document, or review the plan that moves their data to the document’s servers${suggest('plan')}.`,
});

const SPLITS: readonly string[] = ['split-servers', 'servers-disagree'];

/** Returns whether a datacenter has several sets of servers, or servers with different data. */
export const isSplit = (problems: readonly LiveProblem[]): boolean =>
  problems.some(({ code }) => SPLITS.includes(code));

/** Returns whether a problem is that a server which was declared lost has returned. */
export const needsWipe = ({ hint }: LiveProblem): boolean => actionsOf(hint ?? '').includes('wipe-returned');

const isFinishedBy = ({ code, hint }: LiveProblem, ...actions: HintAction[]): boolean =>
  code === 'work-unfinished' && actionsOf(hint ?? '').some((action) => actions.includes(action));

/** Returns whether a problem is a returned server, or an unfinished recovery. */
export const needsRecovery = (one: LiveProblem): boolean =>
  needsWipe(one) || isFinishedBy(one, 'recover', 'abandon-recovery');

/** Sorts problems so that each can be solved before the next. Only a destroy and a recovery can be finished without a leader. */
export function inOrderOfRepair(problems: readonly LiveProblem[]): LiveProblem[] {
  const newest = problems.find(({ code }) => code === 'work-unfinished');
  const rankOf = (one: LiveProblem): number =>
    [
      one === newest && isFinishedBy(one, 'destroy'),
      one.code === 'data-lost',
      needsRecovery(one),
      isLostHost(one),
      one.code === 'quorum-lost',
      one.code === 'work-unfinished',
      true,
    ].indexOf(true);
  return problems.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Actions that run a plan, which may remove a set of servers. */
const REMOVES_SERVERS: ReadonlySet<HintAction> = new Set<HintAction>([
  'apply',
  'acl-reset',
  'recover',
  'upgrade',
  'wipe-returned',
]);

/** Actions that would fail without the data, or leave an empty cluster that looks healthy. */
const HIDES_LOSS: ReadonlySet<HintAction> = new Set<HintAction>(['apply', 'acl-reset', 'recover']);

/** Returns whether a datacenter has lost its data. */
export const hasLostData = (problems: readonly LiveProblem[]): boolean =>
  problems.some(({ code }) => code === 'data-lost');

/** Returns whether a problem of `status` or a finding of `doctor` is a loss of data or a split. */
export const isAboutData = ({ code }: { readonly code: string }): boolean =>
  code === 'data-lost' || SPLITS.includes(code);

/** Replaces advice that must wait for such a problem, where there must be a next step. */
export const DATA_FIRST = msg`Restore the lost data or resolve the split first, and then check this again.`;

/** Returns the actions that could remove one of several sets of servers, or that must wait for a wipe, a restore or an unfinished change. */
export function unsafeActions(problems: readonly LiveProblem[]): ReadonlySet<HintAction> {
  if (isSplit(problems)) return REMOVES_SERVERS;
  if (hasLostData(problems)) return HIDES_LOSS;
  const newest = problems.find(({ code }) => code === 'work-unfinished');
  const waits =
    newest === undefined ? problems.some(needsWipe) : !actionsOf(newest.hint ?? '').includes('apply');
  return new Set(waits ? ['apply'] : []);
}

/** Returns the problems without the hints that suggest {@link unsafeActions}. */
export function withSafeHints(problems: readonly LiveProblem[]): readonly LiveProblem[] {
  const unsafe = unsafeActions(problems);
  if (unsafe.size === 0) return problems;
  // Other unfinished changes need a leader, so the advice on a lost quorum stays.
  const kept =
    isSplit(problems) || hasLostData(problems) || problems.some(needsRecovery) ? undefined : 'quorum-lost';
  return problems.map((problem) => {
    const { hint = '', ...withoutHint } = problem;
    const isUnsafe = problem.code !== kept && actionsOf(hint).some((action) => unsafe.has(action));
    const isExplainedByLoss = problem.code === 'token-rejected' && hasLostData(problems);
    return isUnsafe || isExplainedByLoss ? withoutHint : problem;
  });
}
