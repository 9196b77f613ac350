/** Current state of a datacenter's servers, as Consul reports it. */
import { RaftyardError } from '../../../shared/errors.js';
import { isWorkingVoter } from '../../../shared/live/quorum.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { addressOf, quorumOf } from '../../../shared/values/index.js';
import type { AutopilotHealth, Self } from '../../consul/client.js';
import { raftInfo } from '../../consul/raft-info.js';
import { requireReported } from '../../consul/self.js';
import type { HostConnection } from '../../host/types.js';
import {
  agentApi,
  agreedLeader,
  errorText,
  joinReasons,
  type NodeLocation,
  type ServerView,
  viewOf,
  voterAddresses,
} from '../agents/servers.js';
import type { GateContext } from './context.js';

/** Number of log entries that a caught-up server may lag behind: autopilot's default for MaxTrailingLogs. */
export const MAX_TRAILING_LOGS = 250;

export interface ServerState {
  /** IP address. */
  readonly address: string;
  readonly name: string;
  /** Has contact with the leader and is caught up. */
  readonly healthy: boolean;
  readonly voter: boolean;
}

/**
 * Returns why quorum would not hold without a server; null if it would. Pure.
 * @param wanted number of servers in the document
 */
export function whyUnsafeToStop(
  servers: readonly ServerState[],
  address: string,
  wanted: number,
): Text | null {
  // With an anonymous volume an agent returns with a new node ID; the old ID stays in the list for a while, and counts.
  const own = servers.filter((server) => server.address === address);
  const voters = servers.filter(({ voter }) => voter);
  if (voters.length === 0) return msg`no known voters`;
  const others = voters.filter((server) => !own.includes(server));
  const unhealthy = others.filter(({ healthy }) => !healthy).map(({ name }) => name);
  const healthy = others.length - unhealthy.length;
  // With one or two voters, stopping any of them stops writes; the plan reports this and requires confirmation.
  const quorum = wanted <= 2 ? others.length : quorumOf(voters.length).needed;
  if (healthy < quorum)
    return unhealthy.length === 0
      ? msg`${healthy} of ${voters.length} voters would remain healthy, and quorum needs ${quorum}`
      : msg`${healthy} of ${voters.length} voters would remain healthy, and quorum needs ${quorum}; unhealthy: ${unhealthy}`;
  // Recreating an unhealthy server may repair it, but not while a second one is unhealthy.
  if (!own.some(({ healthy }) => healthy) && unhealthy.length > 0) return msg`unhealthy: ${unhealthy}`;
  return null;
}

/** Returns why a cluster would have no quorum after a server has left; null if it would have one. Pure. */
export function whyUnsafeToLeave(servers: readonly ServerState[], address: string): Text | null {
  const others = servers.filter((server) => server.voter && server.address !== address);
  const unhealthy = others.filter(({ healthy }) => !healthy).map(({ name }) => name);
  const healthy = others.length - unhealthy.length;
  const quorum = quorumOf(others.length).needed;
  if (healthy >= quorum) return null;
  return unhealthy.length === 0
    ? msg`no other server is a voter`
    : msg`${healthy} of the ${others.length} remaining voters are healthy, and quorum needs ${quorum}; unhealthy: ${unhealthy}`;
}

/**
 * Returns why not all of these servers are healthy; null if each one has contact with the same leader in its term, is caught up, alive in
 * gossip, and a voter. Pure.
 */
export function whyUnhealthy(servers: readonly ServerState[], wanted: readonly NodeLocation[]): Text | null {
  const found = wanted.map(({ name, address }) => ({
    name,
    // With an anonymous volume the old node ID stays in the list for a while.
    known: servers.filter((server) => server.address === address),
  }));
  const voteless = found.find(({ known }) => !known.some(({ voter }) => voter));
  if (voteless !== undefined) return msg`${voteless.name} is not a voter`;
  const unhealthy = found.filter(({ known }) => !known.some(({ voter, healthy }) => voter && healthy));
  return unhealthy.length === 0 ? null : msg`unhealthy: ${unhealthy.map(({ name }) => name)}`;
}

/** Returns the servers of the node's datacenter, the node itself last. */
export function serversOf(context: GateContext, node: string): NodeLocation[] {
  const datacenter = context.nodes.get(node)?.datacenter;
  return [...context.nodes.values()]
    .filter((place) => place.role === 'server' && place.datacenter === datacenter)
    .sort((a, b) => Number(a.name === node) - Number(b.name === node));
}

