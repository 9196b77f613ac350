/** Finds in autopilot's report the servers that are unhealthy, and those that have been for long. */
import type { UnhealthyServer } from '../../../shared/live/evidence.js';
import { oncePer } from '../../../shared/memo.js';
import { MAX_TRAILING_LOGS } from '../../../shared/probes/raft.js';
import type { AutopilotHealth } from '../../consul/client.js';
import type { ClusterAccess } from '../access/index.js';

/** Longer than a restart or a reboot keeps a server away. */
const LONG_MS = 120_000;

/** When a watch first saw each server unhealthy, by this computer's monotonic clock. */
type Memory = Map<string, number>;

const memoriesOf = oncePer((_access: ClusterAccess) => new Map<string, Memory>());

export function memoryOf(access: ClusterAccess, datacenter: string): Memory {
  const memories = memoriesOf(access);
  const memory = memories.get(datacenter) ?? new Map();
  memories.set(datacenter, memory);
  return memory;
}

/** @param memory stands in for the time that Consul before 1.9 omits if the leader cannot call a server */
export function unhealthyServers(
  { servers, answeredAt = Date.now() }: AutopilotHealth & { readonly answeredAt?: number },
  memory: Memory,
  now = performance.now(),
): UnhealthyServer[] {
  const unhealthy = servers.filter(({ healthy }) => !healthy);
  for (const id of memory.keys()) if (!unhealthy.some((one) => one.id === id)) memory.delete(id);
  const leader = servers.find((one) => one.leader);
  return unhealthy.map(({ id, name, address, stableSince, lastContactMs, lastTerm, lastIndex }) => {
    const first = memory.get(id) ?? now;
    memory.set(id, first);
    const since = Date.parse(stableSince);
    const silentMs = lastContactMs ?? 0;
    const lasts = Math.max(since > 0 ? answeredAt - since : now - first, silentMs) >= LONG_MS;
    // Autopilot keeps the last figures of a server that it cannot call, so a recent contact counts only beside a current log.
    const isInContact =
      lastContactMs !== null &&
      silentMs < LONG_MS &&
      lastTerm === leader?.lastTerm &&
      leader.lastIndex - lastIndex <= MAX_TRAILING_LOGS;
    return {
      name,
      address,
      ...(lasts && { lasts }),
      ...(lasts && !isInContact && { cutOff: true as const }),
    };
  });
}
