/** Connection to one host; sends all requests of the watch. */

import type Docker from 'dockerode';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { english, msg, type Text } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import { Denials } from '../../consul/denials.js';
import type { HostConnection, HostConnector, HostLease } from '../../host/types.js';

/** Errors that a retry cannot fix: prompt for a changed host key once, send a wrong password once. */
export const REFUSALS: ReadonlySet<string> = new Set([
  'auth-failed',
  'host-key-unknown',
  'host-key-changed',
  'host-key-revoked',
  'invalid-topology',
]);

const same = (a: Text | null, b: Text | null): boolean =>
  a === null || b === null ? a === b : english(a) === english(b);

export interface LinkOptions {
  readonly connector: HostConnector;
  /** Called before each request. */
  readonly onRequest: (host: string) => void;
  /** Called with the reason if the host is unreachable; null when it is reachable again. */
  readonly onProblem: (host: string, problem: Text | null) => void;
}

/** The connection to a watched host; reconnects after it was lost. */
export class HostLink {
  #lease: HostLease | null = null;
  #connecting: Promise<HostConnection> | null = null;
  #refusal: RaftyardError | null = null;
  #denials = new Denials();
  #problem: Text | null = null;
  #closed = false;

  constructor(
    readonly host: Host,
    readonly options: LinkOptions,
  ) {}

  /** Queries the agent in a container on this host. Rejects with `cancelled` when the signal aborts. */
  ask<T>(
    container: string,
    timeoutMs: number,
    signal: AbortSignal,
    question: (api: ConsulApi) => Promise<T>,
  ): Promise<T> {
    return this.#with(signal, (connection, own) =>
      question(consulApi(connection, { container, signal: own, timeoutMs, denials: this.#denials })),
    );
  }

  /** Uses the connection for one piece of work. Rejects with `cancelled` when the signal aborts. */
  use<T>(
    signal: AbortSignal,
    work: (connection: HostConnection, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    return this.#with(signal, work);
  }

  /** Queries the Docker Engine; with a timeout, because its channel does not detect a partitioned host. */
  docker<T>(
    timeoutMs: number,
    signal: AbortSignal,
    question: (docker: Docker, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    return this.#with(signal, async (connection, own, late) => {
      const timer = setTimeout(
        () =>
          late(
            new RaftyardError('timeout', msg`Docker did not respond within ${timeoutMs / 1000} s`, {
              host: this.host.name,
              retryable: true,
            }),
          ),
        timeoutMs,
      );
      try {
        return await question(await connection.docker(), own);
      } finally {
        clearTimeout(timer);
      }
    });
  }

  /** Retries a refused host once, and denied requests at once: the token may have changed. */
  retryRefused(): void {
    this.#refusal = null;
    this.#denials = new Denials();
  }

  close(): void {
    this.#closed = true;
    this.#lease?.release();
    this.#lease = null;
  }

  /** Each request has its own signal: listeners would accumulate on that of the whole watch. */
  async #with<T>(
    signal: AbortSignal,
    use: (connection: HostConnection, signal: AbortSignal, late: (error: Error) => void) => Promise<T>,
  ): Promise<T> {
    const own = new AbortController();
    let fail = (_error: Error): void => undefined;
    const ended = new Promise<never>((_resolve, reject) => {
      fail = (error) => {
        reject(error);
        own.abort();
      };
    });
    ended.catch(() => undefined);
    const cancel = (): void => fail(new RaftyardError('cancelled', msg`cancelled`, { host: this.host.name }));
    if (signal.aborted) cancel();
    signal.addEventListener('abort', cancel, { once: true });
    const work = async (): Promise<T> => {
      const connection = await this.#connection();
      if (own.signal.aborted) return await ended;
      this.options.onRequest(this.host.name);
      try {
        const answer = await use(connection, own.signal, fail);
        this.#notify(null);
        return answer;
      } catch (error) {
        // The connection was lost and reconnecting failed.
        if (!own.signal.aborted) this.#failed(error);
        throw error;
      }
    };
    try {
      return await Promise.race([work(), ended]);
    } finally {
      signal.removeEventListener('abort', cancel);
    }
  }

  #connection(): Promise<HostConnection> {
    if (this.#refusal !== null) return Promise.reject(this.#refusal);
    if (this.#lease !== null) return Promise.resolve(this.#lease.connection);
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = null;
    });
    return this.#connecting;
  }

  async #connect(): Promise<HostConnection> {
    try {
      // Without our signal: other callers may wait for the same pooled connection.
      const lease = await this.options.connector.connect(this.host);
      if (this.#closed) {
        lease.release();
        throw new RaftyardError('cancelled', msg`the watch has ended`, { host: this.host.name });
      }
      this.#lease = lease;
      this.#notify(null);
      return lease.connection;
    } catch (error) {
      if (!this.#closed) this.#failed(error, true);
      throw error;
    }
  }

  /** @param dialling while connecting, every error concerns the host; later, most concern the agent */
  #failed(error: unknown, dialling = false): void {
    const { code, message } = toEnvelope(error);
    if (error instanceof RaftyardError && REFUSALS.has(code)) this.#refusal = error;
    if (dialling || code === 'host-unreachable' || REFUSALS.has(code)) this.#notify(message);
  }

  #notify(problem: Text | null): void {
    if (same(problem, this.#problem)) return;
    this.#problem = problem;
    this.options.onProblem(this.host.name, problem);
  }
}
