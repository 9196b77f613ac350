/** Reads Raft: the leader, the voters, each server's log, and autopilot's report on their health. */
import { errorText, RaftyardError } from '../../shared/errors.js';
import type { ObservedRaft, ObservedRaftServer } from '../../shared/live/observations.js';
import { MAX_TRAILING_LOGS } from '../../shared/probes/raft.js';
import {
  agreedLeader,
  isSettledVoter,
  type LeaderAnswer,
  type ServerState,
} from '../../shared/settled/conditions.js';
import { joinReasons, msg, type Text } from '../../shared/text/index.js';
import { addressOf } from '../../shared/values/index.js';
import { type ConsulApi, consulApi, type OtherDatacenter, type Self } from '../consul/client.js';
import { raftInfo } from '../consul/raft-info.js';
import { requireReported } from '../consul/self.js';
import type { HostConnection } from '../host/types.js';
import type { ConnectionOf } from '../host/with-host.js';

/** Returns the leader's `address:port`; empty if the agent knows none. That includes a client that has lost all its servers. */
export const readLeader = (api: ConsulApi, from?: OtherDatacenter): Promise<string> =>
  api.leader(from).catch((error: unknown) => {
    if (error instanceof RaftyardError && /No known Consul servers/.test(error.message)) return '';
    throw error;
  });

/** Returns the server's own copy of the Raft configuration; null before Consul 0.7 and, without `throwIfDenied`, if ACLs deny it. */
export async function readConfiguration(
  api: ConsulApi,
  options?: { readonly throwIfDenied?: boolean },
): Promise<ObservedRaft | null> {
  const raft = await api.raftConfiguration(options);
  return raft && { ...raft, servers: raft.servers.map((server) => ({ protocol: '', ...server })) };
}

/** Returns the Raft peers, which Consul names without a token. The answer does not tell non-voters apart, so each counts as a voter. */
export const readPeersAsVoters = async (api: ConsulApi): Promise<ObservedRaftServer[]> =>
  (await api.peers()).map((address) => ({
    address,
    node: '',
    id: address,
    voter: true,
    leader: false,
    protocol: '',
  }));

/** Returns the servers in the Raft configuration, or the peers if that is not available. */
export const readRaftServers = async (api: ConsulApi): Promise<readonly ObservedRaftServer[]> =>
  (await readConfiguration(api))?.servers ?? (await readPeersAsVoters(api));

/** Returns the IP addresses of the voters. */
export const readVoters = async (api: ConsulApi): Promise<string[]> =>
  (await readRaftServers(api)).flatMap(({ voter, address }) => (voter ? addressOf(address) : []));

/**
 * Returns autopilot's verdict on each server; null before Consul 0.8, with Raft protocol 2, and if ACLs deny it. Source:
 * https://developer.hashicorp.com/consul/api-docs/operator/autopilot
 */
export const readAutopilotReport = async (api: ConsulApi) => (await api.autopilotHealth())?.servers ?? null;

/** Returns the state of a server's log from its report on itself, or before Consul 0.7 from its CLI; null if neither has it. */
export async function readLog(
  connection: HostConnection,
  container: string,
  { raft }: Pick<Self, 'raft'>,
): Promise<Self['raft']> {
  return raft ?? (await raftInfo(connection, container));
}

interface Server {
  readonly name: string;
  readonly host: string;
  /** IP address. */
  readonly address: string;
  /** Raft may still list it under this address. */
  readonly formerAddress?: string | undefined;
  readonly container: string;
}

/** A server's answer to the request for its leader. */
export interface ServerAnswer<S extends Server = Server> extends LeaderAnswer {
  readonly node: S;
  /** Absent if the server did not answer. */
  readonly api?: ConsulApi;
}

/** Asks a server for its leader; never throws. */
export async function askServer<S extends Server>(node: S, connect: ConnectionOf): Promise<ServerAnswer<S>> {
  try {
    const api = consulApi(await connect(node.host), { container: node.container });
    return { node, leader: await readLeader(api), api };
  } catch (error) {
    return { node, leader: '', problem: errorText(error) };
  }
}

