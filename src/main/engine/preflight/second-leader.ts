/** Finds the current servers that a returned leader has reached. */
import { excludedServers, returnedServers } from '../../../shared/plan/cluster/gone.js';
import type { AgentFacts, Facts } from '../../../shared/plan/facts.js';
import { serversOn } from '../../../shared/plan/server-data.js';
import { gapOf } from '../../../shared/reading.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { addressOf, sameAddress } from '../../../shared/values/index.js';
import { consulApi } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { pollUntil } from '../../lib/wait.js';
import { readLeader } from '../../probes/raft.js';
import { divergenceOf, type Subject } from './diverged.js';
import { withUnread } from './reads.js';

/** With Consul's default timing, a leader sends a heartbeat at least every second. */
const HEARTBEATS = { everyMs: 20, withinMs: 3000 };

/** A server with two leaders of the same term names whichever it heard last, so one read is not enough. */
function watchLeader({ connection, container, signal, isReturned }: Subject): Promise<string> {
  const api = consulApi(connection, { container: container.id, anonymous: true, signal });
  return pollUntil({ ...HEARTBEATS, signal }, () => readLeader(api), isReturned);
}

/** Returns the facts with the returned leader that each server follows, and how it has diverged. A server that cannot be read gets a gap. */
export async function withSecondLeaders(
  topology: Topology,
  facts: Facts,
  context: HostContext,
): Promise<Facts> {
  const lost = new Set(excludedServers(topology, facts).map(({ id }) => id));
  if (lost.size === 0) return facts;
  const returned = returnedServers(topology, facts).flatMap(({ container, facts: { host } }) =>
    container.running ? hostOf(topology, host).advertise : [],
  );
  const isReturned = (leader: string): boolean => returned.some((one) => sameAddress(one, addressOf(leader)));
  const isReached = ({ leader, raft }: AgentFacts): boolean =>
    isReturned(leader) || raft?.voters.some(({ id }) => lost.has(id)) === true;
  const completed = { ...facts };
  await Promise.all(
    serversOn(topology, facts).map(async ({ host, agent, container, returned: isLost }) => {
      const found = facts[host];
      if (isLost || !found?.reachable || !container || !agent) return;
      const mayHaveTwoLeaders = returned.length > 0 && agent.leader !== '' && !isReturned(agent.leader);
      if (!mayHaveTwoLeaders && !isReached(agent)) return;
      let seen = agent;
      const reading = withHost(hostOf(topology, host), context, async (connection) => {
        const subject = { connection, container, signal: context.signal, isReturned };
        const leader = mayHaveTwoLeaders ? await watchLeader(subject) : agent.leader;
        if (isReturned(leader)) seen = { ...agent, leader };
        if (isReached(seen))
          seen = { ...seen, ...defined({ diverged: await divergenceOf(subject, leader) }) };
      });
      const gap = gapOf(await attempt(reading));
      completed[host] = withUnread({ ...found, agent: seen }, defined({ secondLeader: gap }));
    }),
  );
  return completed;
}
