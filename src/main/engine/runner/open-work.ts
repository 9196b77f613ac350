/** Opens and closes the records of unfinished work on the hosts that a run has locked. */

import { statePath } from '../../../shared/desired/paths.js';
import { errorText, RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { serverHosts } from '../../../shared/plan/lineage/find.js';
import { credibleCopies, recordsOn } from '../../../shared/plan/open-work/claims.js';
import {
  finishes,
  type Intent,
  isSameWork,
  openAmong,
  SINGLE_REQUESTS,
  type WorkDetails,
} from '../../../shared/plan/open-work/rules.js';
import type { Operation } from '../../../shared/plan/operation.js';
import type { RecordedRun } from '../../../shared/run/history.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { amendState, readRuns } from '../state/state-file.js';
import { closeWork, type StoredWork, writeWork } from '../state/work-files.js';
import type { HostLock } from './host-lock.js';
import type { HostLocks } from './locks.js';
import type { RecordUse, WorkEnd } from './operation.js';

interface Failure {
  readonly text: Message;
  readonly error: RaftyardError;
}

const nameOf = ({ connection }: HostLock): string => connection.host.name;

export class WorkRecords {
  /** The records of earlier runs, newest first. */
  readonly open: readonly StoredWork[];
  /** The copies on the locked hosts that count, including closed ones. */
  readonly #copies: readonly StoredWork[];
  #own: StoredWork | undefined;
  #failure: Failure | undefined;

  /**
   * @param intent undefined for a run that has no record, and finishes none
   * @param promised the runs whose records its plan closes, also on hosts that could not be locked
   */
  constructor(
    private readonly topology: Topology,
    private readonly locks: Pick<HostLocks, 'held' | 'refused'>,
    private readonly intent: (Intent & WorkDetails) | undefined,
    readonly use?: RecordUse,
    private readonly promised: readonly string[] = [],
  ) {
    const servers = serverHosts(topology);
    const hosts = locks.held.flatMap((lock) =>
      lock.work.length === 0 ? [] : recordsOn(topology, nameOf(lock), lock.work),
    );
    const ofServers = new Set(
      hosts.flatMap(({ host, work }) => (servers.has(host) ? work.map(({ run }) => run) : [])),
    );
    // Otherwise a client could have its record copied to the servers' hosts.
    this.#copies = credibleCopies(hosts, servers).map((one) =>
      ofServers.has(one.run) ? one : { ...one, hosts: one.hosts.filter((host) => !servers.has(host)) },
    );
    this.open = openAmong(this.#copies);
  }

  /** Why no host has stored the run's record, or closed one that the run has settled. */
  get failure(): Failure | undefined {
    return this.#failure;
  }

  /**
   * Writes the run's record. Clients' hosts get it only if no other host is locked.
   * @throws RaftyardError if no host stores the values that are needed to finish. Other runs continue, because they may repair that host.
   */
  async begin(entry: RecordedRun, details: WorkDetails = {}): Promise<void> {
    if (this.intent === undefined || this.use === 'only-closes') return;
    const clients = new Set(
      allNodes(this.topology).flatMap(({ node }) => (node.role === 'client' ? node.host : [])),
    );
    const locked = this.locks.held.map(nameOf);
    if (locked.length === 0) return;
    const servers = locked.filter((host) => !clients.has(host));
    const { run, who, at } = entry;
    const hosts = servers.length > 0 ? servers : locked;
    this.#own = { ...this.intent, ...details, run, who, at, hosts, entry, state: 'running' };
    const results = await this.#write(this.#own);
    const [first] = results;
    if (first?.status !== 'rejected' || results.some(({ status }) => status === 'fulfilled')) return;
    if (this.#own.values !== undefined) throw first.reason;
    this.#fail(
      msg`No host could record this change, so other computers cannot see whether it is finished: ${errorText(first.reason)}`,
      first.reason,
    );
  }

  /** Notes that only an apply is left of an operation, in this run's record and in earlier ones. */
  async complete(operation: Operation): Promise<void> {
    const records = [...this.open, this.#own].flatMap((one) => (one?.operation === operation ? one : []));
    await Promise.all(records.map((one) => this.#write(Object.assign(one, { onlyApplyLeft: true }))));
  }

  /**
   * Closes the records that the run has settled. A host that is down keeps its open copy, so the others keep their closed ones until every
   * host has closed it. They are then deleted together with the locks.
   * @returns the records of earlier runs that it has closed
   */
  async end(how: WorkEnd): Promise<readonly StoredWork[]> {
    const { intent } = this;
    const own = this.#own;
    const earlier = this.open.filter((one) => {
      if (intent === undefined || how === 'unchanged') return false;
      if (how === 'finished') return finishes(intent, one) || this.promised.includes(one.run);
      // Otherwise a script that keeps failing would add a record each time.
      return own !== undefined && isSameWork(own, one) && one.values === undefined;
    });
    const keepsOwn = own === undefined || (how === 'unfinished' && !SINGLE_REQUESTS.includes(own.operation));
    const settled = keepsOwn ? earlier : [...earlier, own];
    const { closed, errors } = await this.#close(settled, how === 'finished' && this.use === 'erased');
    const due = [...settled.map(({ run }) => run), ...(how === 'finished' ? this.promised : [])];
    const [cause] = [...errors, ...this.locks.refused.values()];
    if (cause !== undefined && due.some((run) => !closed.has(run)))
      this.#fail(msg`The hosts still record a change as unfinished: ${errorText(cause)}`, cause);
    return earlier.filter(({ run }) => closed.has(run));
  }

  /** Returns the runs whose records at least one host has closed, and the errors of the other hosts. */
  async #close(
    settled: readonly StoredWork[],
    mayErase: boolean,
  ): Promise<{ closed: ReadonlySet<string>; errors: readonly unknown[] }> {
    const { id } = this.topology;
    const { held } = this.locks;
    const closing = [...settled, ...this.#copies.filter(({ state }) => state === 'closed')];
    const runsOn = (lock: HostLock, records = closing): string[] => [
      ...new Set(records.filter((one) => this.#isOn(lock, one)).map(({ run }) => run)),
    ];
    const onlyOn = (locks: readonly HostLock[]): StoredWork[] => {
      const others = new Set(this.topology.hosts.map(({ name }) => name));
      for (const lock of locks) others.delete(nameOf(lock));
      return closing.filter(({ hosts }) => !hosts.some((host) => others.has(host)));
    };
    const erase = mayErase && onlyOn(held).length === closing.length;
    const results = await Promise.allSettled(
      held.map(async (lock) => {
        const runs = runsOn(lock);
        if (runs.length > 0) await closeWork(lock.connection, id, runs, { erase });
      }),
    );
    const done = held.filter((_, index) => results[index]?.status === 'fulfilled');
    if (erase && done.length < held.length) {
      // Only closed copies can overrule the one that a host has kept.
      await Promise.all(closing.map((one) => this.#write(one)));
      return await this.#close(settled, false);
    }
    const everywhere = onlyOn(done);
    for (const lock of held) lock.deleteAtRelease(runsOn(lock, everywhere));
    return {
      closed: new Set(done.flatMap((lock) => runsOn(lock))),
      errors: results.flatMap((one) => (one.status === 'rejected' ? [one.reason] : [])),
    };
  }

  #fail(text: Message, cause: unknown): void {
    const { code, host, hint } = toEnvelope(cause);
    this.#failure ??= { text, error: new RaftyardError(code, text, { host, hint, cause }) };
  }

  /** Adds the runs of closed records to the hosts' history, because a killed run has no other trace there. */
  async keepInHistory(closed: readonly StoredWork[], closer: RecordedRun | undefined): Promise<void> {
    const path = statePath(this.topology.workdir);
    const runs = [...closed.map(({ entry }) => entry).toReversed(), closer].filter(
      (run) => run !== undefined,
    );
    const locks = this.locks.held.filter((lock) => closed.some((one) => this.#isOn(lock, one)));
    await Promise.allSettled(
      locks.map(async ({ connection }) => {
        const known = new Set((await readRuns(connection, path)).map(({ run }) => run));
        for (const one of runs)
          if (!known.has(one.run)) await amendState(Promise.resolve(connection), path, one);
      }),
    );
  }

  #isOn(lock: HostLock, { run, hosts }: StoredWork): boolean {
    return hosts.includes(nameOf(lock)) || lock.work.some((one) => one.run === run);
  }

  #write(record: StoredWork): Promise<PromiseSettledResult<void>[]> {
    const locks = this.locks.held.filter((lock) => this.#isOn(lock, record));
    return Promise.allSettled(locks.map(({ connection }) => writeWork(connection, this.topology.id, record)));
  }
}
