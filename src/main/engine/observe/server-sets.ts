/** Detects several sets of servers in one datacenter, and reads what distinguishes them. */
import type { IncomingMessage } from 'node:http';
import { DEFAULT_DATACENTER, imageFamily } from '../../../shared/consul/index.js';
import { MANAGEMENT_TOKEN, NODE_LABEL, primaryDatacenter } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { groupBy } from '../../../shared/group-by.js';
import { PENDING } from '../../../shared/live/evidence.js';
import { leaderIn } from '../../../shared/live/merge.js';
import { goneServers } from '../../../shared/live/rules/split.js';
import { byRaftCluster } from '../../../shared/live/server-sets.js';
import type { HostSurvey, Survey } from '../../../shared/live/survey.js';
import type { ServerSet } from '../../../shared/live/types.js';
import { complete, gapOf, partial, visibleIn } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import type { HostConnection } from '../../host/types.js';
import { agentApi } from '../agents/servers.js';
import { verifiedAgent } from '../agents/verified-agent.js';
import { runningServers } from './containers.js';
import { fromAny } from './datacenter.js';
import type { Round } from './round.js';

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
async function serversOn(
  { observer, containers }: Round,
  connection: HostConnection,
): Promise<readonly Server[]> {
  const found = runningServers(observer.access.topology.id, await containers(connection)).map(
    async ({ Id, Image, Labels, Command }) => ({
      node: Labels[NODE_LABEL] ?? '',
      host: connection.host.name,
      container: Id,
      image: Image,
      datacenter: / -(?:datacenter|dc)[ =](\S+)/.exec(Command)?.[1] ?? DEFAULT_DATACENTER,
      peers: await agentApi(connection, Id).peers(),
    }),
  );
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

/** Counts a server's keys. Consul omits those that a token cannot read, so only a management token that it accepts gives a count. */
async function keysOf(
  { observer, signal }: Round,
  { node: name, container, host, datacenter }: Server,
  connection: HostConnection,
): Promise<number> {
  const { topology } = observer.access;
  if (!topology.secure.acl) return (await agentApi(connection, container).kvKeys('', undefined, true)).length;
  if (datacenter !== primaryDatacenter(topology))
    throw new RaftyardError(
      'blocked',
      msg`only servers of the primary datacenter receive the management token`,
    );
  const secrets = await observer.access.secrets();
  if (secrets == null || secrets.token(MANAGEMENT_TOKEN) === null)
    throw new RaftyardError('blocked', msg`this computer has no management token, or its vault is locked`);
  if (!(await secrets.heldBy(connection)))
    throw new RaftyardError('blocked', msg`cannot confirm that ${host} has the cluster's secrets`);
  const api = verifiedAgent(
    connection,
    { name, container, role: 'server' },
    secrets,
    MANAGEMENT_TOKEN,
    signal,
  );
  if ((await api.aclSelf()) === null)
    throw new RaftyardError('blocked', msg`Consul does not accept the management token`);
  return (await api.kvKeys('', undefined, true)).length;
}

async function setOf(round: Round, servers: readonly Server[]): Promise<ServerSet> {
  const { observer, signal } = round;
  const times = await Promise.all(
    servers.map((server) => observer.on(server.host, signal, (connection) => createdAt(server, connection))),
  );
  const keys = await fromAny(servers, (server) =>
    observer.on(server.host, signal, (connection) => keysOf(round, server, connection)),
  );
  return {
    servers: servers.map(({ node, host }) => ({ node, host })),
    inDocument: observer.access.routes.some(({ node }) =>
      servers.some((one) => one.node === node?.name && one.host === node.host),
    ),
    since: times.flatMap((time) => visibleIn(time) ?? []).sort()[0] ?? null,
    ...(keys.state === 'complete' ? { keys: keys.value } : { keys: null, keysUnknown: keys.gap.reason }),
  };
}

/**
 * Reads the datacenters that have several sets of servers, or whose only servers with data are former ones. Servers that were declared lost
 * in a recovery form no set.
 */
export async function readServerSets(
  round: Round,
  hosts: readonly HostSurvey[],
): Promise<Survey['serverSets']> {
  const { observer, signal } = round;
  const { datacenters, survey } = observer.evidence;
  const gone = goneServers({ ...observer.evidence, survey: { ...survey, hosts } });
  const formerOn = ({ formerServers }: HostSurvey) => visibleIn(formerServers ?? PENDING) ?? [];
  const candidates = hosts.filter(
    (one) => one.formerServers?.state === 'complete' && !formerOn(one).some(({ id = '' }) => gone.has(id)),
  );
  // A former server may be a member of the gossip pool, and still have a Raft cluster of its own.
  const isDoubtful =
    candidates.some((one) => formerOn(one).length > 0) ||
    datacenters.some(({ servers }) => new Set(servers.map(leaderIn).filter(Boolean)).size > 1);
  if (!isDoubtful) return complete([]);
  const read = await Promise.all(
    candidates.map(({ host }) => observer.on(host, signal, (connection) => serversOn(round, connection))),
  );
  const isOutside = ({ host }: Server): boolean =>
    candidates.some((one) => one.host === host && formerOn(one).some(({ member }) => !member));
  const found = await Promise.all(
    [
      ...groupBy(
        read.flatMap((one) => visibleIn(one) ?? []),
        ({ datacenter }) => datacenter,
      ),
    ]
      .map(([datacenter, servers]) => ({ datacenter, sets: byRaftCluster(servers) }))
      .filter(({ sets }) => sets.length > 1 || sets[0]?.every(isOutside))
      .map(async ({ datacenter, sets }) => ({
        datacenter,
        sets: (await Promise.all(sets.map((set) => setOf(round, set)))).sort(
          (a, b) => Number(b.inDocument) - Number(a.inDocument),
        ),
      })),
  );
  const [gap] = read.flatMap((one) => gapOf(one) ?? []);
  return gap === undefined ? complete(found) : partial(found, gap);
}
