/**
 * Turns the causes that the rules find in a live state into the rows of the app's problem list, each with its remedies. `status` and `watch`
 * report every problem instead. Pure.
 */

import { BY_HAND, canRun } from '../availability.js';
import { keyOf } from '../live/alerts.js';
import { isStopped } from '../live/deployed.js';
import { type FoldedProblem, foldedByName } from '../live/names/fold.js';
import { serviceKey } from '../live/names/key.js';
import { type Edits, isPendingChange } from '../live/pending.js';
import { isAboutList, isVerdict, missedFirst, sparesConsul } from '../live/problems.js';
import { dockerStarts, muting, ownRemedies, REMEDIES, type Remedy, remedyTest } from '../live/remedies.js';
import { LEADERLESS } from '../live/status.js';
import type { LiveProblem, LiveProblemCode, LiveState, ProblemSeverity } from '../live/types.js';
import { causeOf, firstOf, groupSimilar, type Message, msg } from '../text/index.js';
import { type Explained, explain, withCauses } from './causes.js';
import { byCost } from './row-rank.js';
import type { LiveCase } from './rules/case.js';
import { type Down, downAgents, downText, isCutOff } from './rules/down.js';
import { LIVE_RULES } from './rules/live.js';

export interface ProblemRow {
  readonly key: string;
  /** Code of the most important problem. */
  readonly code: LiveProblemCode;
  readonly severity: ProblemSeverity;
  /** Set for a service or tag that is down. */
  readonly serviceDown?: true;
  /** One sentence. */
  readonly summary: Message;
  /** Best first. */
  readonly remedies: readonly Remedy[];
  /** Why there is no remedy. */
  readonly manual?: Message;
  /** Every problem that this cause explains. */
  readonly problems: readonly LiveProblem[];
}

export interface ProblemRows {
  /** The costliest first. */
  readonly problems: readonly ProblemRow[];
  /** Differences that the next apply resolves. */
  readonly pending: readonly LiveProblem[];
  /** Gaps that leave health alone. */
  readonly unchecked: readonly LiveProblem[];
}

function startOf(down: readonly Down[]): Remedy[] {
  const nodes = down
    .filter(({ node, shownBy }) => isStopped(node) && !isAboutList(shownBy))
    .map(({ datacenter, node }) => ({ datacenter, node: node.name }));
  return nodes.length === 0 ? [] : [{ kind: 'start', nodes }];
}

/** Returns the remedies for agents that are down: starting them comes first, unless a log shows that it would fail again. */
function remediesFor(down: readonly [Down, ...Down[]], { code }: LiveProblem): readonly Remedy[] {
  const other = down.find((one) => one.code !== 'agent-stopped');
  const { shownBy, node } = other ?? down[0];
  const own: readonly Remedy[] =
    node.container === 'missing' ? [{ kind: 'hint', action: 'apply' }] : ownRemedies(shownBy);
  if (other === undefined) return [...startOf(down), ...own.slice(0, 1)];
  // A recovery discards the missing servers, so it is offered only if one of them cannot simply be started.
  const mayBeLost = code === 'quorum-lost' && down.some((one) => isCutOff(one) || one.code === 'no-agent');
  const recovery: Remedy[] = mayBeLost ? [{ kind: 'hint', action: 'recover' }] : [];
  return down.some((one) => one.code === 'agent-stopped')
    ? [...startOf(down), ...own, ...recovery]
    : [...own, ...startOf(down), ...recovery];
}

function rowOf(first: LiveProblem, others: readonly LiveProblem[]): ProblemRow {
  const rule = REMEDIES[first.code];
  // Unless it is expected, the row of a verdict is a warning. The notes of applications stay notes.
  const isOutage = first.expected && first.code !== 'expected-unknown';
  const isWarning = !isOutage && (isVerdict(first) || (sparesConsul(first) && first.severity === 'error'));
  return {
    key: `${keyOf(first)}${JSON.stringify(first.message)}`,
    code: first.code,
    severity: isWarning ? 'warning' : first.severity,
    // The tokens may be in a vault whose passphrase is being requested.
    summary:
      first.code === 'token-needed'
        ? msg`reading ${first.datacenter} requires its ACL tokens`
        : first.message,
    remedies: ownRemedies(first),
    ...(typeof rule === 'function' ? {} : { manual: rule.manual }),
    problems: [first, ...others.filter((one) => one !== first)],
  };
}

