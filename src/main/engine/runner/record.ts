/** The record of one run in the history: in the journal on this computer, and in the state files of hosts. */

import { randomUUID } from 'node:crypto';
import { statePath } from '../../../shared/desired/paths.js';
import type { WorkDetails } from '../../../shared/plan/open-work/rules.js';
import type { Operation } from '../../../shared/plan/operation.js';
import { type NamedRun, recordedTitles } from '../../../shared/run/history.js';
import { withHost } from '../../host/with-host.js';
import { Journal } from '../state/journal.js';
import { amendState } from '../state/state-file.js';
import type { RunHistory, Site } from '../types.js';
import { HostLocks } from './locks.js';
import type { WorkRecords } from './open-work.js';
import type { HistoryEntry, Outcome } from './operation.js';

/** A host that does not answer within this time is left without the record. */
const CONNECT_MS = 5_000;

/** Keeps the journal current, so that the record is true even if the process is killed. Writing the history never fails a run. */
export class RunRecord implements RunHistory {
  readonly journal: Journal;
  readonly #site: Site;
  readonly #locks: Pick<HostLocks, 'holds'>;
  readonly #isRecorded: boolean;
  #hosts: readonly string[];
  #run: NamedRun;
  #hasStarted = false;
  #isUnchanged = false;
  #opening: Promise<void> = Promise.resolve();
  #store: ((run: NamedRun) => Promise<void>) | undefined;

  /** @param entry undefined for a run that is not part of the history */
  constructor(
    site: Site,
    entry: HistoryEntry | undefined,
    locks: Pick<HostLocks, 'holds'>,
    private readonly work?: WorkRecords,
  ) {
    const { topology, context } = site;
    const { kind = 'apply', operation = kind, plan = '', title, hosts = [] } = entry ?? {};
    this.journal = new Journal(context.journalDir, topology.id);
    this.#site = site;
    this.#locks = locks;
    this.#isRecorded = entry !== undefined;
    this.#hosts = hosts;
    this.#run = {
      run: randomUUID(),
      at: new Date().toISOString(),
      who: context.holder,
      kind,
      operation,
      plan,
      // A document without hosts names no image, and may get its hosts later.
      image: topology.connection === undefined ? topology.image : '',
      ...recordedTitles(title === undefined ? [] : [title]),
      agents: 0,
    };
  }

  get run(): NamedRun {
    return this.#run;
  }

  start(details?: WorkDetails): Promise<void> {
    if (this.#hasStarted || !this.#isRecorded) return this.#opening;
    this.#hasStarted = true;
    this.journal.run(this.#run);
    if (this.work !== undefined) this.#opening = this.work.begin(this.#run, details);
    this.#opening.catch(() => this.unchanged());
    return this.#opening;
  }

  unchanged(): void {
    this.#isUnchanged = true;
  }

  async complete(operation: Operation): Promise<void> {
    await this.work?.complete(operation);
  }

  update({ hosts = this.#hosts, ...progress }: Parameters<RunHistory['update']>[0]): void {
    const before = this.#run;
    this.#hosts = hosts;
    this.#run = { ...before, ...progress };
    const isFirstAgent = before.agents === 0 && this.#run.agents !== 0;
    if (this.#hasStarted && (isFirstAgent || this.#run.what.join() !== before.what.join()))
      this.journal.progress(this.#run);
  }

  storeWith(store: (run: NamedRun) => Promise<void>): void {
    this.#store = store;
  }

  /**
   * Records the result.
   * @param settled the history waits for it. The open record does not, because the work is done even if that wait is interrupted.
   * @throws RaftyardError if the run only closes records, and one of them stays open
   */
  async end({ work, ...outcome }: Outcome, settled?: Promise<unknown>): Promise<void> {
    const left = this.#isUnchanged ? 'unchanged' : 'unfinished';
    const closing = this.#opening
      .catch(() => undefined)
      .then(() => this.work?.end(work ?? (outcome.result === 'done' ? 'finished' : left)));
    const onlyCloses = this.work?.use === 'only-closes';
    await Promise.allSettled([settled, onlyCloses && closing]);
    const failure = onlyCloses ? this.work?.failure : undefined;
    const [closed = [], run] = await Promise.all([
      closing,
      this.#storeResult(failure === undefined ? outcome : { ...outcome, result: 'failed' }),
    ]);
    await this.work?.keepInHistory(closed, onlyCloses ? run : undefined);
    if (failure !== undefined) throw failure.error;
  }

  async #storeResult({ request, deployment, ...result }: Omit<Outcome, 'work'>): Promise<NamedRun> {
    const run = {
      ...this.#run,
      ...(request && { request }),
      ...(deployment && { deployment }),
      end: { at: new Date().toISOString(), ...result },
    };
    if (this.#hasStarted) this.journal.run(run);
    if (this.#store !== undefined) await this.#store(run);
    else if (this.#hasStarted) await this.#storeOnHosts(run);
    return run;
  }

  /** A host that the run has not locked is locked for the write. */
  async #storeOnHosts(run: NamedRun): Promise<void> {
    const { topology } = this.#site;
    // The operation's own signal is not used, because the result is recorded after a cancellation too.
    const context = { ...this.#site.context, signal: AbortSignal.timeout(CONNECT_MS) };
    const hosts = topology.hosts.filter(({ name }) => this.#hosts.includes(name));
    await Promise.allSettled(
      hosts.map(async (host) => {
        const wanted = this.#locks.holds(host.name) ? [] : [host.name];
        const lock = new HostLocks(topology, context, { why: 'history', hosts: wanted, withoutRoot: true });
        try {
          await lock.takeDeclared();
          await withHost(host, context, (connection) =>
            amendState(Promise.resolve(connection), statePath(topology.workdir), run),
          );
        } finally {
          await lock.release();
        }
      }),
    );
  }
}
