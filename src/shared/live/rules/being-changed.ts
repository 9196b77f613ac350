/** Finds the nodes on which a running change of Raftyard excuses the agent and its instances. Pure. */
import { groupBy } from '../../group-by.js';
import { oncePer } from '../../memo.js';
import { credibleCopies } from '../../plan/open-work/claims.js';
import { openAmong, SINGLE_REQUESTS, type WorkSummary } from '../../plan/open-work/rules.js';
import { visibleIn } from '../../reading.js';
import { msg } from '../../text/index.js';
import { type Evidence, failureOf } from '../evidence.js';
import { sparesConsul } from '../problems.js';
import type { LiveProblem, LiveProblemCode } from '../types.js';
import type { Cluster } from './rule.js';

/** These restart neither an agent nor Docker. */
const HARMLESS: readonly WorkSummary['operation'][] = [
  ...SINGLE_REQUESTS,
  'images',
  'token',
  'keys',
  'consul',
  'unknown',
];

/** A run that was killed on another computer keeps its lock for good, and looks like one that goes on. */
const LOCK_EXCUSES_MS = 30 * 60_000;

function mayBeRunning({ state, at }: WorkSummary, { startedAt, datacenters }: Evidence): boolean {
  if (state !== 'locked') return state === 'running';
  const answers = datacenters.flatMap(({ servers }) => servers.map(({ answeredAt }) => answeredAt ?? 0));
  return Math.abs(Math.max(startedAt, ...answers) - Date.parse(at)) < LOCK_EXCUSES_MS;
}

const plannedIn = ({ datacenters }: Evidence) =>
  datacenters.flatMap(({ name: datacenter, planned }) =>
    (planned ?? []).map((node) => ({ ...node, datacenter })),
  );

const runningChanges = oncePer((evidence: Evidence): WorkSummary[] => {
  const nodes = plannedIn(evidence);
  const nodeOn = new Map(nodes.map(({ host, name }) => [host, name]));
  const records = evidence.survey.hosts.map(({ host, health, work }) => ({
    host,
    node: nodeOn.get(host),
    work: (work ? visibleIn(work) : visibleIn(health)?.work) ?? [],
  }));
  const servers = new Set(nodes.flatMap(({ role, host }) => (role === 'server' ? host : [])));
  return openAmong(credibleCopies(records, servers)).filter(
    (work) => mayBeRunning(work, evidence) && !HARMLESS.includes(work.operation),
  );
});

/** Returns the nodes that a running change concerns. Its scope, if it has one, lists nodes, hosts or a datacenter. */
export const nodesBeingChanged = oncePer((evidence: Evidence): ReadonlySet<string> => {
  const nodes = plannedIn(evidence);
  const scopes = runningChanges(evidence).map(({ scope }) => scope?.split(','));
  const isChanged = ({ name, host, datacenter }: (typeof nodes)[number]): boolean =>
    scopes.some(
      (scope) => scope === undefined || [name, host, datacenter].some((one) => scope.includes(one)),
    );
  return new Set(nodes.filter(isChanged).map(({ name }) => name));
});

/** No change takes a host away. */
const hasLostHost = ({ hosts }: Evidence): boolean => hosts.some(({ login }) => failureOf(login));

/** How long before or after its start a reading can overlap the end of a change, also on a computer with another clock. */
const OVERLAP_MS = { before: 2000, after: 120_000 };

/** Returns whether a change ran during a reading, so that another reading may find the cluster well. */
export function overlapsChange(evidence: Evidence): boolean {
  const hasJustEnded = evidence.survey.hosts.some(({ health }) => {
    const afterMs = Date.parse(visibleIn(health)?.changedAt ?? '') - evidence.startedAt;
    return afterMs > -OVERLAP_MS.before && afterMs < OVERLAP_MS.after;
  });
  return (hasJustEnded || runningChanges(evidence).length > 0) && !hasLostHost(evidence);
}

/** What an agent shows between its stop and its return. */
const AWAY: readonly LiveProblemCode[] = ['container-not-running', 'node-unreachable', 'node-failed'];
const GONE: readonly LiveProblemCode[] = ['node-left', 'node-missing', 'node-muted'];
/** What its instances show until their checks have run again. */
const OF_INSTANCES: readonly LiveProblemCode[] = ['name-down', 'service-unavailable', 'check-critical'];

/** Returns the problems, with warnings for the errors that a running change may cause. It stops one agent of a datacenter at a time. */
export function withRestartsExcused(
  found: readonly LiveProblem[],
  { evidence, datacenters }: Cluster,
): readonly LiveProblem[] {
  const changed = nodesBeingChanged(evidence);
  if (changed.size === 0 || evidence.showsRestarts) return found;
  const absences = groupBy(
    found.filter(({ code }) => AWAY.includes(code) || GONE.includes(code)),
    ({ datacenter }) => datacenter,
  );
  const isOfRestart = ({ code, datacenter, node = '', nodes = [node] }: LiveProblem): boolean => {
    const [away, ...others] = new Set(absences.get(datacenter)?.map((one) => one.node));
    if (others.length > 0) return false;
    // The agent may be back already, or only be handing over the lead.
    if (code === 'registrar-lagging') return changed.has(node);
    if (code === 'leader-disputed')
      return datacenters.some(
        (one) =>
          one.name === datacenter &&
          one.nodes.some(({ name, role }) => role === 'server' && changed.has(name)),
      );
    const isOnlyThere =
      away !== undefined && changed.has(away) && nodes.length > 0 && nodes.every((one) => one === away);
    return isOnlyThere && (AWAY.includes(code) || OF_INSTANCES.includes(code));
  };
  const hint = msg`A change that is running may have caused this.`;
  return found.map((one) => {
    // An expected service has been judged with the change in mind, and a diagnosed or reaped problem has another cause.
    const isExcused =
      one.severity === 'error' && !one.expected && !one.diagnosed && !one.reaped && isOfRestart(one);
    return isExcused ? { ...one, severity: 'warning', hint } : one;
  });
}

/**
 * Returns whether a problem is no news before a running change has ended. The change itself waits for Consul and reports on it, but knows
 * nothing of the applications.
 */
export function awaitsChange(one: LiveProblem, evidence: Evidence): boolean {
  const changed = nodesBeingChanged(evidence);
  if (changed.size === 0 || hasLostHost(evidence)) return false;
  // A run of another computer may have been killed, which must hide no error and no name without an address.
  const isOwnRun = runningChanges(evidence).some(({ state }) => state === 'running');
  const isWarning = one.severity === 'warning';
  if (sparesConsul(one) || one.container !== undefined)
    return isOwnRun && isWarning && OF_INSTANCES.includes(one.code);
  const isOfChangedNode = one.node === undefined || changed.has(one.node) || one.code === 'not-in-topology';
  return isOfChangedNode && (isOwnRun || isWarning);
}