/** Returns the agents of a cause that are down. */
function agentsOf({ datacenter, node, nodes }: Explained['cause'], all: ReadonlyMap<string, Down>): Down[] {
  const names = nodes ?? (node === undefined ? [] : [node]);
  return names.flatMap((name) => all.get(`${datacenter}/${name}`) ?? []);
}

/** Returns the row of a cause. Its key stays the same while an outage changes its form, or a check its output. */
function causeRow(
  { cause, symptoms }: Explained,
  shownBy: LiveProblem,
  all: ReadonlyMap<string, Down>,
): ProblemRow {
  const { code, datacenter, service, node, message } = cause;
  const row = { ...rowOf(shownBy, symptoms), summary: message };
  if (code === 'service-down') return { ...row, key: `${datacenter}/${service ?? `/${node}`}` };
  const [first, ...others] = agentsOf(cause, all);
  return {
    ...row,
    ...(LEADERLESS.has(shownBy.code) && { key: keyOf({ ...shownBy, code: 'no-leader' }) }),
    ...(first && { remedies: remediesFor([first, ...others], shownBy) }),
    ...(!LEADERLESS.has(shownBy.code) &&
      symptoms.some((one) => one.code === 'quorum-at-risk') && {
        summary: msg`${message}; losing one more server stops writes`,
      }),
  };
}

/** Joins the rows of many problems that differ only in names. */
const joinSimilar = (rows: readonly ProblemRow[]): ProblemRow[] =>
  groupSimilar(rows, ({ problems: [first], key }) => (first ? causeOf(first) : key)).map(
    ([first, ...similar]) =>
      similar.length === 0
        ? first
        : {
            ...first,
            summary: msg`${first.summary} (${similar.length} more like this)`,
            problems: [first, ...similar].flatMap(({ problems }) => problems),
          },
  );

/** Returns the one row of a service that is down or degraded. */
function verdictRow({ details = [], ...verdict }: FoldedProblem): ProblemRow {
  const row = rowOf(verdict, details);
  const crash = details.find(({ code }) => code === 'service-crashed' || code === 'container-crashed');
  return {
    ...row,
    key: serviceKey(verdict),
    ...(verdict.code === 'name-down' && { serviceDown: true }),
    ...(crash && {
      summary: msg`${verdict.message}; ${crash.message}`,
      remedies: [...ownRemedies(crash), ...row.remedies],
    }),
  };
}

/** These causes take every instance of a node out of DNS, whatever its containers do. */
const ENDS_NAMES: ReadonlySet<Down['code']> = new Set([
  'agent-stopped',
  'agent-crashed',
  'no-agent',
  'host-unreachable',
  'docker-unavailable',
]);

/** Returns whether all instances that cause a verdict are on the agents of this cause. */
function followsFrom(verdict: LiveProblem, { cause }: Explained, down: ReadonlyMap<string, Down>): boolean {
  const { datacenter, nodes = [], lostHosts } = verdict;
  if (lostHosts !== undefined) return cause.explains?.(verdict) === true;
  const isOwn = (node: string): boolean =>
    (cause.node === node || cause.nodes?.includes(node) === true) &&
    ENDS_NAMES.has(down.get(`${datacenter}/${node}`)?.code ?? 'unexplained');
  return cause.datacenter === datacenter && nodes.length > 0 && nodes.every(isOwn);
}

/** Lists verdicts under the row of their cause, whose summary then names the services that are down. */
function withVerdicts(
  row: ProblemRow,
  verdicts: readonly LiveProblem[],
  agents: readonly Down[],
  judged: LiveState['verdicts'] = [],
): ProblemRow {
  const kept = new Set(judged.filter(({ hasLastAnswer }) => hasLastAnswer).map(serviceKey));
  const problems = [...row.problems, ...verdicts];
  const down = problems.filter(({ code }) => code === 'name-down' || code === 'site-down');
  const named = (all: readonly LiveProblem[]) =>
    firstOf([...new Set(all.map(({ address = '', service = address }) => service))]);
  const last = down.filter((one) => kept.has(serviceKey(one)));
  const silent = down.filter((one) => !kept.has(serviceKey(one)));
  // SSH's error and the state of the quorum remain in the details, so that the names stand out.
  const cause = row.code === 'host-unreachable' && agents.length > 0 ? downText(agents) : row.summary;
  const summary = silent.length > 0 ? msg`${cause}; not answering: ${named(silent)}` : cause;
  return {
    ...row,
    problems: [...problems.slice(0, 1), ...problems.slice(1).toSorted(missedFirst)],
    ...(silent.length > 0 && { summary }),
    ...(last.length > 0 && { summary: msg`${summary}; callers get the last addresses of ${named(last)}` }),
  };
}

