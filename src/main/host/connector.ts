/** The pool of SSH connections: one per host, shared, reference-counted and redialed after a loss. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import type { Host } from '../../shared/topology/types.js';
import { pause } from '../lib/wait.js';
import { raftyardHome } from '../store/paths.js';
import { AddressConnector } from './address/connector.js';
import { OpenSsh } from './openssh/index.js';
import { LoginHeld } from './openssh/login.js';
import { withOffer } from './openssh/offer.js';
import type { SshClient } from './ssh/client.js';
import { SshConnection } from './ssh/connection.js';
import { asksForOpenSsh, Consents } from './ssh/consents.js';
import type { DialOptions } from './ssh/dial.js';
import { hungUpEarly, refused } from './ssh/dial-errors.js';
import type { KeyFiles } from './ssh/host-keys.js';
import { openThrough } from './ssh/jump.js';
import { hopOf, SshConfiguration } from './ssh/route.js';
import { Secrets } from './ssh/secrets.js';
import type { ConnectorOptions, HostConnector, HostLease, RegistryPasswords } from './types.js';

const CONNECT_TIMEOUT_MS = 15_000;
const LINGER_MS = 5000;
const BACKOFF_MS = [0, 250, 1000];
/** Delays before redialing a server that is at its limit of unauthenticated connections. */
const HUNG_UP_MS = [500, 2000];

interface Entry {
  /** As in the document: each dial looks it up in ~/.ssh/config under its own name. */
  readonly host: Host;
  readonly connection: SshConnection;
  client: SshClient | null;
  redial: Promise<SshClient> | null;
  users: number;
  linger: NodeJS.Timeout | undefined;
  readonly markClosed: () => void;
}

/** How a host is reached. */
interface DialRoute {
  readonly signal: AbortSignal | undefined;
  readonly through?: DialOptions['through'];
  /** Remaining time limit. */
  readonly timeoutMs?: number;
  /** As in the LoginOptions of OpenSSH. */
  readonly patient: boolean;
}

/** A connection that is open or being dialed, and how many callers wait for it. */
interface Opening {
  readonly entry: Promise<Entry>;
  readonly controller: AbortController;
  waiting: number;
  ready: Entry | null;
}

/** Waits for a shared dial attempt: aborting a caller only detaches that caller; without callers the attempt is aborted. */
async function waitFor(opening: Opening, host: string, signal: AbortSignal | undefined): Promise<Entry> {
  opening.waiting += 1;
  let abort = (): void => undefined;
  const cancelled = new Promise<never>((_, reject) => {
    abort = () => reject(new RaftyardError('cancelled', msg`cancelled`, { host }));
  });
  if (signal?.aborted === true) abort();
  signal?.addEventListener('abort', abort, { once: true });
  try {
    return await Promise.race([opening.entry, cancelled]);
  } finally {
    signal?.removeEventListener('abort', abort);
    opening.waiting -= 1;
    if (opening.waiting === 0 && opening.ready === null) opening.controller.abort();
  }
}

class Connector implements HostConnector {
  readonly #entries = new Map<string, Opening>();
  readonly #files: KeyFiles;
  readonly #secrets: Secrets;
  readonly #configuration: SshConfiguration;
  readonly #openssh: OpenSsh;
  #ended = false;
  /** Ends the logins when the pool closes: a server may hold one without limit. */
  readonly #closing = new AbortController();

