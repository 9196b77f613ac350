/**
 * Finds in autopilot's report the servers that are unhealthy, or cut off from the leader. The report alone does not say for how long the
 * leader has been unable to call a server: Consul 1.8 gives no time, and 1.16 repeats the last figures, and even calls them healthy.
 */
import { lastKnown, PENDING, type UnhealthyServer } from '../../../shared/live/evidence.js';
import { oncePer } from '../../../shared/memo.js';
import { MAX_TRAILING_LOGS } from '../../../shared/probes/raft.js';
import { visibleIn } from '../../../shared/reading.js';
import type { AutopilotHealth } from '../../consul/client.js';
import { chartMetrics } from '../../consul/metrics.js';
import { pause } from '../../lib/wait.js';
import type { ClusterAccess } from '../access/index.js';
import type { Observer, Source } from './observer.js';

/** Longer than a restart or a reboot keeps a server away. */
const LONG_MS = 120_000;
/** Autopilot renews its report every two seconds. */
const RENEWED_MS = 2500;

type Report = AutopilotHealth & { readonly answeredAt?: number };
type Server = Report['servers'][number];

/** The figures of the servers that trail the leader, by their IDs, and when they were first read. */
export type Memory = Map<string, { readonly figures: string; readonly since: number }>;

/** A watch keeps its access from one reading to the next. */
const memoriesOf = oncePer((_access: ClusterAccess) => new Map<string, Memory>());

const figuresOf = ({ lastContactMs, lastIndex }: Server): string => `${lastContactMs} ${lastIndex}`;

function trailing({ servers }: Report): Server[] {
  const last = servers.find(({ leader }) => leader)?.lastIndex ?? 0;
  return servers.filter(({ lastIndex }) => lastIndex < last);
}

/** Remembers the figures of a report, and returns the IDs of the servers whose figures have long stood still behind the leader's. */
export function stalledIn(report: Report, memory: Memory, now: number): string[] {
  const before = new Map(memory);
  memory.clear();
  for (const server of trailing(report)) {
    const [figures, old] = [figuresOf(server), before.get(server.id)];
    memory.set(server.id, old?.figures === figures ? old : { figures, since: now });
  }
  return [...memory].flatMap(([id, { since }]) => (now - since >= LONG_MS ? id : []));
}

/** @param silent the IDs of the servers that are known to have long had no contact with the leader */
export function unhealthyServers(
  { servers, answeredAt = Date.now() }: Report,
  silent: readonly string[],
): UnhealthyServer[] {
  const leader = servers.find((one) => one.leader);
  return servers.flatMap(
    ({ id, name, address, healthy, stableSince, lastContactMs, lastTerm, lastIndex }) => {
      const isSilent = silent.includes(id) || (lastContactMs ?? 0) >= LONG_MS;
      if (healthy && !isSilent) return [];
      const since = Date.parse(stableSince);
      const lasts = !healthy && (isSilent || (since > 0 && answeredAt - since >= LONG_MS));
      // The figures may be old, so a recent contact counts only beside a current log.
      const isInContact =
        lastContactMs !== null &&
        lastTerm === leader?.lastTerm &&
        leader.lastIndex - lastIndex <= MAX_TRAILING_LOGS;
      const cutOff = isSilent || (lasts && !isInContact);
      return { name, address, ...(lasts && { lasts }), ...(cutOff && { cutOff }) };
    },
  );
}

/** The leader's metrics have the longest silence of any voter, but not its name. It is the one with the shortest log, if that stands still. */
async function silentByMetrics(observer: Observer, source: Source, report: Report, signal: AbortSignal) {
  const agent = lastKnown(observer.evidence.address?.agent ?? PENDING);
  const isAtLeader = report.servers.some(({ leader, name }) => leader && name === agent?.name);
  const voters = trailing(report).filter(({ voter }) => voter);
  const shortest = voters.filter(({ lastIndex }) => voters.every((other) => lastIndex <= other.lastIndex));
  // A voter that has failed accounts for the silence, and has a problem of its own.
  if (!isAtLeader || shortest.length === 0 || shortest.some(({ serf }) => serf !== 'alive')) return [];
  const metrics = visibleIn(await observer.read(source, signal, (api) => api.metrics()));
  if (!metrics || (chartMetrics(metrics, 'server').lastContactMs ?? 0) < LONG_MS) return [];
  await pause(RENEWED_MS, { signal });
  const later = visibleIn(await observer.read(source, signal, (api) => api.autopilotHealth()))?.servers;
  return shortest.flatMap((one) =>
    later?.some((other) => other.id === one.id && figuresOf(other) === figuresOf(one)) ? one.id : [],
  );
}

/** @throws RaftyardError cancelled */
export async function readUnhealthy(
  observer: Observer,
  source: Source,
  report: Report,
  signal: AbortSignal,
): Promise<UnhealthyServer[]> {
  const memories = memoriesOf(observer.access);
  const memory: Memory = memories.get(source.datacenter) ?? new Map();
  memories.set(source.datacenter, memory);
  const stalled = stalledIn(report, memory, performance.now());
  return unhealthyServers(
    report,
    stalled.length > 0 ? stalled : await silentByMetrics(observer, source, report, signal),
  );
}