/** A node that was moved in the document has no volume on its new host, but has its data on the previous one. */
const withoutMoves = ({ datacenters }: LiveState, { wasEdited }: Edits): LiveState['datacenters'] =>
  datacenters.map((datacenter) => ({
    ...datacenter,
    nodes: datacenter.nodes.map((node) => {
      if (!node.noVolume || !wasEdited(node.name)) return node;
      const { noVolume: _, ...moved } = node;
      return moved;
    }),
  }));

/** Returns the causes of a cluster's problems, and separately the differences that are only edits to the document. */
export function problemRows(liveState: LiveState, edits: Edits): ProblemRows {
  const offers = edits.offers();
  const all = liveState.problems.filter(({ code }) => code !== 'unchecked');
  const isPending = canRun('apply', offers) ? isPendingChange(liveState, edits) : () => false;
  const current = all.filter((one) => !isPending(one));
  const folded = foldedByName(current);
  const failures = folded.filter((one) => !isVerdict(one));
  const start: LiveCase = {
    at: Date.parse(liveState.asOf),
    datacenters: withoutMoves(liveState, edits),
    hostOf: edits.hostOf,
    agents: [],
    problems: failures,
    causes: [],
  };
  const { explained, rest } = explain(withCauses(start, LIVE_RULES));
  const down = new Map(downAgents(start).map((one) => [`${one.datacenter}/${one.node.name}`, one]));
  const hasOutage = failures.some(({ code }) => LEADERLESS.has(code));
  // A service with failing checks or crashed containers has a cause of its own.
  const failing = new Set(folded.filter(({ details = [] }) => details.length > 0).map(serviceKey));
  const verdicts = current.filter((one) =>
    one.lostHosts ? !failures.includes(one) : isVerdict(one) && !failing.has(serviceKey(one)),
  );
  const ofCauses = explained.flatMap((one) =>
    one.cause.shownBy
      ? withVerdicts(
          causeRow(one, one.cause.shownBy, down),
          verdicts.filter((verdict) => followsFrom(verdict, one, down)),
          agentsOf(one.cause, down),
          liveState.verdicts,
        )
      : [],
  );
  const listed = new Set(ofCauses.flatMap(({ problems }) => problems.filter(isVerdict)));
  const others = rest.map((one) => ({
    ...rowOf(one, []),
    // No agent of this host is down, so only Raftyard is affected.
    ...(one.code === 'host-unreachable' && !hasOutage && { severity: 'warning' as const }),
  }));
  const isPossible = remedyTest(failures, edits.offers);
  const fitted = (one: ProblemRow): ProblemRow => {
    if (one.code === 'stale' && !offers.hosts) return { ...one, remedies: [{ kind: 'reconnect' }] };
    const remedies = [...dockerStarts(one.problems), ...one.remedies].filter(isPossible);
    const leadsNowhere = remedies.length === 0 && !offers.agents && one.problems[0]?.hint === undefined;
    const ofNodes = isVerdict(one) ? [] : muting(one.problems);
    return { ...(leadsNowhere && { manual: BY_HAND }), ...one, remedies: [...remedies, ...ofNodes] };
  };
  const isCheck = ({ code }: ProblemRow): boolean => code === 'check-critical';
  const rows = [
    ...foldedByName(current.filter((one) => !listed.has(one)))
      .filter(isVerdict)
      .map(verdictRow),
    ...joinSimilar([...ofCauses.filter((row) => !isCheck(row)), ...others]),
    ...ofCauses.filter(isCheck),
  ];
  return {
    problems: rows.map(fitted).toSorted(byCost),
    unchecked: liveState.problems.filter(({ code }) => code === 'unchecked'),
    pending: all.filter(isPending),
  };
}