/** Returns a server's Raft state from its API, or before Consul 0.7 from its CLI; null if neither reports it. */
export async function raftOf(
  connection: HostConnection,
  container: string,
  { raft }: Pick<Self, 'raft'>,
): Promise<Self['raft']> {
  return raft ?? (await raftInfo(connection, container));
}

/** Queries each server directly for the leader, skipping those on unreachable hosts. */
async function viewsOf(
  { connectionOf }: GateContext,
  places: readonly NodeLocation[],
): Promise<readonly ServerView[]> {
  const views = await Promise.all(
    places.map(async (place) => {
      const connection = await connectionOf(place.host).catch(() => null);
      return connection === null ? [] : [await viewOf(place, async () => connection)];
    }),
  );
  return views.flat();
}

/**
 * Returns autopilot's answer through the first server that has one; null if autopilot reports none.
 * @throws RaftyardError consul-api if no server answers
 */
async function healthNow(
  { connectionOf }: GateContext,
  places: readonly NodeLocation[],
): Promise<AutopilotHealth | null> {
  const problems: Text[] = [];
  let without = false;
  for (const place of places) {
    try {
      const health = await agentApi(await connectionOf(place.host), place.container).autopilotHealth();
      if (health !== null) return health;
      // During the ACL rollout, one server may not accept any token yet while the next one needs none.
      without = true;
    } catch (error) {
      problems.push(msg`${place.name}: ${errorText(error)}`);
    }
  }
  if (without) return null;
  throw new RaftyardError('consul-api', joinReasons(problems));
}

/**
 * Returns the server states where autopilot reports none (before 0.8, and with Raft protocol 2), from the leader, the peers and each
 * server's Raft state. A server that does not report its Raft state is healthy if it responds, reports the same leader as all others, and
 * is a peer.
 * @throws RaftyardError consul-api with the missing information
 */
async function statesByRaft(
  context: GateContext,
  places: readonly NodeLocation[],
  views: readonly ServerView[],
): Promise<ServerState[]> {
  const answering = views.flatMap(({ api, ...view }) => (api === undefined ? [] : [{ ...view, api }]));
  const leader = agreedLeader(answering);
  const asked = answering.find(({ node }) => node.address === addressOf(leader)) ?? answering[0];
  if (leader === '' || asked === undefined)
    throw new RaftyardError('consul-api', msg`the servers do not agree on a leader`);
  const [voters, states] = await Promise.all([
    voterAddresses(asked.api),
    Promise.all(
      answering.map(async ({ node: { name, host, container }, api }) => {
        const raft = await raftOf(
          await context.connectionOf(host),
          container,
          requireReported(await api.self(), 'raft'),
        );
        return [name, raft] as const;
      }),
    ),
  ]);
  const raft = new Map(states);
  const top = Math.max(...states.map(([, each]) => each?.lastIndex ?? 0));
  return places.map(({ name, address }) => ({
    name,
    address,
    voter: voters.addresses.includes(address),
    healthy: isWorkingVoter({
      down: !raft.has(name),
      followsLeader: true,
      caughtUp: top - (raft.get(name)?.appliedIndex ?? top) <= MAX_TRAILING_LOGS,
    }),
  }));
}

/**
 * Returns the current state of the servers: autopilot's report, corrected by each server's own response, since autopilot reports a stopped
 * server as healthy for a few more seconds. Servers on unreachable hosts keep the state that Consul reports. Source:
 * https://developer.hashicorp.com/consul/api-docs/operator/autopilot
 * @throws RaftyardError consul-api if no server reports it
 */
export async function statesNow(
  context: GateContext,
  places: readonly NodeLocation[],
): Promise<ServerState[]> {
  const reached = places.filter(({ host }) => !context.apply.away.has(host));
  const [health, views] = await Promise.all([healthNow(context, reached), viewsOf(context, reached)]);
  if (health === null) return await statesByRaft(context, places, views);
  return health.servers.map(({ name, voter, healthy, ...server }) => {
    const address = addressOf(server.address);
    const view = views.find(({ node }) => node.address === address);
    const signs = {
      down: view?.problem !== undefined,
      followsLeader: view && view.leader !== '',
      caughtUp: healthy,
    };
    return { name, address, voter, healthy: isWorkingVoter(signs) };
  });
}
