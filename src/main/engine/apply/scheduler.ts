/**
 * Runs the steps of a plan: each step starts when its dependencies are done, hosts run in parallel, and the run can be cancelled at any
 * point.
 */

import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type { Step, StepKind } from '../../../shared/plan/types.js';
import { msg } from '../../../shared/text/index.js';
import type { ProgressEvent, StepState } from '../types.js';

/** Result of a step; `skipped` if a check showed that nothing had to be done. */
export type StepResult = 'done' | 'skipped';

export interface StepOutcome {
  readonly step: Step;
  readonly state: StepState;
  readonly error?: RaftyardError;
}

export interface SchedulerOptions {
  readonly signal: AbortSignal;
  readonly emit: (event: ProgressEvent) => void;
  readonly run: (step: Step) => Promise<StepResult>;
  /** Returns the result of a step that was done along with an earlier one. It is reported in its turn, even after an abort. */
  readonly resultOf?: (step: Step) => StepResult | undefined;
  /** Maximum number of steps that run at the same time; default: no limit. */
  readonly atOnce?: number;
}

/** Steps that wait for other hosts, a few for each datacenter. They do not count toward the limit, or they could starve those hosts. */
const WAITING: ReadonlySet<StepKind> = new Set<StepKind>(['join', 'quorum', 'members', 'federation']);

interface Entry {
  readonly step: Step;
  state: StepState;
  error?: RaftyardError;
  /** Number of steps that must end before it starts. */
  awaited: number;
  /** Steps that need it. */
  readonly needing: Entry[];
  /** Steps that start after it, whatever its result. */
  readonly following: Entry[];
}

/** Links the steps to those that wait for them. A step that needs an unknown one never starts. */
function entriesOf(steps: readonly Step[]): readonly Entry[] {
  const entries = steps.map(
    (step): Entry => ({ step, state: 'waiting', awaited: 0, needing: [], following: [] }),
  );
  const byId = new Map(entries.map((entry) => [entry.step.id, entry]));
  for (const entry of entries) {
    const { needs, startAfter = [] } = entry.step;
    for (const id of needs) byId.get(id)?.needing.push(entry);
    const earlier = startAfter.flatMap((id) => byId.get(id) ?? []);
    for (const other of earlier) other.following.push(entry);
    entry.awaited = needs.length + earlier.length;
  }
  return entries;
}

function asError(error: unknown, host: string): RaftyardError {
  if (error instanceof RaftyardError) return error;
  const envelope = toEnvelope(error, host);
  return new RaftyardError(envelope.code, envelope.message, { host, cause: error });
}

/**
 * Runs all steps in the order of their `needs` and `startAfter`. A failed step cancels only the steps that need it. On abort, running steps
 * end through their own signal and waiting ones become `cancelled`. Does not throw when a step fails, and returns only when every started
 * step has ended.
 */
export async function runSteps(steps: readonly Step[], options: SchedulerOptions): Promise<StepOutcome[]> {
  const { signal, atOnce = Number.POSITIVE_INFINITY } = options;
  const entries = entriesOf(steps);
  const ready: Entry[] = [];
  let next = 0;
  let running = 0;
  let limited = 0;
  let wake = (): void => undefined;

  const emit = ({ step, state, error }: Entry, ms?: number): void => {
    try {
      options.emit({
        type: 'step',
        step: step.id,
        host: step.host,
        title: step.title,
        state,
        ...(ms === undefined ? {} : { ms }),
        ...(error === undefined ? {} : { error: error.toEnvelope() }),
      });
    } catch {
      // A failing listener must not abandon steps that are running.
    }
  };

  const release = (entry: Entry): void => {
    if (entry.awaited > 0 || entry.state !== 'waiting') return;
    const isDone = options.resultOf?.(entry.step) !== undefined;
    if (signal.aborted && !isDone) return;
    if (isDone || WAITING.has(entry.step.action.kind)) void start(entry, 0);
    else ready.push(entry);
  };

  /** Reports the end of a step, and of those that can no longer start. A loop, since such a chain can span all hosts. */
  const end = (first: Entry, ms: number): void => {
    const ended = [first];
    for (const entry of ended) {
      emit(entry, entry === first ? ms : 0);
      if (signal.aborted || entry.state === 'done' || entry.state === 'skipped') continue;
      for (const other of entry.needing) {
        if (other.state !== 'waiting') continue;
        other.state = 'cancelled';
        other.error = new RaftyardError('blocked', msg`not started, because “${entry.step.title}” failed`, {
          host: other.step.host,
        });
        ended.push(other);
      }
    }
    // A cancelled step keeps its place in the order: those after it still wait for those before it.
    const passed = [first];
    for (const { needing, following } of passed)
      for (const other of [...needing, ...following]) {
        other.awaited -= 1;
        if (other.state === 'cancelled' && other.awaited === 0) passed.push(other);
        else release(other);
      }
  };

  const start = async (entry: Entry, slots: 0 | 1): Promise<void> => {
    const began = performance.now();
    running += 1;
    limited += slots;
    entry.state = 'running';
    emit(entry);
    try {
      entry.state = await (options.resultOf?.(entry.step) ?? options.run(entry.step));
    } catch (error) {
      entry.error = asError(error, entry.step.host);
      entry.state = entry.error.code === 'cancelled' || signal.aborted ? 'cancelled' : 'failed';
    }
    end(entry, Math.round(performance.now() - began));
    running -= 1;
    limited -= slots;
    wake();
  };

  for (const entry of entries.filter(({ awaited }) => awaited === 0)) release(entry);
  for (;;) {
    while (limited < atOnce && !signal.aborted) {
      const entry = ready[next];
      if (entry === undefined) break;
      next += 1;
      void start(entry, 1);
    }
    if (running === 0) break;
    await new Promise<void>((resolve) => {
      wake = resolve;
    });
  }
  for (const entry of entries) {
    if (entry.state !== 'waiting' || !signal.aborted) continue;
    entry.state = 'cancelled';
    emit(entry, 0);
  }
  return entries.map(({ step, state, error }) => ({
    step,
    state,
    ...(error === undefined ? {} : { error }),
  }));
}
