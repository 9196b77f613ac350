/** Finds the servers that follow a returned leader besides their own. They name whichever they heard last, so one read is not enough. */
import { returnedServers } from '../../../shared/plan/cluster/gone.js';
import type { Facts } from '../../../shared/plan/facts.js';
import { serversOn } from '../../../shared/plan/server-data.js';
import { gapOf, visibleIn } from '../../../shared/reading.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { addressOf, sameAddress } from '../../../shared/values/index.js';
import { consulApi } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { pollUntil } from '../../lib/wait.js';
import { readLeader } from '../../probes/raft.js';
import { withUnread } from './reads.js';

/** With Consul's default timing, a leader sends a heartbeat at least every second. */
const HEARTBEATS = { everyMs: 20, withinMs: 3000 };

/** Returns the facts in which such servers name the returned leader. A server that cannot be watched gets a gap. */
export async function withSecondLeaders(
  topology: Topology,
  facts: Facts,
  context: HostContext,
): Promise<Facts> {
  const returned = returnedServers(topology, facts).flatMap(({ container, facts: { host } }) =>
    container.running ? hostOf(topology, host).advertise : [],
  );
  if (returned.length === 0) return facts;
  const isReturned = (leader: string): boolean => returned.some((one) => sameAddress(one, addressOf(leader)));
  const { signal } = context;
  const completed = { ...facts };
  await Promise.all(
    serversOn(topology, facts).map(async ({ host, agent, container, returned: isLost }) => {
      const found = facts[host];
      if (isLost || !found?.reachable || !container || !agent?.leader || isReturned(agent.leader)) return;
      const watching = withHost(hostOf(topology, host), context, (connection) => {
        const api = consulApi(connection, { container: container.id, anonymous: true, signal });
        return pollUntil({ ...HEARTBEATS, signal }, () => readLeader(api), isReturned);
      });
      const reading = await attempt(watching);
      const [leader = agent.leader, gap] = [visibleIn(reading), gapOf(reading)];
      if (gap !== undefined) completed[host] = withUnread(found, { secondLeader: gap });
      else if (isReturned(leader)) completed[host] = { ...found, agent: { ...agent, leader } };
    }),
  );
  return completed;
}
