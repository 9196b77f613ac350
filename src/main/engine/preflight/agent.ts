/** Reads the facts of a host's Consul agent for the plan. */

import type { Abortable } from 'node:events';
import { toEnvelope } from '../../../shared/errors.js';
import type { AgentFacts, ContainerFacts, ReachableFacts, Unread } from '../../../shared/plan/facts.js';
import { findAgentContainer } from '../../../shared/plan/host/containers.js';
import { runsServer } from '../../../shared/plan/server-data.js';
import { visibleIn } from '../../../shared/reading.js';
import { defined } from '../../../shared/values/defined.js';
import { addressOf, sameAddress } from '../../../shared/values/index.js';
import { has } from '../../../shared/versions/index.js';
import {
  type ConsulApi,
  type ConsulApiOptions,
  consulApi,
  type Self,
  Unreadable,
} from '../../consul/client.js';
import { attempt, gapFrom } from '../../consul/reading.js';
import { UnknownToken } from '../../consul/refusals.js';
import type { HostConnection } from '../../host/types.js';
import { pollUntil, stopIfAborted } from '../../lib/wait.js';
import { readConfiguration, readLeader } from '../../probes/raft.js';
import { readRaftStatus } from './raft-status.js';
import { orUnread, rejectFiltered, retryingRateLimits } from './reads.js';

/** While an agent tries to sync without a leader, it holds the answer about itself for over 7 s. */
const TIMEOUT_MS = 9_000;
/** Time to wait for an election, during which the cluster has no leader. */
const ELECTION_MS = 10_000;
const PAUSE_MS = 250;
/** The most concurrent requests of {@link agentFacts}. */
export const AGENT_REQUESTS = 5;

/** Returns autopilot's settings if this agent is the leader, else undefined: the others would only forward the request to the leader. */
async function autopilotOf(
  api: ConsulApi,
  self: Promise<{ readonly version: string }>,
  leading: Promise<string | undefined>,
): Promise<AgentFacts['autopilot']> {
  const [{ version }, address] = await Promise.all([self, leading]);
  if (address === undefined || !has(version, 'key', 'autopilot.min_quorum')) return undefined;
  return (await api.autopilotConfiguration())?.values;
}

