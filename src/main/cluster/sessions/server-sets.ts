/** Detects several sets of servers in one datacenter, and reads what distinguishes them. */
import type { IncomingMessage } from 'node:http';
import { DEFAULT_DATACENTER, imageFamily } from '../../../shared/consul/index.js';
import { MANAGEMENT_TOKEN, NODE_LABEL, primaryDatacenter } from '../../../shared/desired/index.js';
import { groupBy } from '../../../shared/group-by.js';
import type { LiveProblem } from '../../../shared/live/index.js';
import { byRaftCluster, elsewhereProblem, splitProblem } from '../../../shared/live/server-sets.js';
import type { ServerSet } from '../../../shared/live/types.js';
import { actionsOf, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { HostConnection } from '../../host/types.js';
import { runningServers } from './host-faults.js';
import { agentApi, errorText, nodeLocations } from './servers.js';
import { type UsabilityContext, usabilityProblems } from './usability.js';
import { verifiedAgent } from './verified-agent.js';

const TIMEOUT_MS = 10_000;

interface Server {
  readonly node: string;
  readonly host: string;
  readonly container: string;
  readonly image: string;
  readonly datacenter: string;
  readonly peers: readonly string[];
}

/** Returns the cluster's servers on a host with their Raft peers, which Consul reports without a token. */
async function serversOn({ id }: Topology, connection: HostConnection): Promise<readonly Server[]> {
  const found = (await runningServers(id, connection)).map(async ({ Id, Image, Labels, Command }) => ({
    node: Labels[NODE_LABEL] ?? '',
    host: connection.host.name,
    container: Id,
    image: Image,
    datacenter: / -(?:datacenter|dc)[ =](\S+)/.exec(Command)?.[1] ?? DEFAULT_DATACENTER,
    peers: await agentApi(connection, Id).peers(),
  }));
  return await Promise.all(found);
}

/** Returns when a server's data was created: Consul writes `node-id` once, at its first start. */
async function createdAt({ container, image }: Server, connection: HostConnection): Promise<string> {
  const answer: IncomingMessage = await (await connection.docker()).getContainer(container).infoArchive({
    path: `${imageFamily(image).dataDir}/node-id`,
    abortSignal: AbortSignal.timeout(TIMEOUT_MS),
  });
  answer.resume();
  const stat = Buffer.from(String(answer.headers['x-docker-container-path-stat']), 'base64');
  return new Date((JSON.parse(stat.toString('utf8')) as { readonly mtime: string }).mtime).toISOString();
}

type Keys = Pick<ServerSet, 'keys' | 'keysUnknown'>;

/** Counts a server's keys. Consul omits those that a token cannot read, so only a management token that it accepts gives a count. */
async function keysOf(topology: Topology, server: Server, survey: UsabilityContext): Promise<Keys> {
  const { node: name, container, host } = server;
  if (!topology.secure.acl)
    return await survey.on(host, async (connection) => ({
      keys: (await agentApi(connection, container).kvKeys('', undefined, true)).length,
    }));
  if (server.datacenter !== primaryDatacenter(topology))
    return {
      keys: null,
      keysUnknown: msg`only servers of the primary datacenter receive the management token`,
    };
  const secrets = await survey.secrets?.();
  if (secrets == null || secrets.token(MANAGEMENT_TOKEN) === null)
    return { keys: null, keysUnknown: msg`this computer has no management token, or its vault is locked` };
  return await survey.on(host, async (connection, signal) => {
    if (!(await secrets.heldBy(connection)))
      return { keys: null, keysUnknown: msg`cannot confirm that ${host} has the cluster's secrets` };
    const api = verifiedAgent(
      connection,
      { name, container, role: 'server' },
      secrets,
      MANAGEMENT_TOKEN,
      signal,
    );
    if ((await api.aclSelf()) !== null) return { keys: (await api.kvKeys('', undefined, true)).length };
    return { keys: null, keysUnknown: msg`Consul does not accept the management token` };
  });
}

async function setOf(
  topology: Topology,
  servers: readonly Server[],
  survey: UsabilityContext,
): Promise<ServerSet> {
  const times = await Promise.all(
    servers.map((server) =>
      survey.on(server.host, (connection) => createdAt(server, connection)).catch(() => []),
    ),
  );
  let keys: Keys = { keys: null };
  for (const server of servers)
    if (keys.keys === null)
      keys = await keysOf(topology, server, survey).catch((error: unknown) => ({
        keys: null,
        keysUnknown: errorText(error),
      }));
  const places = nodeLocations(topology);
  return {
    servers: servers.map(({ node, host }) => ({ node, host })),
    inDocument: servers.some(({ node, host }) =>
      places.some((place) => place.name === node && place.host === host),
    ),
    since: times.flat().sort()[0] ?? null,
    ...keys,
  };
}

/**
 * Returns {@link usabilityProblems}, with one problem for each datacenter that has several sets of servers. None of those servers is then
 * reported as a former one, nor are servers that are the only ones with data. Servers that were declared lost in a recovery form no set.
 */
export async function usabilityAndSplitProblems(
  topology: Topology,
  survey: UsabilityContext,
): Promise<readonly LiveProblem[]> {
  const problems = await usabilityProblems(topology, survey);
  const former = problems.filter(({ code }) => code === 'returned');
  const lost = former.filter(({ hint = '' }) => actionsOf(hint).includes('wipe-returned'));
  const doubtful =
    former.length > lost.length ||
    survey.datacenters.some(
      ({ servers }) => new Set(servers.map(({ leader }) => leader).filter(Boolean)).size > 1,
    );
  const places = nodeLocations(topology);
  const hosts = survey.hostHealth
    .map(({ host }) => host)
    .filter((host) => !lost.some((one) => one.host === host));
  const read = async (some: readonly string[]): Promise<Server[]> =>
    (
      await Promise.all(
        some.map((host) => survey.on(host, (connection) => serversOn(topology, connection)).catch(() => [])),
      )
    ).flat();
  const placed = new Map(places.map(({ host, role }) => [host, role]));
  // A server on a host without a node may be a member of the gossip pool, and still have a Raft cluster of its own.
  const outside = await read(hosts.filter((host) => !placed.has(host)));
  if (outside.length === 0 && !doubtful) return problems;
  const inside = await read(
    hosts.filter(
      (host) =>
        placed.get(host) === 'server' || (placed.has(host) && former.some((one) => one.host === host)),
    ),
  );
  const found: LiveProblem[] = [];
  const isFormer = ({ host }: Server): boolean => former.some((one) => one.host === host);
  const explained = new Set<string | undefined>();
  for (const [datacenter, servers] of groupBy([...inside, ...outside], (server) => server.datacenter)) {
    const sets = byRaftCluster(servers);
    const [only = []] = sets;
    if (sets.length > 1)
      found.push(
        splitProblem(datacenter, await Promise.all(sets.map((set) => setOf(topology, set, survey)))),
      );
    else if (only.length > 0 && only.every(isFormer)) found.push(elsewhereProblem(datacenter, only));
    else continue;
    for (const { host } of servers) explained.add(host);
  }
  return [...found, ...problems.filter((one) => !former.includes(one) || !explained.has(one.host))];
}
