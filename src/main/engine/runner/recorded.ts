/** Records operations that have no plan in the history: restores, maintenance mode, leadership transfers, and starting or stopping an agent. */
import { randomUUID } from 'node:crypto';
import { statePath } from '../../../shared/desired/paths.js';
import type { Operation } from '../../../shared/plan/operation.js';
import type { RecordedRun } from '../../../shared/run/history.js';
import { recordedTitles } from '../../../shared/run/history.js';
import type { Message } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { HostConnection } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';
import { Journal } from '../state/journal.js';
import { amendState } from '../state/state-file.js';
import type { UseCaseContext } from '../types.js';
import { locked } from './host-lock.js';

/** A host that does not answer within this time is left without the record. */
const CONNECT_MS = 5_000;

type Result = 'done' | 'failed';

/** The record of one operation. Writing it never fails the operation: a host that cannot be written to is left out. */
export class OperationRecord {
  readonly #topology: Topology;
  readonly #context: UseCaseContext;
  readonly #journal: Journal;
  readonly #run: RecordedRun;

  /** Writes nothing yet. @param began for an operation whose title is known only at its end */
  constructor(
    topology: Topology,
    context: UseCaseContext,
    operation: Operation,
    title: Message,
    began = new Date(),
  ) {
    this.#topology = topology;
    this.#context = context;
    this.#journal = new Journal(context.journalDir, topology.id);
    this.#run = {
      run: randomUUID(),
      at: began.toISOString(),
      who: context.holder,
      kind: 'apply',
      operation,
      plan: '',
      // A document without hosts names no image, and may get its hosts later.
      image: topology.connection === undefined ? topology.image : '',
      ...recordedTitles([title]),
      agents: 0,
    };
  }

  /** Writes the start to the journal, where it remains if the process is killed. */
  begin(): void {
    this.#journal.run(this.#run);
  }

  /** Writes the result to the journal and to a host whose lock the caller holds. */
  async endOnLocked(result: Result, connection: HostConnection): Promise<void> {
    await this.#write(connection, this.#end(result)).catch(() => undefined);
  }

  /** Writes the result to the journal and to these hosts, each under its lock. */
  async endOn(result: Result, names: readonly string[]): Promise<void> {
    const run = this.#end(result);
    const { hosts, id } = this.#topology;
    // Do not use the operation's signal: the result is recorded even after a cancellation.
    const context = { connector: this.#context.connector, signal: AbortSignal.timeout(CONNECT_MS) };
    await Promise.allSettled(
      hosts
        .filter(({ name }) => names.includes(name))
        .map((host) =>
          withHost(host, context, (connection) =>
            locked(connection, id, 'history', () => this.#write(connection, run)),
          ),
        ),
    );
  }

  #end(result: Result): RecordedRun {
    const changed = result === 'done' ? 1 : 0;
    const run = { ...this.#run, end: { at: new Date().toISOString(), result, changed } };
    this.#journal.run(run);
    return run;
  }

  #write(connection: HostConnection, run: RecordedRun): Promise<void> {
    return amendState(Promise.resolve(connection), statePath(this.#topology.workdir), run);
  }
}