/** Returns the members of the gossip pool if this agent is the leader, else nothing: one answer per datacenter is enough. */
async function membersOf(
  api: ConsulApi,
  leading: Promise<string | undefined>,
  unread: Unread,
): Promise<Pick<AgentFacts, 'members' | 'reserved'>> {
  const own = await leading;
  if (own === undefined) return {};
  const [listed, catalog = []] = await Promise.all([
    api.members(),
    orUnread(unread, 'nodes', api.catalogNodes()),
  ]);
  // Consul lists members in random order, which would change the order of steps, and with it the plan's ID.
  const members = listed.toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
  // Without a token that can read them, Consul omits members.
  if (!members.some(({ address }) => sameAddress(address, own))) rejectFiltered();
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

/** Returns a server's own Raft state if it replicates from no leader, for `recover`; else undefined. */
async function raftOf(
  api: ConsulApi,
  self: Promise<Self>,
  leader: Promise<string>,
  unread: Unread,
): Promise<AgentFacts['raft']> {
  const [{ server, raft }, address] = await Promise.all([self, leader]);
  const endsBefore = (term: number | null = null): boolean => (raft?.lastLogTerm ?? Infinity) < (term ?? 0);
  const stalled = address !== '' && endsBefore(raft?.term);
  const mixed =
    raft?.snapshotIndex != null && raft.snapshotIndex <= raft.lastIndex && endsBefore(raft.snapshotTerm);
  if (!server || (address !== '' && !stalled)) return undefined;
  const raftConfig = await orUnread(unread, 'raft', readConfiguration(api));
  const voters = (raftConfig?.servers ?? []).filter(({ voter }) => voter);
  return {
    ...(stalled && { stalled }),
    ...(mixed && { mixed }),
    ...(raft === null ? {} : { lastIndex: raft.lastIndex }),
    voters: voters.map(({ id, address: at }) => ({ id, address: at })),
  };
}

/**
 * Returns the facts of an agent.
 * @param advertise address by which the servers know the agent
 * @param unread receives the reasons for absent facts
 * @throws RaftyardError consul-api, and errors of the connection
 */
export async function agentFacts(
  api: ConsulApi,
  advertise: string,
  unread: Unread = {},
): Promise<AgentFacts> {
  const asked = api.self();
  // A client fails these while it has no server. A server answers by itself: without its answer, it would pass for one without data.
  const status = <T>(read: Promise<T>, none: T): Promise<T> =>
    read.catch(async (error: unknown) => {
      if ((await asked).server) throw error;
      return (await orUnread(unread, 'raft', read)) ?? none;
    });
  const led = status(readLeader(api), '');
  // The agent's address, if it is the leader. It differs from the document's until a plan has changed it.
  const leading = Promise.all([asked, led]).then(([{ address }, leader]) =>
    [advertise, address].find((own) => leader !== '' && sameAddress(addressOf(leader), own)),
  );
  const [self, leader, peers, services, members, autopilot, raft] = await Promise.all([
    asked,
    led,
    status(api.peers(), []),
    asked.then(({ nodeName }) => orUnread(unread, 'services', api.registeredServices(nodeName))),
    orUnread(unread, 'members', membersOf(api, leading, unread)),
    orUnread(unread, 'autopilot', autopilotOf(api, asked, leading)),
    raftOf(api, asked, led, unread),
  ]);
  return {
    version: self.version,
    nodeName: self.nodeName,
    datacenter: self.datacenter,
    server: self.server,
    leader,
    peers,
    ...(self.tags['id'] === undefined ? {} : { nodeId: self.tags['id'] }),
    ...defined({ lastIndex: self.raft?.lastIndex, raft, services }),
    ...members,
    ...defined({ autopilot }),
    ...(self.gossip === null ? {} : { gossip: self.gossip }),
    ...(self.tls === null ? {} : { tls: self.tls }),
    ...(self.acl === null ? {} : { acl: self.acl }),
    ...defined({ unreported: self.unreported }),
  };
}

type Inspected = Pick<ReachableFacts, 'agent' | 'agentProblem' | 'raftStatus' | 'unread'>;

/** Returns the facts of a host's agent, and why any are absent. @throws RaftyardError cancelled */
export async function readAgent(connection: HostConnection, options: ConsulApiOptions): Promise<Inspected> {
  const { name, advertise } = connection.host;
  const api = retryingRateLimits(consulApi(connection, { ...options, onFiltered: rejectFiltered }));
  const unread: Unread = {};
  try {
    return { agent: await agentFacts(api, advertise, unread), unread };
  } catch (error) {
    stopIfAborted(options);
    if (error instanceof Unreadable) return { agentProblem: toEnvelope(error, name) };
    if (options.anonymous === true || !(error instanceof UnknownToken))
      return { unread: { agent: gapFrom(error) } };
    // While ACLs are being enabled, the token does not exist yet. Anonymous lists count only as long as ACLs allow everything.
    const anonymous = await readAgent(connection, { ...options, anonymous: true });
    return anonymous.agent?.acl?.deny === false
      ? anonymous
      : { unread: { agent: { ...gapFrom(error), cause: 'denied' } } };
  }
}

/** Like {@link readAgent} for the running Consul container, after an election that is under way; empty if none runs. */
export async function agentOn(
  connection: HostConnection,
  containers: readonly ContainerFacts[],
  signal: Abortable,
): Promise<Inspected> {
  const running = findAgentContainer(containers);
  if (running === undefined) return {};
  const options = { container: running.id, timeoutMs: TIMEOUT_MS, ...signal };
  const election = { everyMs: PAUSE_MS, withinMs: ELECTION_MS, ...signal };
  let latest: Inspected | undefined;
  // An agent without a leader is read dozens of times, and one failure among them must not discard its answers.
  const read = async (): Promise<Inspected> => {
    const now = await readAgent(connection, options);
    if (latest === undefined || now.agent !== undefined) latest = now;
    return latest;
  };
  const found = await pollUntil(
    election,
    read,
    ({ agent, unread }) =>
      agent?.leader !== '' || agent.peers.length === 0 || (!agent.server && unread?.raft !== undefined),
  );
  if (found.unread?.agent?.cause !== 'denied' || !runsServer(running)) return found;
  const status = await attempt(readRaftStatus(connection, options, election));
  return { ...found, ...defined({ raftStatus: visibleIn(status) }) };
}
