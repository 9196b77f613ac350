/** Opens and closes the records of unfinished work on the hosts that a run has locked. */
import { statePath } from '../../../shared/desired/paths.js';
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
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { amendState, readRuns } from '../state/state-file.js';
import { closeWork, type StoredWork, writeWork } from '../state/work-files.js';
import type { HostLock } from './host-lock.js';

/** How a run has ended: it has done its work, it has failed before any change, or it has left the work half done. */
export type WorkEnd = 'finished' | 'unchanged' | 'unfinished';

const nameOf = ({ connection }: HostLock): string => connection.host.name;

export class WorkRecords {
  /** The records of earlier runs, newest first. */
  readonly open: readonly StoredWork[];
  #own: StoredWork | undefined;

  /** @param intent undefined for a run that has no record, and finishes none */
  constructor(
    private readonly topology: Topology,
    private readonly locks: readonly HostLock[],
    private readonly intent: (Intent & WorkDetails) | undefined,
  ) {
    this.open = openAmong(locks.flatMap(({ work }) => work));
  }

  /**
   * Writes the run's record. Clients' hosts get it only if no other host is locked.
   * @throws RaftyardError if no host stores the values that are needed to finish. Other runs continue, because they may repair that host.
   */
  async begin(entry: RecordedRun, details: WorkDetails = {}): Promise<void> {
    if (this.intent === undefined || this.intent.operation === 'abandon') return;
    const clients = new Set(
      allNodes(this.topology).flatMap(({ node }) => (node.role === 'client' ? node.host : [])),
    );
    const locked = this.locks.map(nameOf);
    const servers = locked.filter((host) => !clients.has(host));
    const { run, who, at } = entry;
    const hosts = servers.length > 0 ? servers : locked;
    this.#own = { ...this.intent, ...details, run, who, at, hosts, entry, state: 'running' };
    const results = await this.#write(this.#own);
    const [first] = results;
    if (
      first?.status === 'rejected' &&
      this.#own.values !== undefined &&
      results.every(({ status }) => status === 'rejected')
    )
      throw first.reason;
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
    const { intent, topology, locks } = this;
    const own = this.#own;
    const earlier = this.open.filter((one) => {
      if (intent === undefined || how === 'unchanged') return false;
      if (how === 'finished') return finishes(intent, one);
      // Otherwise a script that keeps failing would add a record each time.
      return own !== undefined && isSameWork(own, one) && one.values === undefined;
    });
    const closing = [
      ...earlier,
      ...(own === undefined || (how === 'unfinished' && !SINGLE_REQUESTS.includes(own.operation))
        ? []
        : [own]),
      ...locks.flatMap(({ work }) => work.filter(({ state }) => state === 'closed')),
    ];
    const runsOn = (lock: HostLock, records: readonly StoredWork[]): string[] => [
      ...new Set(records.filter((one) => this.#isOn(lock, one)).map(({ run }) => run)),
    ];
    const missing = new Set(topology.hosts.map(({ name }) => name));
    await Promise.allSettled(
      locks.map(async (lock) => {
        const runs = runsOn(lock, closing);
        if (runs.length > 0) await closeWork(lock.connection, topology.id, runs);
        missing.delete(nameOf(lock));
      }),
    );
    const everywhere = closing.filter(({ hosts }) => !hosts.some((host) => missing.has(host)));
    for (const lock of locks) lock.deleteAtRelease(runsOn(lock, everywhere));
    return earlier;
  }

  /** Adds the runs of closed records to the hosts' history, because a killed run has no other trace there. */
  async keepInHistory(closed: readonly StoredWork[], closer: RecordedRun | undefined): Promise<void> {
    const path = statePath(this.topology.workdir);
    const runs = [...closed.map(({ entry }) => entry).toReversed(), closer].filter(
      (run) => run !== undefined,
    );
    const locks = this.locks.filter((lock) => closed.some((one) => this.#isOn(lock, one)));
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
    const locks = this.locks.filter((lock) => this.#isOn(lock, record));
    return Promise.allSettled(locks.map(({ connection }) => writeWork(connection, this.topology.id, record)));
  }
}
