/** State of checks, plans and runs, as reported by the main process. The plan itself stays in the main process. */

import { create } from 'zustand';
import { type ErrorEnvelope, toEnvelope } from '../../shared/errors.js';
import type { PlanOptionsInput, PlanView } from '../../shared/ipc/index.js';
import type { HostCheck } from '../../shared/plan/checks/index.js';
import type { Facts } from '../../shared/plan/facts.js';
import type { ClusterWay, UpgradeTask } from '../../shared/plan/index.js';
import type { PlanIssue, Step } from '../../shared/plan/types.js';
import type { ApplySummary, ProgressEvent, StepState } from '../../shared/run/types.js';
import type { Text } from '../../shared/text/index.js';
import { call, listen, newTask } from '../lib/ipc.js';
import { useDocument } from './document.js';

export interface StepRun {
  readonly state: StepState;
  /** 0..1; undefined if unknown. */
  readonly progress?: number;
  readonly message?: Text;
  readonly error?: ErrorEnvelope;
  readonly ms?: number;
  /** `performance.now()` when the step started. */
  readonly startedAt?: number;
  readonly output: string;
}

export type RunPhase = 'idle' | 'checking' | 'planning' | 'applying';

export interface RunState {
  readonly phase: RunPhase;
  readonly task: string | null;
  readonly cancelling: boolean;
  /** Document text that the checks and the plan are based on; they are outdated once the text changes. */
  readonly text: string | null;
  readonly checks: readonly HostCheck[] | null;
  readonly facts: Facts | null;
  readonly view: PlanView | null;
  readonly rehearsal?: PlanView['rehearsal'];
  readonly options: PlanOptionsInput;
  /** Keys of the plan's confirmations that the user has given. */
  readonly confirmed: readonly string[];
  /** Steps of the current or last run, by step id. */
  readonly steps: Readonly<Record<string, StepRun>>;
  /** Task that runs these steps, or ran them last. */
  readonly stepsOf: string | null;
  readonly startedAt: number | null;
  readonly summary: ApplySummary | null;
  readonly error: ErrorEnvelope | null;
}

interface RunActions {
  check(): Promise<void>;
  plan(options?: PlanOptionsInput): Promise<void>;
  planDestroy(keepData: boolean): Promise<void>;
  /** Returns the way to a version of Consul, and what is done on it; null if there is none or the task was cancelled. */
  findUpgrade(
    version: string,
  ): Promise<{ readonly way: ClusterWay; readonly tasks: readonly UpgradeTask[] } | null>;
  apply(breakLock?: boolean): Promise<ApplySummary | null>;
  /** Plans what has not succeeded again, and applies it unless the document was edited or a new confirmation is needed. */
  retry(): Promise<void>;
  confirm(key: string, on: boolean): void;
  cancel(): Promise<void>;
  reset(): void;
}

/** Output kept for each step, in characters: bounded for steps that write output for hours. */
const OUTPUT_LIMIT = 64 * 1024;

const idle: RunState = {
  phase: 'idle',
  task: null,
  cancelling: false,
  text: null,
  checks: null,
  facts: null,
  view: null,
  options: {},
  confirmed: [],
  steps: {},
  stepsOf: null,
  startedAt: null,
  summary: null,
  error: null,
};

