/** The connection by which one host, or a document's address, is observed. */

import type { X509Certificate } from 'node:crypto';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { PENDING } from '../../../shared/live/evidence.js';
import { complete, type Reading, unavailable } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import { type ConsulApi, type ConsulApiOptions, consulApi } from '../../consul/client.js';
import { Denials } from '../../consul/denials.js';
import { presentedCertificate } from '../../consul/security.js';
import type { HostConnection, HostConnector, HostLease } from '../../host/types.js';

/** Errors that a retry cannot fix: prompt for a changed host key once, send a wrong password once. */
export const REFUSALS: ReadonlySet<string> = new Set([
  'auth-failed',
  'host-key-unknown',
  'host-key-changed',
  'host-key-revoked',
  'invalid-topology',
]);

/** Certificates change once a year, but a new one should be shown soon. */
const CERTIFICATE_MS = 60_000;

export interface LinkOptions {
  readonly connector: HostConnector;
  /** Does not dial again after a failure. */
  readonly once?: boolean;
  /** Called before each request. */
  readonly onRequest?: ((host: string) => void) | undefined;
  /** Called when the login fails, or works again. Absent for an address, where a refusal is Consul's and may end at any time. */
  readonly onLogin?: ((login: Reading<true>) => void) | undefined;
}

/** The connection to a watched host; reconnects after it was lost. */
export class HostLink {
  #lease: HostLease | null = null;
  #connecting: Promise<HostConnection> | null = null;
  #refusal: RaftyardError | null = null;
  #denials = new Denials();
  #login: Reading<true> = PENDING;
  #certificate: { readonly at: number; readonly read: Promise<X509Certificate | null> } | undefined;
  #closed = false;

  constructor(
    readonly host: Host,
    readonly options: LinkOptions,
  ) {}

  get login(): Reading<true> {
    return this.#login;
  }

  api(connection: HostConnection, options: ConsulApiOptions): ConsulApi {
    // Denials are those of one token in one datacenter.
    return consulApi(
      connection,
      options.anonymous || options.datacenter ? options : { ...options, denials: this.#denials },
    );
  }

  /** Returns the certificate on the host's HTTPS port, as it was a moment ago. */
  readonly certificate = (connection: HostConnection): Promise<X509Certificate | null> => {
    if (this.#certificate === undefined || performance.now() - this.#certificate.at > CERTIFICATE_MS)
      this.#certificate = { at: performance.now(), read: presentedCertificate(connection) };
    return this.#certificate.read;
  };

  /** Retries a refused host once, and denied requests at once: the token may have changed. */
  retryRefused(): void {
    this.#refusal = null;
    this.#denials = new Denials();
  }

  close(): void {
    this.#closed = true;
    this.#release();
  }

  /** Uses the connection for one piece of work, with a signal of its own: listeners would accumulate on that of a watch. Rejects with `cancelled` when it aborts. */
  async use<T>(
    signal: AbortSignal,
    use: (connection: HostConnection, signal: AbortSignal) => Promise<T>,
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
      const connection = await this.#connection(signal);
      if (own.signal.aborted) return await ended;
      this.options.onRequest?.(this.host.name);
      try {
        const answer = await use(connection, own.signal);
        // Work that began before a refusal does not end it.
        if (this.#refusal === null && this.#login.state !== 'complete') this.#notify(complete(true));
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

  #connection(signal: AbortSignal): Promise<HostConnection> {
    if (this.#refusal !== null) return Promise.reject(this.#refusal);
    if (this.#lease !== null) return Promise.resolve(this.#lease.connection);
    this.#connecting ??= this.#connect(signal).finally(() => {
      this.#connecting = null;
    });
    return this.#connecting;
  }

  async #connect(signal: AbortSignal): Promise<HostConnection> {
    try {
      // A watch passes no signal: other callers may wait for the same pooled connection.
      const lease = await this.options.connector.connect(this.host, this.options.once ? signal : undefined);
      if (this.#closed) {
        lease.release();
        throw new RaftyardError('cancelled', msg`the watch has ended`, { host: this.host.name });
      }
      this.#lease = lease;
      if (this.#login.state !== 'complete') this.#notify(complete(true));
      return lease.connection;
    } catch (error) {
      if (!this.#closed) this.#failed(error, true);
      throw error;
    }
  }

  /** @param dialling while connecting, every error concerns the host; later, most concern the agent */
  #failed(error: unknown, dialling = false): void {
    const { code, message: reason, hint } = toEnvelope(error);
    if (!dialling && this.options.onLogin === undefined) {
      // Opening it again reads the TLS files, which may have been renewed.
      if (code === 'host-unreachable') this.#release();
      return;
    }
    if (!dialling && code !== 'host-unreachable' && !REFUSALS.has(code)) return;
    if (error instanceof RaftyardError && (this.options.once || REFUSALS.has(code))) this.#refusal = error;
    this.#notify(unavailable({ cause: 'failed', reason, hint, code }));
  }

  #release(): void {
    this.#lease?.release();
    this.#lease = null;
  }

  #notify(login: Reading<true>): void {
    if (this.options.onLogin === undefined) return;
    this.#login = login;
    this.options.onLogin(login);
  }
}
