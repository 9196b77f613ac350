/** Changes the keys of a datacenter: compares first, and writes only keys that are unchanged since they were shown. */
import { WRITE_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import {
  inTransactions,
  type KeyChange,
  type KeyRequest,
  type KeySession,
  keyChanges,
} from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ClusterOperations } from '../../cluster/operations/index.js';
import { queryAgent } from '../../cluster/sessions/query-agent.js';
import { verifiedAgent } from '../../cluster/sessions/verified-agent.js';
import type { ConsulApi } from '../../consul/client.js';
import { exportedKeys } from '../../consul/kv.js';
import { importedKeys } from '../../consul/kv-import.js';

/** All methods throw RaftyardError consul-api, secrets-needed, and connection errors. */
export class Keys {
  /** Naming the datacenter makes its leader serve the request. */
  readonly #place: { readonly datacenter: string };

  constructor(
    readonly cluster: Pick<ClusterOperations, 'ask' | 'secrets' | 'connections'>,
    readonly topology: Topology,
    readonly datacenter: string,
  ) {
    this.#place = { datacenter };
  }

  /** Returns the changes that these requests would make. */
  plan(requests: readonly KeyRequest[]): Promise<readonly KeyChange[]> {
    const keys = requests.map(({ key }) => key);
    return this.#read(async (api) => keyChanges(requests, await api.kvReadMany(keys, this.#place)));
  }

  /**
   * Returns the changes that a `consul kv export` file would make; it deletes nothing. @throws RaftyardError usage if the file is invalid
   */
  async planImport(file: Uint8Array): Promise<readonly KeyChange[]> {
    return await this.plan([...importedKeys(file)].map(([key, after]) => ({ key, after })));
  }

  /**
   * Writes planned changes with check-and-set.
   * @param onWritten called after each transaction that Consul may have written, also if its answer was lost
   * @throws RaftyardError conflict if a key has changed since
   */
  async write(changes: readonly KeyChange[], onWritten: (some: readonly KeyChange[]) => void): Promise<void> {
    const { cluster, topology } = this;
    const secrets = (await cluster.secrets.forQueries(topology)) ?? undefined;
    let written = 0;
    const failure = await cluster.connections.use(topology, undefined, (context) =>
      queryAgent(topology, this.#place, context, async (asked) => {
        const api = verifiedAgent(asked.connection, asked, secrets, WRITE_TOKEN);
        try {
          for (const some of inTransactions(changes)) {
            const done = await api.kvCommit(some, this.#place).catch((error: unknown) => {
              onWritten(some);
              throw error;
            });
            if (!done) throw new RaftyardError('conflict', msg`a key changed after the preview was shown`);
            written += some.length;
            onWritten(some);
          }
          return null;
        } catch (error) {
          // Return the error instead of throwing it: a write whose response was lost must not be retried on another server.
          return toEnvelope(error);
        }
      }),
    );
    if (failure !== null)
      throw new RaftyardError(failure.code, failure.message, {
        host: failure.host,
        hint: msg`Consul confirmed ${written} of ${changes.length} changes. Compare again to see the rest.`,
      });
  }

  /** Returns the keys below a prefix as `consul kv export` does. */
  export(prefix: string): Promise<string> {
    return this.#read(async (api) => exportedKeys(await api.kvTree(prefix, this.#place)));
  }

  /** Returns all sessions, each with its locks below a prefix. Consul reports locks only together with the values. */
  sessions(prefix: string): Promise<readonly KeySession[]> {
    return this.#read(async (api) => {
      const all = await api.sessions();
      const locked =
        all.length === 0
          ? []
          : [...(await api.kvTree(prefix))].filter(([, { session }]) => session !== undefined);
      return all.map((one) => ({
        ...one,
        locks: locked.flatMap(([key, { session }]) => (session === one.id ? key : [])),
      }));
    });
  }

  #read<T>(question: (api: ConsulApi) => Promise<T>): Promise<T> {
    return this.cluster.ask(
      this.topology,
      (context) => queryAgent(this.topology, this.#place, context, ({ api }) => question(api)),
      {},
    );
  }
}
