/** Finds the servers that follow a returned leader which was elected in the same term as their own, so that no term gives it away. */
import { returnedServers } from '../../../shared/plan/cluster/gone.js';
import type { AgentFacts, Facts } from '../../../shared/plan/facts.js';
import { serversOn } from '../../../shared/plan/server-data.js';
import { gapOf, visibleIn } from '../../../shared/reading.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { addressOf, sameAddress } from '../../../shared/values/index.js';
import { type ConsulApi, type ConsulApiOptions, consulApi } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import type { HostConnection } from '../../host/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { pollUntil } from '../../lib/wait.js';
import { readLeader, readVoters } from '../../probes/raft.js';
import { withUnread } from './reads.js';

/** With Consul's default timing, a leader sends a heartbeat at least every second. */
const HEARTBEATS = { everyMs: 20, withinMs: 3000 };

type IsReturned = (leader: string) => boolean;

/** Returns undefined if the server names no returned leader, or one that has rejoined the cluster and was then elected by it. */
async function divergenceOf(api: ConsulApi, isReturned: IsReturned): Promise<AgentFacts['diverged']> {
  const [leader, { raft }, voters] = await Promise.all([readLeader(api), api.self(), readVoters(api)]);
  if (!isReturned(leader) || raft === null) return undefined;
  const isRewound = raft.appliedIndex === raft.snapshotIndex && raft.appliedIndex < (raft.commitIndex ?? 0);
  if (isRewound) return raft.snapshotTerm === raft.lastLogTerm ? 'mixed' : 'snapshot';
  return voters.some((voter) => sameAddress(voter, addressOf(leader))) ? undefined : 'log';
}

/** One read is not enough: a server with two leaders names whichever it heard last, and one that has just started seems rewound. */
async function watch(
  connection: HostConnection,
  options: Pick<ConsulApiOptions, 'container' | 'signal'>,
  agent: AgentFacts,
  isReturned: IsReturned,
): Promise<AgentFacts> {
  const polling = { ...HEARTBEATS, signal: options.signal };
  if (isReturned(agent.leader)) {
    const read = () => divergenceOf(consulApi(connection, options), isReturned);
    const diverged = await pollUntil({ ...polling, everyMs: 500 }, read, (found) => found === undefined);
    return { ...agent, ...defined({ diverged }) };
  }
  const api = consulApi(connection, { ...options, anonymous: true });
  const leader = await pollUntil(polling, () => readLeader(api), isReturned);
  return isReturned(leader) ? { ...agent, leader } : agent;
}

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
  const isReturned: IsReturned = (leader) => returned.some((one) => sameAddress(one, addressOf(leader)));
  const completed = { ...facts };
  await Promise.all(
    serversOn(topology, facts).map(async ({ host, agent, container, returned: isLost }) => {
      const found = facts[host];
      if (isLost || !found?.reachable || !container || !agent?.leader) return;
      if (isReturned(agent.leader) && agent.raft?.stalled) return;
      const options = { container: container.id, signal: context.signal };
      const reading = await attempt(
        withHost(hostOf(topology, host), context, (connection) =>
          watch(connection, options, agent, isReturned),
        ),
      );
      const gap = gapOf(reading);
      completed[host] =
        gap === undefined
          ? { ...found, agent: visibleIn(reading) ?? agent }
          : withUnread(found, { secondLeader: gap });
    }),
  );
  return completed;
}
