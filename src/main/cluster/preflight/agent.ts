/** Reads the facts of a host's Consul agent for the plan. */

import { toEnvelope } from '../../../shared/errors.js';
import type { AgentFacts, ContainerFacts, ReachableFacts } from '../../../shared/plan/facts.js';
import { addressOf, sameAddress } from '../../../shared/values/index.js';
import { has } from '../../../shared/versions/index.js';
import { type ConsulApi, consulApi, type Self, Unreadable } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import { pollUntil, stopIfAborted } from '../../lib/wait.js';

const TIMEOUT_MS = 5_000;
/** Time to wait for an election, during which the cluster has no leader. */
const ELECTION_MS = 10_000;
const PAUSE_MS = 250;
/** The most concurrent requests of {@link agentFacts}. */
export const AGENT_REQUESTS = 5;

/** Returns an error handler that returns `otherwise`, but rethrows unreadable answers: no plan may be based on them. */
const fallBackTo =
  <T>(otherwise: T) =>
  (error: unknown): T => {
    if (error instanceof Unreadable) throw error;
    return otherwise;
  };

/** Returns autopilot's settings if this agent is the leader, else undefined: the others would only forward the request to the leader. */
async function autopilotOf(
  api: ConsulApi,
  advertise: string,
  self: Promise<{ readonly version: string }>,
  leader: Promise<string>,
): Promise<AgentFacts['autopilot']> {
  const [{ version }, address] = await Promise.all([self, leader]);
  if (!sameAddress(addressOf(address), advertise) || !has(version, 'key', 'autopilot.min_quorum'))
    return undefined;
  return (await api.autopilotConfiguration())?.values;
}

/** Returns the members of the gossip pool if this agent is the leader, else nothing: one answer per datacenter is enough. */
async function membersOf(
  api: ConsulApi,
  advertise: string,
  leader: Promise<string>,
): Promise<Pick<AgentFacts, 'members' | 'reserved'>> {
  if (!sameAddress(addressOf(await leader), advertise)) return {};
  const [listed, catalog] = await Promise.all([api.members(), api.catalogNodes().catch(fallBackTo([]))]);
  // Consul lists members in random order, which would change the order of steps, and with it the plan's ID.
  const members = listed.toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
  // Without a token that can read them, Consul omits members.
  if (!members.some(({ address }) => sameAddress(address, advertise))) return {};
  const ids = new Map(catalog.map(({ name, id }) => [name, id]));
  const reserved = members.flatMap(({ name, status, tags: { id = '' } }) =>
    status === 'alive' && id !== '' && (ids.get(name) || id) !== id ? [{ name, id }] : [],
  );
  return {
    members: members.map(({ name, address, status }) => ({
      name,
      address,
      alive: status === 'alive',
      ...(status === 'failed' ? { failed: true as const } : {}),
    })),
    ...(reserved.length === 0 ? {} : { reserved }),
  };
}

/** Returns a server's own Raft state if it knows no leader, for `recover`; else undefined. */
async function raftOf(
  api: ConsulApi,
  self: Promise<Self>,
  leader: Promise<string>,
): Promise<AgentFacts['raft']> {
  const [{ server, raft }, address] = await Promise.all([self, leader]);
  if (!server || address !== '') return undefined;
  const raftConfig = await api.raftConfiguration().catch(fallBackTo(null));
  const voters = (raftConfig?.servers ?? []).filter(({ voter }) => voter);
  return {
    ...(raft === null ? {} : { lastIndex: raft.lastIndex }),
    voters: voters.map(({ id, address: at }) => ({ id, address: at })),
  };
}

/**
 * Returns the facts of an agent.
 * @param advertise address by which the servers know the agent
 * @throws RaftyardError consul-api, and errors of the connection
 */
export async function agentFacts(api: ConsulApi, advertise: string): Promise<AgentFacts> {
  const asked = api.self();
  // All requests but the first fail while there is no leader, which is a fact and not an error.
  const led = api.leader().catch(fallBackTo(''));
  const [self, leader, peers, services, members, autopilot, raft] = await Promise.all([
    asked,
    led,
    api.peers().catch(fallBackTo([])),
    asked.then(({ nodeName }) => api.registeredServices(nodeName)).catch(fallBackTo(undefined)),
    membersOf(api, advertise, led).catch(fallBackTo({})),
    autopilotOf(api, advertise, asked, led).catch(fallBackTo(undefined)),
    raftOf(api, asked, led),
  ]);
  return {
    version: self.version,
    nodeName: self.nodeName,
    datacenter: self.datacenter,
    server: self.server,
    leader,
    peers,
    ...(self.tags['id'] === undefined ? {} : { nodeId: self.tags['id'] }),
    ...(raft === undefined ? {} : { raft }),
    ...(services === undefined ? {} : { services }),
    ...members,
    ...(autopilot === undefined ? {} : { autopilot }),
    ...(self.gossip === null ? {} : { gossip: self.gossip }),
    ...(self.tls === null ? {} : { tls: self.tls }),
    ...(self.acl === null ? {} : { acl: self.acl }),
    ...(self.unreported === undefined ? {} : { unreported: self.unreported }),
  };
}

/** Returns the facts of the agent in a running Consul container, or the problem if its answer is unreadable; empty if no agent answers. */
export async function agentOn(
  connection: HostConnection,
  containers: readonly ContainerFacts[],
  signal: { readonly signal?: AbortSignal },
): Promise<Pick<ReachableFacts, 'agent' | 'agentProblem'>> {
  const running = containers.find((container) => container.running);
  if (running === undefined) return {};
  const api = consulApi(connection, { container: running.id, timeoutMs: TIMEOUT_MS, ...signal });
  try {
    const agent = await pollUntil(
      { everyMs: PAUSE_MS, withinMs: ELECTION_MS, ...signal },
      () => agentFacts(api, connection.host.advertise),
      ({ leader, peers }) => leader !== '' || peers.length === 0,
    );
    return { agent };
  } catch (error) {
    stopIfAborted(signal);
    return error instanceof Unreadable ? { agentProblem: toEnvelope(error, connection.host.name) } : {};
  }
}