/** Asks each server whose host can be reached. */
async function askServers(servers: readonly Server[], connect: ConnectionOf): Promise<ServerAnswer[]> {
  const answers = await Promise.all(
    servers.map(async (server) => {
      const connection = await connect(server.host).catch(() => null);
      return connection === null ? [] : [await askServer(server, async () => connection)];
    }),
  );
  return answers.flat();
}

/** Returns autopilot's report through the first server that has one. @throws RaftyardError consul-api if no server answers */
async function firstReport(servers: readonly Server[], connect: ConnectionOf) {
  const problems: Text[] = [];
  for (const { name, host, container } of servers) {
    try {
      const report = await readAutopilotReport(consulApi(await connect(host), { container }));
      // During the ACL rollout, one server may not accept any token yet while the next one needs none.
      if (report !== null) return report;
    } catch (error) {
      problems.push(msg`${name}: ${errorText(error)}`);
    }
  }
  if (problems.length < servers.length) return null;
  throw new RaftyardError('consul-api', joinReasons(problems));
}

/**
 * Returns the server states where autopilot reports none, from the leader, the peers and each server's log. A server that does not report
 * its log is healthy if it responds, reports the same leader as all others, and is a peer.
 * @throws RaftyardError consul-api with the missing information
 */
async function statesByLogs(
  servers: readonly Server[],
  answers: readonly ServerAnswer[],
  connect: ConnectionOf,
): Promise<ServerState[]> {
  const answering = answers.flatMap(({ api, ...answer }) => (api === undefined ? [] : [{ ...answer, api }]));
  const leader = agreedLeader(answering);
  const asked = answering.find(({ node }) => node.address === addressOf(leader)) ?? answering[0];
  if (leader === '' || asked === undefined)
    throw new RaftyardError('consul-api', msg`the servers do not agree on a leader`);
  const [voters, read] = await Promise.all([
    readVoters(asked.api),
    Promise.all(
      answering.map(async ({ node: { name, host, container }, api }) => {
        const log = await readLog(await connect(host), container, requireReported(await api.self(), 'raft'));
        return [name, log] as const;
      }),
    ),
  ]);
  const logs = new Map(read);
  const top = Math.max(...read.map(([, log]) => log?.lastIndex ?? 0));
  return servers.map(({ name, address, formerAddress = address }) => ({
    name,
    address,
    voter: voters.includes(address) || voters.includes(formerAddress),
    healthy: isSettledVoter({
      down: !logs.has(name),
      followsLeader: true,
      caughtUp: top - (logs.get(name)?.appliedIndex ?? top) <= MAX_TRAILING_LOGS,
    }),
  }));
}

/**
 * Returns the current state of a datacenter's servers: autopilot's report, corrected by each server's own response, since autopilot reports
 * a stopped server as healthy for a few more seconds. Servers on unreachable hosts keep the state that Consul reports.
 * @param away the hosts that are known to be unreachable, and are not contacted
 * @throws RaftyardError consul-api if no server reports it
 */
export async function readServerStates(
  servers: readonly Server[],
  connect: ConnectionOf,
  away: { has(host: string): boolean },
): Promise<ServerState[]> {
  const reached = servers.filter(({ host }) => !away.has(host));
  const [report, answers] = await Promise.all([firstReport(reached, connect), askServers(reached, connect)]);
  if (report === null) return await statesByLogs(servers, answers, connect);
  return report.map(({ name, voter, healthy, ...server }) => {
    const listed = addressOf(server.address);
    const address = servers.find(({ formerAddress }) => formerAddress === listed)?.address ?? listed;
    const answer = answers.find(({ node }) => node.address === address);
    const signs = {
      down: answer?.problem !== undefined,
      followsLeader: answer && answer.leader !== '',
      caughtUp: healthy,
    };
    return { name, address, voter, healthy: isSettledVoter(signs) };
  });
}
