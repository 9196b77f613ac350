/** The host locks of one run. They are taken before a host is inspected, and released at the end. */
import PQueue from 'p-queue';
import { type ErrorCode, RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { machineOf } from '../../../shared/plan/machine.js';
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import type { HostConnector, HostLease } from '../../host/types.js';
import type { UseCaseContext } from '../types.js';
import { HostLock } from './host-lock.js';
import type { Locks } from './operation.js';

/** The errors of a host that is down. */
const DOWN: ReadonlySet<ErrorCode> = new Set(['host-unreachable', 'timeout', 'connection-lost']);

/** The locks of one run. Always call `release` at its end, also after an error. */
export class HostLocks {
  readonly #taken = new Map<string, Promise<void>>();
  /** Hosts on one machine share its lock. */
  readonly #machines = new Map<string, Promise<void>>();
  readonly #locks: HostLock[] = [];
  readonly #leases: HostLease[] = [];
  readonly #refused = new Map<string, RaftyardError>();

  /** @param breakLock takes over the locks of other runs */
  constructor(
    private readonly topology: Topology,
    private readonly context: UseCaseContext,
    private readonly declared: Locks = { why: '' },
    private readonly breakLock = false,
  ) {}

  /** The hosts that could not be locked, each with the reason. */
  get refused(): ReadonlyMap<string, RaftyardError> {
    return this.#refused;
  }

  /** The locks that the run holds. */
  get held(): readonly HostLock[] {
    return this.#locks;
  }

  holds(host: string): boolean {
    return this.#taken.has(host) && !this.#refused.has(host);
  }

  /** Locks the hosts that the operation needs from its start. @throws RaftyardError lock-held, sudo-denied, and connection errors */
  async takeDeclared(): Promise<void> {
    const { hosts = [], unlessDown = [], ifReachable = [] } = this.declared;
    const all = [...new Set([...hosts, ...unlessDown, ...ifReachable])].sort();
    // Of two runs that start together, the one that gets the first lock then gets all the others.
    await this.take(all.slice(0, 1));
    await this.take(all);
    const reached = new Set(this.#leases.map(({ connection }) => connection.host.name));
    for (const [host, error] of this.#refused) {
      const isSkipped = ifReachable.includes(host) ? !reached.has(host) : DOWN.has(error.code);
      if (hosts.includes(host) || !isSkipped) throw error;
    }
  }

  /**
   * Locks hosts in parallel. If another run holds the lock of one of them, none may be changed.
   * @throws RaftyardError lock-held. {@link refused} has the hosts that could not be locked for another reason.
   */
  async take(hosts: readonly string[]): Promise<void> {
    const wanted = new Set(hosts);
    await this.#inParallel(
      this.topology.hosts.filter(({ name }) => wanted.has(name)).map((host) => () => this.#lock(host)),
    );
    this.refuseHeld();
  }

  /**
   * Locks the hosts of {@link Locks.whenInspected} before it hands out their connections. A host that cannot be reached or locked does not
   * delay the others. Call {@link refuseHeld} after all hosts have been inspected.
   */
  get connector(): HostConnector {
    const { connector } = this.context;
    const wanted = new Set(this.declared.whenInspected);
    if (wanted.size === 0) return connector;
    return {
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
    };
  }

  /** Throws if another run holds the lock of a host. @throws RaftyardError lock-held */
  refuseHeld(): void {
    const held = [...this.#refused.values()].find((error) => error.code === 'lock-held');
    if (held !== undefined) throw held;
  }

  /** Releases all locks, including those that are still being taken. If a release fails, the next run on this computer takes that lock over. */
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
    // The connection stays open until the end, because the lock is released over it.
    const lease = await this.context.connector.connect(host, this.context.signal);
    this.#leases.push(lease);
    const lock = new HostLock(lease.connection, this.topology.id, this.context.holder, this.declared.why);
    try {
      await lock.take(this.breakLock);
      this.#locks.push(lock);
    } catch (error) {
      if (this.declared.withoutRoot !== true || toEnvelope(error).code !== 'sudo-denied') throw error;
      await lock.refuseHeld();
    }
  }
}
