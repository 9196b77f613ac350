/** Verifies the cluster at a document's address before each request that changes it or saves its snapshot. */
import { z } from 'zod';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import {
  type NewClusterQuestion,
  OTHER_CLUSTER_HINT,
  otherClusterText,
  unknownClusterText,
} from '../../../shared/live/identity.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import { Denials } from '../../consul/denials.js';
import { NotSent } from '../../consul/refusals.js';
import { delegateTo } from '../../host/delegate.js';
import type { HostConnection, HostConnector, HttpRequest } from '../../host/types.js';
import { shareServer } from '../../store/cluster-identities.js';
import {
  type AddressDocument,
  acceptCluster,
  type FoundCluster,
  findCluster,
  followServers,
  idsOf,
  type Purpose,
} from './identity.js';

/** How a single command deals with another cluster. The app has none: its live view reports one, and the user accepts it there. */
export interface IdentityPrompts {
  /** Accepts the first cluster that the command identifies. */
  readonly accepts: boolean;
  confirm(question: NewClusterQuestion): Promise<boolean>;
  note(text: Message): void;
}

const readTransaction = z.array(z.strictObject({ KV: z.object({ Verb: z.literal('get') }) }));

function needsVerifying({ method, path, body }: HttpRequest): boolean {
  const [endpoint] = path.split('?');
  if (method === 'GET') return endpoint === '/v1/snapshot';
  if (endpoint === '/v1/txn') return !readTransaction.safeParse(JSON.parse(body ?? 'null')).success;
  return endpoint !== '/v1/internal/acl/authorize';
}

const changedMeanwhile = (address: string): RaftyardError =>
  new RaftyardError('blocked', msg`the cluster at ${address} changed during this operation`, {
    hint: msg`Check the address and any tunnel, then try again.`,
  });

export class ClusterGuard {
  readonly #denials = new Denials();
  /** Node IDs of the first cluster that the command identified, which is the one that it has read and shown. */
  #shown: readonly string[] = [];
  #begun: Promise<unknown> | undefined;
  #warned = false;

  constructor(
    readonly document: AddressDocument,
    readonly prompts: IdentityPrompts | undefined,
  ) {}

  /** Returns a connector for one operation. All its changes go to one cluster, even if another is accepted meanwhile. */
  around(connector: HostConnector): HostConnector {
    let pinned: number | undefined;
    let passesQueries = false;
    const verify = async (link: HostConnection, { path, signal }: HttpRequest): Promise<void> => {
      try {
        // Without its query, the request would go to the agent's own datacenter.
        if (path.includes('dc=') && !passesQueries) await this.#api(link, signal).verifyQueries();
        passesQueries ||= path.includes('dc=');
        const accepted = await this.verify(link, signal);
        pinned ??= accepted;
        if (pinned !== accepted) throw changedMeanwhile(this.document.connection.address);
      } catch (cause) {
        const { code, message, ...details } = toEnvelope(cause);
        throw new NotSent(code, message, { ...details, cause });
      }
    };
    /** A change waits for its check. A read runs beside it, and only its response is held back. */
    const checked = async <T>(
      link: HostConnection,
      request: HttpRequest,
      send: () => Promise<T>,
      discard?: (response: T) => void,
    ): Promise<T> => {
      const verifies = needsVerifying(request);
      if (verifies && request.method !== 'GET') return await verify(link, request).then(send);
      const response = send();
      const check = verifies ? verify(link, request) : this.#begin(link, request.signal);
      response.catch(() => undefined);
      await check?.catch((error: unknown) => {
        response.then(discard, () => undefined);
        throw error;
      });
      return await response;
    };
    const guarded = (link: HostConnection): HostConnection => ({
      ...delegateTo(link),
      http: (request) => checked(link, request, () => link.http(request)),
      httpStream: (request, body) =>
        checked(
          link,
          request,
          () => link.httpStream(request, body),
          (response) => response.destroy(),
        ),
    });
    return {
      async connect(host, signal) {
        const lease = await connector.connect(host, signal);
        return { connection: guarded(lease.connection), release: () => lease.release() };
      },
      verifyServers: async (link, servers) => {
        const found = { ...(await followServers(this.document, idsOf(servers))), servers };
        if (await this.#admit(this.#api(link, undefined), found, 'change')) pinned = undefined;
      },
      close: () => connector.close(),
    };
  }

  /** Returns the number of the accepted cluster. @throws RaftyardError blocked if another one answers; io, and connection errors */
  async verify(link: HostConnection, signal: AbortSignal | undefined): Promise<number> {
    await this.#begun;
    const api = this.#api(link, signal);
    const found = await findCluster(this.document, api, true, 'change');
    if (found.match === 'unknown' && !this.#warned) {
      this.prompts?.note(unknownClusterText(this.document.connection.address));
      this.#warned = true;
    }
    // The address can change again while the question is open.
    return (await this.#admit(api, found, 'change')) ? await this.verify(link, signal) : found.accepted;
  }

  /** Returns whether this cluster was accepted as a new one. @throws RaftyardError blocked if a change would go to another one */
  async #admit(api: ConsulApi, found: FoundCluster, purpose: Purpose): Promise<boolean> {
    const { document, prompts } = this;
    const { address } = document.connection;
    if (found.match === 'unknown') return false;
    if (prompts !== undefined) {
      if (this.#shown.length === 0) this.#shown = idsOf(found.servers);
      if (!shareServer(this.#shown, idsOf(found.servers))) throw changedMeanwhile(address);
    }
    if (found.match === 'same') return false;
    if (prompts !== undefined && (prompts.accepts || purpose === 'change')) {
      const confirm = prompts.accepts ? async () => true : prompts.confirm;
      if (await acceptCluster(document, api, found, confirm)) {
        prompts.note(msg`Accepted the new cluster at ${address}.`);
        return true;
      }
    }
    if (purpose === 'change')
      throw new RaftyardError('blocked', otherClusterText(address), { hint: OTHER_CLUSTER_HINT });
    prompts?.note(otherClusterText(address));
    return false;
  }

  /** Identifies the cluster once for each command, so that one that only reads also reports another. */
  #begin(link: HostConnection, signal: AbortSignal | undefined): Promise<unknown> | undefined {
    if (this.prompts === undefined || this.#begun !== undefined || this.#shown.length > 0) return this.#begun;
    const api = this.#api(link, signal);
    this.#begun = findCluster(this.document, api)
      .then((found) => this.#admit(api, found, 'read'))
      .catch((error: unknown) => {
        this.#begun = undefined;
        throw error;
      });
    return this.#begun;
  }

  #api(link: HostConnection, signal: AbortSignal | undefined): ConsulApi {
    return consulApi(link, { denials: this.#denials, ...(signal === undefined ? {} : { signal }) });
  }
}
