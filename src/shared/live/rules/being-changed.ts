/** Finds the nodes on which a running change of Raftyard excuses an expected instance. Pure. */
import { oncePer } from '../../memo.js';
import { credibleCopies } from '../../plan/open-work/claims.js';
import { openAmong, type WorkSummary } from '../../plan/open-work/rules.js';
import { visibleIn } from '../../reading.js';
import type { Evidence } from '../evidence.js';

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
