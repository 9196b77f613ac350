/** Creates the document of a cluster that is connected by address. */

import { randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import { RaftyardError } from '../../../shared/errors.js';
import type { NewClusterQuestion } from '../../../shared/live/identity.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { baseUrl, type Connection } from '../../../shared/topology/connection.js';
import { readTopology, setField } from '../../../shared/topology/index.js';
import { addressDocument } from '../../../shared/topology/serialise.js';
import type { Topology } from '../../../shared/topology/types.js';
import { isOnThisComputer } from '../../../shared/values/index.js';
import type { ConsulApi } from '../../consul/client.js';
import { type AddressDocument, acceptCluster, findCluster, idsOf } from '../../engine/access/identity.js';
import { type AccessContext, openCluster } from '../../engine/access/index.js';
import { topologyOf } from '../../engine/state/topology-of.js';
import { notAllowed } from '../../host/address/connector.js';
import type { ConnectorPrompts } from '../../host/types.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { status as readStatus } from '../status/read.js';

const MAX_NAME = 64;

/** The document is also used from other directories. */
function withAbsolutePaths({
  address,
  token,
  basicAuth,
  proxy,
  proxyAuth,
  caFile,
  certFile,
  keyFile,
  serverName,
}: Connection): Connection {
  const absolute = (path: string | undefined) => (!path || path.startsWith('~/') ? path : resolve(path));
  const reference = (secret: string | undefined) =>
    secret?.startsWith('file:') === true ? `file:${absolute(secret.slice('file:'.length))}` : secret;
  return {
    address,
    token: reference(token),
    basicAuth: reference(basicAuth),
    proxy,
    proxyAuth: reference(proxyAuth),
    caFile: absolute(caFile),
    certFile: absolute(certFile),
    keyFile: absolute(keyFile),
    serverName,
  };
}

/** Returns a document for a connection that the user gave. @throws RaftyardError usage */
export function topologyAt(given: Connection, id: string = randomUUID()): Topology {
  const { topology, findings } = readTopology(
    addressDocument({ id, name: 'Consul', connection: withAbsolutePaths(given) }),
  );
  if (topology !== undefined) return topology;
  throw new RaftyardError('usage', msg`${String(findings[0]?.path.at(-1))}: ${findings[0]?.message ?? ''}`);
}

/** The user has just named the address with its secrets, so only plain HTTP is left to confirm. */
export const forOwnChoice = (prompts: ConnectorPrompts): ConnectorPrompts => ({
  hostKey: async () => false,
  secret: (question) => prompts.secret(question),
  async consent({ hosts, address }) {
    if (address?.plainHttp !== true) return 'given';
    if ((await prompts.consent?.({ hosts, address: { ...address, secrets: [] } })) === 'given')
      return 'given';
    throw notAllowed(address.url, false, true);
  },
});

/** Adds a hint to an answer that did not come from Consul's API. */
function explained(error: unknown): never {
  if (!(error instanceof RaftyardError) || error.code !== 'consul-api' || error.hint !== undefined)
    throw error;
  throw new RaftyardError(error.code, error.text, {
    hint: msg`Check that this is the address of Consul’s HTTP API, with the right scheme (http or https), port and path prefix.`,
    cause: error,
  });
}

/** Tunnels to different clusters differ only in their ports. */
function nameOf(datacenter: string, address: string): string {
  const { host, hostname, port } = new URL(address);
  const isTunnel = isOnThisComputer(address) && !['8500', '8501'].includes(port);
  return `${datacenter}@${isTunnel ? host : hostname}`.replace(/^[\W_]+/, '').slice(0, MAX_NAME);
}

/** A generated name follows the address, since it would otherwise name the earlier one. */
const hasGeneratedName = ({ name, connection }: Topology): boolean =>
  connection !== undefined && name === nameOf(name.split('@')[0] ?? '', connection.address);

type Confirm = (question: NewClusterQuestion) => Promise<boolean>;

/** Returns the node IDs of the servers that answer; null if they are another cluster's, and the user does not accept it. */
async function confirmedIds(
  document: AddressDocument,
  api: ConsulApi,
  confirm: Confirm,
): Promise<string[] | null> {
  const found = await findCluster(document, api);
  return found.match !== 'other' || (await acceptCluster(document, api, found, confirm))
    ? idsOf(found.servers)
    : null;
}

/** Asks the user to accept the cluster at a document's address, if it is another one. Returns false if the user declines. */
export async function reviewCluster(
  cluster: ClusterOperations,
  topology: Topology,
  confirm: Confirm,
): Promise<boolean> {
  const { connection } = topology;
  if (connection === undefined) return true;
  const ids = await cluster.connections.use(topology, undefined, (context) =>
    openCluster(topology, context).query({}, ({ api }) =>
      confirmedIds({ ...topology, connection }, api, confirm),
    ),
  );
  return ids !== null;
}

interface Findings {
  /** What is unavailable. */
  readonly notes: readonly Text[];
  /** Present if the cluster has a fault. */
  readonly sick?: true;
}

async function findingsOf(topology: Topology, context: AccessContext): Promise<Findings> {
  const status = await readStatus(topology, context);
  return {
    ...(!status.healthy && !status.unknown && { sick: true }),
    notes: [
      ...status.problems.filter(({ code }) => code === 'stale'),
      ...status.warnings.flatMap(({ code, message }) =>
        code === 'identity-unknown' ? { message, hint: undefined } : [],
      ),
      ...Object.values(status.connection?.unavailable ?? {}),
    ].map(({ message, hint }) => (hint === undefined ? message : msg`${message}. ${hint}`)),
  };
}

interface ConnectOptions {
  /** A document that gets this connection, instead of a new one, and the question if it leads to another cluster. */
  readonly existing?: { readonly text: string; readonly confirm: Confirm } | undefined;
  /** Reads the whole cluster, for a caller that does not watch it next. Otherwise there are no findings. */
  readonly withFindings?: boolean;
}

/**
 * Tries a connection that the user gave, and stores the consent to it for the new document. Changes nothing in the cluster.
 * @throws RaftyardError usage, auth-failed, host-unreachable, consul-api, io, cancelled
 */
export async function connectByAddress(
  cluster: ClusterOperations,
  given: Connection,
  prompts: ConnectorPrompts,
  signal: AbortSignal,
  { existing, withFindings = false }: ConnectOptions,
): Promise<{ readonly text: string } & Findings> {
  const written = withAbsolutePaths(given);
  const before = existing && topologyOf(existing.text);
  const topology = topologyAt(given, before?.id);
  const tried = { ...written, address: baseUrl(written.address), serverIds: before?.connection?.serverIds };
  const own = cluster.connections.withPrompts(forOwnChoice(prompts));
  try {
    return await own.use(topology, signal, async (context) => {
      const { api, datacenter } = await openCluster(topology, context)
        .query({}, async (asked) => asked)
        .catch(explained);
      await api.verifyQueries();
      const name =
        before === undefined || hasGeneratedName(before) ? nameOf(datacenter, tried.address) : before.name;
      const document = { id: topology.id, name: before?.name ?? name, connection: tried };
      const ids = await confirmedIds(document, api, existing?.confirm ?? (async () => false));
      if (ids === null) throw new RaftyardError('cancelled', msg`nothing was changed`);
      const connection = ids.length === 0 ? tried : { ...tried, serverIds: ids.toSorted() };
      const found = withFindings ? await findingsOf({ ...topology, ...document }, context) : { notes: [] };
      signal.throwIfAborted();
      return {
        ...found,
        text:
          existing === undefined
            ? addressDocument({ id: topology.id, name, connection })
            : Object.entries(connection).reduce(
                (text, [key, value]) => setField(text, ['connection', key], value),
                setField(existing.text, ['name'], name),
              ),
      };
    });
  } finally {
    await own.close();
  }
}
