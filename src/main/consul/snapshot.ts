/** Snapshots over the HTTP API: https://developer.hashicorp.com/consul/api-docs/snapshot */
import type { IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';
import { RaftyardError } from '../../shared/errors.js';
import { chunksOf, type StreamBounds } from '../host/docker/stream.js';
import { answerLost, readBody } from '../host/ssh/agent.js';
import { pollUntil, retry } from '../lib/wait.js';
import type { OtherDatacenter } from './other-datacenter.js';
import { proxyError } from './proxy-pages.js';
import type { Requester } from './requester.js';
import { keysAnswer } from './schemas.js';

/** Consul takes the whole snapshot before it answers, and answers only after the whole state is restored. */
const ANSWER_MS = 15 * 60_000;
const SILENCE_MS = 60_000;
/** More than any state that Consul keeps in memory: a host must not be able to fill this computer's disk. */
export const MAX_SNAPSHOT_BYTES = 16 * 1024 ** 3;

/** Raft takes no snapshot while the last entry of its log is a change of servers. The leader writes another one within a minute. */
export const AWAITS_ENTRY = /cannot take snapshot now, wait until the configuration entry/;
/** The leader closes the connection after a refusal, and the server that forwarded the request sometimes sees only that. */
const REFUSAL_LOST = /^failed to decode response: .*(connection reset by peer|EOF)/;
export const NEXT_ENTRY = { everyMs: 500, withinMs: 75_000 };

/** Returns whether the connection was closed before any response, which can happen right after a change of servers. */
const isReset = (error: unknown): boolean =>
  error instanceof Error && (('code' in error && error.code === 'ECONNRESET') || isReset(error.cause));

export interface SnapshotApi {
  /**
   * Streams a snapshot of a datacenter's state. The stream may end early without an error: verify the archive. Needs acl:write.
   * @param options.stale from a server's own state, without its leader
   */
  snapshot(options: {
    readonly stale: boolean;
    readonly from?: OtherDatacenter;
  }): Promise<AsyncIterable<Buffer>>;
  /** Replaces the state of a datacenter with that of an archive. Needs acl:write and a leader. */
  restoreSnapshot(archive: Readable, to?: OtherDatacenter): Promise<void>;
  /** Returns the number of keys in the KV store. @throws RaftyardError consul-api */
  countKeys(from?: OtherDatacenter): Promise<number>;
}

/** Yields the chunks of a response. @throws RaftyardError connection-lost, timeout, cancelled */
async function* responseChunks(
  response: IncomingMessage,
  bounds: StreamBounds & { readonly host: string },
): AsyncGenerator<Buffer> {
  try {
    yield* chunksOf(response, bounds);
  } catch (error) {
    throw error instanceof RaftyardError ? error : answerLost(bounds.host, error);
  }
}

/** Returns the client's methods for snapshots. */
export function snapshotMethods(
  { get, refuse, stream, whole }: Requester,
  { host, signal }: { readonly host: string; readonly signal?: AbortSignal | undefined },
): SnapshotApi {
  const pathOf = (place: OtherDatacenter | undefined, stale: boolean): string => {
    const query = new URLSearchParams(place === undefined ? {} : { dc: place.datacenter });
    if (stale) query.set('stale', '');
    return `/v1/snapshot${query.size === 0 ? '' : `?${query}`}`;
  };
  return {
    async snapshot({ stale, from }) {
      const path = pathOf(from, stale);
      const { response, refusal } = await pollUntil(
        { ...NEXT_ENTRY, signal, host },
        async () => {
          const response = await retry(
            { ...NEXT_ENTRY, attempts: 3, isTransient: isReset, signal, host },
            () => stream('GET', path, ANSWER_MS),
          );
          return {
            response,
            refusal: response.statusCode === 200 ? null : await whole('GET', path, response),
          };
        },
        // Without a leader, no further entry will come.
        ({ refusal }) =>
          stale ||
          refusal === null ||
          ![AWAITS_ENTRY, REFUSAL_LOST].some((reason) => reason.test(refusal.body)),
      );
      if (refusal !== null) refuse(path, refusal);
      const { 'x-consul-index': index, 'content-type': type } = response.headers;
      if (index === undefined && type?.includes('gzip') === false)
        throw proxyError(host, path, await readBody(response, host));
      return responseChunks(response, {
        from: 'Consul',
        host,
        signal,
        silenceMs: SILENCE_MS,
        maxBytes: MAX_SNAPSHOT_BYTES,
      });
    },
    async restoreSnapshot(archive, to) {
      const path = pathOf(to, false);
      const response = await whole('PUT', path, await stream('PUT', path, ANSWER_MS, archive));
      if (response.status !== 200) refuse(path, response);
    },
    async countKeys(from) {
      const place = from === undefined ? '' : `&dc=${encodeURIComponent(from.datacenter)}`;
      return (await get(keysAnswer, `/v1/kv/?keys${place}`)).length;
    },
  };
}
