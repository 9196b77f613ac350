/** Creates the document of a cluster that is connected by address. */
import { randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import { RaftyardError } from '../../../shared/errors.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { baseUrl, type Connection } from '../../../shared/topology/connection.js';
import { readTopology, setField } from '../../../shared/topology/index.js';
import { addressDocument } from '../../../shared/topology/serialise.js';
import type { ClusterOperations } from '../../cluster/index.js';
import { queryAgent } from '../../cluster/sessions/query-agent.js';
import { anyTopologyOf } from '../../cluster/topology-of.js';
import { notAllowed } from '../../host/address/connector.js';
import type { ConnectorPrompts } from '../../host/types.js';
import { addressStatus } from './reader.js';

const MAX_NAME = 64;

/** The document is also used from other directories. */
function withAbsolutePaths({
  address,
  token,
  caFile,
  certFile,
  keyFile,
  serverName,
}: Connection): Connection {
  const absolute = (path: string | undefined) => (!path || path.startsWith('~/') ? path : resolve(path));
  return {
    address,
    token: token?.startsWith('file:') === true ? `file:${absolute(token.slice('file:'.length))}` : token,
    caFile: absolute(caFile),
    certFile: absolute(certFile),
    keyFile: absolute(keyFile),
    serverName,
  };
}

/** The user has just named the address with its secrets, so only plain HTTP is left to confirm. */
const forOwnChoice = (prompts: ConnectorPrompts): ConnectorPrompts => ({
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

/**
 * Tries a connection that the user gave, and stores the consent to it for the new document. Changes nothing in the cluster.
 * @param existing a document that gets this connection, instead of a new one
 * @returns `notes`: what is unavailable
 * @throws RaftyardError usage, auth-failed, host-unreachable, consul-api, io, cancelled
 */
export async function connectByAddress(
  cluster: ClusterOperations,
  given: Connection,
  prompts: ConnectorPrompts,
  signal: AbortSignal,
  existing?: string,
): Promise<{ readonly text: string; readonly notes: readonly Text[] }> {
  const written = withAbsolutePaths(given);
  const { topology, findings } = readTopology(
    addressDocument({
      id: existing === undefined ? randomUUID() : anyTopologyOf(existing).id,
      name: 'Consul',
      connection: written,
    }),
  );
  if (topology === undefined)
    throw new RaftyardError('usage', msg`${String(findings[0]?.path.at(-1))}: ${findings[0]?.message ?? ''}`);
  const connection = { ...written, address: baseUrl(written.address) };
  const own = cluster.connections.withPrompts(forOwnChoice(prompts));
  try {
    return await own.use(topology, signal, async (context) => {
      const datacenter = await queryAgent(topology, {}, context, async (asked) => asked.datacenter).catch(
        explained,
      );
      const name = `${datacenter}@${new URL(connection.address).hostname}`
        .replace(/^[\W_]+/, '')
        .slice(0, MAX_NAME);
      const status = await addressStatus(name, connection, context);
      signal.throwIfAborted();
      return {
        text:
          existing === undefined
            ? addressDocument({ id: topology.id, name, connection })
            : Object.entries(connection).reduce(
                (text, [key, value]) => setField(text, ['connection', key], value),
                existing,
              ),
        notes: [
          ...status.problems.filter(({ code }) => code === 'stale'),
          ...Object.values(status.connection?.unavailable ?? {}),
        ].map(({ message, hint }) => (hint === undefined ? message : msg`${message}. ${hint}`)),
      };
    });
  } finally {
    await own.close();
  }
}
