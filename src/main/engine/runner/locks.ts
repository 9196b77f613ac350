/** The host locks of one run: taken before a host is inspected, released at the end. */
import PQueue from 'p-queue';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { machineOf } from '../../../shared/plan/machine.js';
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import type { HostLease } from '../../host/types.js';
import type { UseCaseContext } from '../types.js';
import { HostLock } from './host-lock.js';

export interface LockOptions {
  /** Take over locks of other holders. */
  readonly breakLock?: boolean;
  /** The command, shown to other users who encounter the lock; default `apply`. */
  readonly why?: string;
}

/** The locks of one run. Always call `release` at its end, also after an error. */
export class HostLocks {
  readonly #taken = new Map<string, Promise<void>>();
  /** Hosts on one machine share its lock. */
  readonly #machines = new Map<string, Promise<void>>();
  readonly #locks: HostLock[] = [];
  readonly #leases: HostLease[] = [];
  readonly #refused = new Map<string, RaftyardError>();

  constructor(
    readonly topology: Topology,
    readonly context: UseCaseContext,
    readonly options: LockOptions,
  ) {}

  /**
   * Locks hosts in parallel. If another run holds the lock of one of them, none may be changed.
   * @throws RaftyardError lock-held. {@link refusedOn} returns the hosts that could not be locked for another reason.
   */
  async take(hosts: readonly string[]): Promise<void> {
    const wanted = new Set(hosts);
    await this.#inParallel(
      this.topology.hosts.filter(({ name }) => wanted.has(name)).map((host) => () => this.#lock(host)),
    );
    this.refuseHeld();
  }

  /**
   * Returns a context whose connections are locked before they are handed out. Each host is dialed only once, and a host that cannot be
   * reached or locked does not delay the others. Call {@link refuseHeld} after all hosts have been inspected.
   */
  first(hosts: readonly string[]): UseCaseContext {
    const { connector } = this.context;
    const wanted = new Set(hosts);
    return {
      ...this.context,
      connector: {
        connect: async (host, signal) => {
          const lease = await connector.connect(host, signal);
          if (!wanted.has(host.name)) return lease;
          await this.#lock(host);
          const refused = this.#refused.get(host.name);
          if (refused?.code !== 'lock-held') return lease;
          // Do not inspect a host that another run has locked: this run fails anyway.
          lease.release();
          throw refused;
        },
        ...(connector.registries === undefined ? {} : { registries: connector.registries }),
        close: () => connector.close(),
      },
    };
  }

  /** Throws if another run holds the lock of a host. @throws RaftyardError lock-held */
  refuseHeld(): void {
    const held = [...this.#refused.values()].find((error) => error.code === 'lock-held');
    if (held !== undefined) throw held;
  }

  /** Returns why hosts could not be locked, by host name. */
  refusedOn(hosts: readonly string[]): ReadonlyMap<string, RaftyardError> {
    return new Map([...this.#refused].filter(([host]) => hosts.includes(host)));
  }

  /** Releases all locks, including those that are still being taken. */
  async release(): Promise<void> {
    await Promise.allSettled(this.#taken.values());
    await this.#inParallel(this.#locks.map((lock) => () => lock.release().catch(() => undefined)));
    for (const lease of this.#leases) lease.release();
  }

  async #inParallel(tasks: readonly (() => Promise<void>)[]): Promise<void> {
    await new PQueue({ concurrency: hostsAtOnce(this.topology) }).addAll(tasks);
  }

  #lock(host: Host): Promise<void> {
    const known = this.#taken.get(host.name);
    if (known !== undefined) return known;
    const attempt = this.#machines.get(machineOf(host)) ?? this.#try(host);
    this.#machines.set(machineOf(host), attempt);
    const taken = attempt.catch((error: unknown) => {
      const { code, message } = toEnvelope(error, host.name);
      this.#refused.set(
        host.name,
        error instanceof RaftyardError ? error : new RaftyardError(code, message, { host: host.name }),
      );
    });
    this.#taken.set(host.name, taken);
    return taken;
  }

  async #try(host: Host): Promise<void> {
    // Kept open until the end, because the lock is released over this connection.
    const lease = await this.context.connector.connect(host, this.context.signal);
    this.#leases.push(lease);
    const { id, name } = this.topology;
    const lock = new HostLock(
      lease.connection,
      id,
      this.context.holder,
      `${this.options.why ?? 'apply'} ${name}`,
    );
    await lock.take(this.options.breakLock === true);
    this.#locks.push(lock);
  }
}