export const useRun = create<RunState & RunActions>((set, get) => {
  /** Runs one task at a time; returns null if another one is running. */
  const during = async <T>(
    phase: RunPhase,
    work: (task: string, text: string) => Promise<T>,
  ): Promise<T | null> => {
    if (get().phase !== 'idle') return null;
    const task = newTask(phase);
    const { text } = useDocument.getState();
    set({ phase, task, cancelling: false, error: null });
    try {
      return await work(task, text);
    } catch (error) {
      const envelope = toEnvelope(error);
      set({ error: envelope });
      return null;
    } finally {
      set({ phase: 'idle', task: null, cancelling: false });
    }
  };
  return {
    ...idle,
    check: async () => {
      await during('checking', async (task, text) => {
        const { checks, facts } = await call('cluster:preflight', { task, text });
        // A plan for an earlier text would look current.
        const gone = text === get().text ? {} : { view: null, summary: null };
        set({ checks, facts, text, ...gone });
      });
    },
    plan: async (options) => {
      // A recovery, or an image alone, is planned only when asked for; a recovery's confirmations accumulate until then.
      const { recover: _gone, image: _later, ...before } = get().options;
      const chosen = options ?? before;
      // The typed confirmation is valid for one plan only.
      const { withoutLeader: _typed, ...kept } = chosen;
      await during('planning', async (task, text) => {
        set({ summary: null, steps: {}, stepsOf: null, options: kept, confirmed: [] });
        const view = await call('cluster:plan', { task, text, options: chosen });
        set({ view, checks: view.checks, text, rehearsal: view.rehearsal });
      });
    },
    planDestroy: async (keepData) => {
      await during('planning', async (task, text) => {
        set({ summary: null, steps: {}, stepsOf: null, confirmed: [] });
        const view = await call('cluster:plan-destroy', { task, text, keepData });
        set({ view, checks: view.checks, text });
      });
    },
    findUpgrade: (version) =>
      during('planning', async (task, text) => {
        set({ view: null, checks: null, summary: null, steps: {}, stepsOf: null, text });
        return await call('cluster:upgrade', { task, text, version });
      }),
    apply: async (breakLock) => {
      const { view } = get();
      if (view === null) return null;
      return await during('applying', async (task) => {
        const waiting = (step: Step): [string, StepRun] => [step.id, { state: 'waiting', output: '' }];
        set({
          summary: null,
          startedAt: performance.now(),
          stepsOf: task,
          steps: Object.fromEntries(view.plan.steps.map(waiting)),
        });
        const summary = await call('cluster:apply', {
          task,
          plan: view.plan.id,
          ...(breakLock === undefined ? {} : { breakLock }),
        });
        set({ summary });
        return summary;
      });
    },
    retry: async () => {
      const { view, text, options, confirmed, plan, apply } = get();
      // A failed transfer of images is repeated as such: the document may have changes that nobody has seen planned.
      await plan(options.image === undefined ? undefined : options);
      const next = get().view;
      if (next === null || next === view || !next.applicable || get().text !== text) return;
      set({ confirmed });
      if (unconfirmed(get()).length === 0) await apply();
    },
    confirm: (key, on) =>
      set((state) => ({
        confirmed: on ? [...state.confirmed, key] : state.confirmed.filter((other) => other !== key),
      })),
    cancel: async () => {
      const { task } = get();
      if (task === null) return;
      set({ cancelling: true });
      await call('task:cancel', { task });
    },
    reset: () => {
      if (get().phase === 'idle') set(idle);
    },
  };
});

/** Returns the state of a step after an event. Pure. */
export function stepAfter(before: StepRun | undefined, event: ProgressEvent, now: number): StepRun | null {
  if (event.type === 'output') {
    const output = `${before?.output ?? ''}${event.text}`.slice(-OUTPUT_LIMIT);
    return { ...(before ?? { state: 'running' }), output };
  }
  if (event.type !== 'step') return null;
  const startedAt = event.state === 'running' ? (before?.startedAt ?? now) : before?.startedAt;
  return {
    state: event.state,
    output: before?.output ?? '',
    ...(event.progress === undefined ? {} : { progress: event.progress }),
    ...(event.message === undefined ? {} : { message: event.message }),
    ...(event.error === undefined ? {} : { error: event.error }),
    ...(event.ms === undefined ? {} : { ms: event.ms }),
    ...(startedAt === undefined ? {} : { startedAt }),
  };
}

/** Updates the steps of the current run with progress events from the main process. */
export function listenToRuns(): void {
  listen('task:progress', ({ task, event }) => {
    const state = useRun.getState();
    // The response of a run can arrive before its last events, which still count.
    if (task !== state.stepsOf || (event.type !== 'step' && event.type !== 'output')) return;
    const next = stepAfter(state.steps[event.step], event, performance.now());
    if (next !== null) useRun.setState({ steps: { ...state.steps, [event.step]: next } });
  });
}

/** Returns the key of an issue within a plan: severity, code and host. */
export const issueKey = (issue: PlanIssue): string => `${issue.severity}/${issue.code}/${issue.host ?? ''}`;

/** Returns the plan's confirmations that are not given yet. */
export function unconfirmed(run: RunState): readonly PlanIssue[] {
  const issues = run.view?.plan.issues ?? [];
  return issues.filter((issue) => issue.severity === 'confirm' && !run.confirmed.includes(issueKey(issue)));
}

/** Returns whether the plan matches the current text, has changes, is not blocked and was not applied yet. */
export function canApply(run: RunState, text: string): boolean {
  return (
    run.phase === 'idle' &&
    isCurrent(run, text) &&
    run.summary === null &&
    run.view?.applicable === true &&
    run.view.changes > 0
  );
}

/** Returns whether checks and plan match the current text. */
export const isCurrent = (run: RunState, text: string): boolean => run.text === text;
