/** Finds the nodes on which a running change of Raftyard excuses the agent and its instances. Pure. */
import { oncePer } from '../../memo.js';
import { credibleCopies } from '../../plan/open-work/claims.js';
import { openAmong, type WorkSummary } from '../../plan/open-work/rules.js';
import { visibleIn } from '../../reading.js';
import { msg } from '../../text/index.js';
import type { Evidence } from '../evidence.js';
import type { LiveProblem, LiveProblemCode } from '../types.js';
import type { Cluster } from './rule.js';

/** These stop neither an agent nor Docker. */
const HARMLESS: readonly WorkSummary['operation'][] = [
  'images',
  'token',
  'keys',
  'consul',
  'leadership',
  'unknown',
];

/** A run that was killed on another computer keeps its lock for good, and looks like one that goes on. */
const LOCK_EXCUSES_MS = 30 * 60_000;

function mayBeRunning({ state, at }: WorkSummary, { startedAt, datacenters }: Evidence): boolean {
  if (state !== 'locked') return state === 'running';
  const answers = datacenters.flatMap(({ servers }) => servers.map(({ answeredAt }) => answeredAt ?? 0));
  return Math.abs(Math.max(startedAt, ...answers) - Date.parse(at)) < LOCK_EXCUSES_MS;
}

/** Returns the nodes that a running change concerns. Its scope, if it has one, lists nodes, hosts or a datacenter. */
export const nodesBeingChanged = oncePer((evidence: Evidence): ReadonlySet<string> => {
  const { datacenters, survey } = evidence;
  const nodes = datacenters.flatMap(({ name: datacenter, planned }) =>
    (planned ?? []).map((node) => ({ ...node, datacenter })),
  );
  const nodeOn = new Map(nodes.map(({ host, name }) => [host, name]));
  const records = survey.hosts.map(({ host, health, work }) => ({
    host,
    node: nodeOn.get(host),
    work: (work ? visibleIn(work) : visibleIn(health)?.work) ?? [],
  }));
  const servers = new Set(nodes.flatMap(({ role, host }) => (role === 'server' ? host : [])));
  const scopes = openAmong(credibleCopies(records, servers))
    .filter((work) => mayBeRunning(work, evidence) && !HARMLESS.includes(work.operation))
    .map(({ scope }) => scope?.split(','));
  const isChanged = ({ name, host, datacenter }: (typeof nodes)[number]): boolean =>
    scopes.some(
      (scope) => scope === undefined || [name, host, datacenter].some((one) => scope.includes(one)),
    );
  return new Set(nodes.filter(isChanged).map(({ name }) => name));
});

/** What an agent shows between its stop and its return. */
const OF_RESTART: readonly LiveProblemCode[] = [
  'container-not-running',
  'node-unreachable',
  'node-failed',
  'not-joined',
  'not-a-voter',
];

/** What follows from that until it has handed over the lead, its registrar is back, and its checks have run. */
const AFTER_RESTART: readonly LiveProblemCode[] = [
  'leader-disputed',
  'registrar-lagging',
  'name-down',
  'service-unavailable',
  'check-critical',
];

/** An expected service has been judged with the change in mind, and a diagnosed or reaped problem has another cause. */
const mayBeOfRestart = ({ code, expected, diagnosed, reaped }: LiveProblem): boolean =>
  [...OF_RESTART, ...AFTER_RESTART].includes(code) && !expected && !diagnosed && !reaped;

/** Returns the problems, with warnings for the errors that a running change may cause. It stops only one server at a time. */
export function withRestartsExcused(
  found: readonly LiveProblem[],
  { evidence, datacenters }: Cluster,
): LiveProblem[] {
  const absent = new Set(found.flatMap(({ code, node }) => (OF_RESTART.includes(code) ? node : [])));
  const serversIn = (datacenter: string): string[] =>
    datacenters
      .flatMap(({ name, nodes }) => (name === datacenter ? nodes : []))
      .flatMap(({ name, role }) => (role === 'server' ? name : []));
  const isOrderly = (datacenter: string): boolean =>
    serversIn(datacenter).filter((name) => absent.has(name)).length <= 1;
  const isExcused = (one: LiveProblem): boolean => {
    if (one.severity !== 'error' || !mayBeOfRestart(one) || nodesBeingChanged(evidence).size === 0)
      return false;
    if (!isOrderly(one.datacenter)) return false;
    const isChanged = (node: string): boolean => nodesBeingChanged(evidence).has(node);
    if (one.code === 'leader-disputed') return serversIn(one.datacenter).some(isChanged);
    const nodes = one.node === undefined ? (one.nodes ?? []) : [one.node];
    return nodes.length > 0 && nodes.every(isChanged);
  };
  const hint = msg`A change that is running may have caused this.`;
  return found.map((one) => (isExcused(one) ? { ...one, severity: 'warning', hint } : one));
}