  constructor(
    readonly options: ConnectorOptions,
    secrets?: Secrets,
  ) {
    this.#configuration = new SshConfiguration(options.sshConfig);
    this.#files = {
      trustStore: options.trustStore ?? join(raftyardHome(), 'known_hosts'),
      knownHosts: options.knownHosts ?? [join(homedir(), '.ssh', 'known_hosts'), '/etc/ssh/ssh_known_hosts'],
    };
    const consents = new Consents({
      prompts: options.prompts,
      files: this.#files,
      document: options.document,
      registry: options.registry,
      client: options.sshClient ?? 'builtin',
      hosts: () => options.hosts.map((host) => this.#configuration.route(host).host),
    });
    this.#secrets = secrets ?? new Secrets(options.prompts, consents);
    this.#openssh = new OpenSsh({
      files: this.#files,
      secrets: this.#secrets,
      sshConfig: options.sshConfig,
      userOf: (host) => this.#configuration.route(host).host.ssh.user,
    });
  }

  get #timeoutMs(): number {
    return this.options.connectTimeoutMs ?? CONNECT_TIMEOUT_MS;
  }

  async connect(host: Host, signal?: AbortSignal): Promise<HostLease> {
    if (this.#ended)
      throw new RaftyardError('cancelled', msg`the connections are closed`, { host: host.name });
    const known = this.#entries.get(host.name);
    const opening = known === undefined || known.controller.signal.aborted ? this.#begin(host) : known;
    const entry = await waitFor(opening, host.name, signal);
    entry.users += 1;
    clearTimeout(entry.linger);
    let released = false;
    return {
      connection: entry.connection,
      release: () => {
        if (released) return;
        released = true;
        entry.users -= 1;
        if (entry.users > 0) return;
        // Kept open briefly: the next use case usually follows at once.
        entry.linger = setTimeout(() => this.#drop(host.name, entry), LINGER_MS);
        entry.linger.unref();
      },
    };
  }

  isOpen(host: Host): boolean {
    return (this.#entries.get(host.name)?.ready?.client ?? null) !== null;
  }

  fresh(): HostConnector {
    return new Connector(this.options, this.#secrets);
  }

  reuseToken(token: string): void {
    this.#secrets.reuseToken(token);
  }

  get registries(): RegistryPasswords {
    return {
      get: (account, through, ask) => this.#secrets.registry(account, through, ask),
      forget: (registry) => this.#secrets.forgetRegistry(registry),
    };
  }

  #begin(host: Host): Opening {
    const controller = new AbortController();
    const entry = this.#open(host, controller.signal);
    const opening: Opening = { entry, controller, waiting: 0, ready: null };
    this.#entries.set(host.name, opening);
    entry.then(
      (made) => {
        opening.ready = made;
        // The connection opened just after the last caller gave up.
        if (controller.signal.aborted) this.#drop(host.name, made);
      },
      () => this.#forget(host.name, opening),
    );
    return opening;
  }

  #forget(name: string, opening: Opening): void {
    if (this.#entries.get(name) === opening) this.#entries.delete(name);
  }

  async #open(host: Host, signal?: AbortSignal): Promise<Entry> {
    const began = performance.now();
    this.#checkJumps(host, []);
    const client = await this.#dialPatiently(host, signal);
    const reached = await this.#effective(host);
    let markClosed = (): void => undefined;
    const closed = new Promise<void>((resolve) => {
      markClosed = resolve;
    });
    const readyMs = Math.round(performance.now() - began);
    const entry: Entry = {
      host,
      connection: new SshConnection(reached, readyMs, this.#secrets, () => this.#live(entry), closed),
      client,
      redial: null,
      users: 0,
      linger: undefined,
      markClosed,
    };
    this.#watch(entry, client);
    return entry;
  }

  #usesOpenSsh(host: Host): boolean {
    return (host.ssh.client ?? this.options.sshClient) === 'openssh';
  }

  /** Returns a host with the address, user and port that its client uses. */
  async #effective(host: Host): Promise<Host> {
    this.#configuration.requireWholeAddress(host);
    return this.#usesOpenSsh(host)
      ? await this.#openssh.effective(host)
      : this.#configuration.route(host).host;
  }

  /** Returns the hosts that the connection to a host goes through; `ssh` follows those of its configuration itself. */
  #jumpsOf(host: Host): readonly string[] {
    return this.#usesOpenSsh(host) ? host.ssh.jump : this.#configuration.route(host).host.ssh.jump;
  }

  /** Rejects a cycle of jump hosts: it would deadlock, because all callers of a host share one dial attempt. */
  #checkJumps(host: Host, path: readonly string[]): void {
    if (path.includes(host.name)) {
      const hops = [...path, host.name].join(' → ');
      throw new RaftyardError('invalid-topology', msg`the jump hosts of ${host.name} form a loop: ${hops}`, {
        host: host.name,
      });
    }
    for (const name of this.#jumpsOf(host))
      this.#checkJumps(this.#hopNamed(name, host), [...path, host.name]);
  }

  /** Returns a host of the document, or one that only ~/.ssh/config names. */
  #hopNamed(name: string, host: Host): Host {
    const known = this.options.hosts.find((entry) => entry.name === name);
    if (known !== undefined) return known;
    const own = this.options.hosts.find((entry) => entry.name === host.name)?.ssh.jump ?? [];
    if (own.includes(name))
      throw new RaftyardError('invalid-topology', msg`the jump host ${name} is not in the document`, {
        host: host.name,
      });
    return hopOf(name);
  }

  #watch(entry: Entry, client: SshClient): void {
    // A killed peer emits `close` without `error`: the next use dials again.
    client.once('close', () => {
      if (entry.client === client) entry.client = null;
      entry.markClosed();
    });
  }

  /** Returns the live client of an entry; redials with growing delays if the connection was lost. */
  #live(entry: Entry): Promise<SshClient> {
    if (entry.client !== null) return Promise.resolve(entry.client);
    if (this.#ended)
      return Promise.reject(
        new RaftyardError('cancelled', msg`the connections are closed`, { host: entry.connection.host.name }),
      );
    entry.redial ??= this.#redial(entry).finally(() => {
      entry.redial = null;
    });
    return entry.redial;
  }

  async #redial(entry: Entry): Promise<SshClient> {
    let last: unknown;
    for (const ms of BACKOFF_MS) {
      if (ms > 0) await pause(ms);
      try {
        const client = await this.#dial(entry.host, []);
        entry.client = client;
        this.#watch(entry, client);
        return client;
      } catch (error) {
        last = error;
        if (!(error instanceof RaftyardError) || !error.retryable || refused(error)) break;
      }
    }
    throw last;
  }

  /** Dials a host; retries with growing delays if the server closes the connection before the handshake. */
  async #dialPatiently(host: Host, signal?: AbortSignal): Promise<SshClient> {
    for (const ms of HUNG_UP_MS) {
      try {
        return await this.#dial(host, [], signal);
      } catch (error) {
        if (!hungUpEarly(error) || signal?.aborted === true) throw error;
        await pause(ms, { signal, host: host.name });
      }
    }
    return await this.#dial(host, [], signal);
  }

  /** @param path hosts already being dialed, to detect cycles */
  async #dial(host: Host, path: readonly string[], caller?: AbortSignal): Promise<SshClient> {
    const signal = AbortSignal.any([this.#closing.signal, ...(caller === undefined ? [] : [caller])]);
    try {
      return await this.#dialOnce(host, path, { signal, patient: false });
    } catch (error) {
      if (!(error instanceof LoginHeld)) throw error;
      return await this.#dialOnce(host, path, { signal, patient: true });
    }
  }

  async #dialOnce(host: Host, path: readonly string[], route: DialRoute): Promise<SshClient> {
    const { signal } = route;
    if (this.#usesOpenSsh(host)) await this.#allowOpenSsh(host);
    const jumps = this.#jumpsOf(host);
    const jump = jumps.at(-1);
    if (jump === undefined) return await this.#login(host, route);
    if (path.includes(jump))
      throw new RaftyardError('invalid-topology', msg`the jump hosts of ${jump} form a loop`, {
        host: host.name,
      });
    const via = this.#hopNamed(jump, host);
    // The hops before the last lead to the last one.
    const earlier = jumps.slice(0, -1);
    const hop = earlier.length === 0 ? via : { ...via, ssh: { ...via.ssh, jump: earlier } };
    const lease = await this.#hop(hop, [...path, host.name], signal);
    try {
      const began = performance.now();
      const limits = { timeoutMs: this.#timeoutMs, signal };
      const channel = await openThrough(lease.connection, jump, await this.#effective(host), limits);
      const timeoutMs = Math.max(1000, this.#timeoutMs - (performance.now() - began));
      const client = await this.#login(host, { ...route, through: { channel, via: jump }, timeoutMs });
      client.once('close', () => lease.release());
      return client;
    } catch (error) {
      lease.release();
      throw error;
    }
  }

  /** @throws RaftyardError if `ssh` cannot be used for the host, or only the document selects it */
  async #allowOpenSsh(host: Host): Promise<void> {
    this.#openssh.check(host);
    if (asksForOpenSsh(host, this.options.sshClient ?? 'builtin'))
      await this.#secrets.consents.toOpenSsh(this.#configuration.route(host).host);
  }

  #login(host: Host, route: DialRoute): Promise<SshClient> {
    return this.#secrets.consents.newKeys.whileDialing(host.name, () => this.#loginWithClient(host, route));
  }

  async #loginWithClient(
    host: Host,
    { signal, through, patient, timeoutMs = this.#timeoutMs }: DialRoute,
  ): Promise<SshClient> {
    if (this.#usesOpenSsh(host))
      return await this.#openssh.dial(host, { timeoutMs, signal, patient, through: through?.channel });
    const base = { files: this.#files, secrets: this.#secrets, timeoutMs, signal };
    const route = this.#configuration.route(host);
    // Loaded on demand, like dockerode: a connection by address needs neither.
    const { dial } = await import('./ssh/dial.js');
    try {
      return await dial(route, { ...base, ...(through === undefined ? {} : { through }) });
    } catch (error) {
      throw withOffer(error, route);
    }
  }

  async #hop(host: Host, path: readonly string[], signal?: AbortSignal): Promise<HostLease> {
    if (path.includes(host.name))
      throw new RaftyardError('invalid-topology', msg`the jump hosts of ${host.name} form a loop`, {
        host: host.name,
      });
    return await this.connect(host, signal);
  }

  #drop(name: string, entry: Entry): void {
    if (this.#entries.get(name)?.ready === entry) this.#entries.delete(name);
    const { client } = entry;
    entry.client = null;
    client?.end();
  }

  async close(): Promise<void> {
    this.#ended = true;
    this.#closing.abort();
    const entries = await Promise.allSettled([...this.#entries.values()].map(({ entry }) => entry));
    this.#entries.clear();
    for (const entry of entries) {
      if (entry.status !== 'fulfilled') continue;
      clearTimeout(entry.value.linger);
      const { client } = entry.value;
      entry.value.client = null;
      client?.end();
      client?.destroy();
    }
  }
}

/** Creates a pool of SSH connections, or the connector of an address. Host keys and secrets are requested through the given prompts. */
export function createConnector(options: ConnectorOptions): HostConnector {
  return options.connection === undefined
    ? new Connector(options)
    : new AddressConnector(options.connection, options);
}
