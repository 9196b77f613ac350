/** Requests checks, plans and runs, one at a time. The plan itself stays in the main process. */

import { create } from 'zustand';
import { RaftyardError, toEnvelope } from '../../shared/errors.js';
import type { OpenedPlan, PlanOptionsInput, PlanView } from '../../shared/ipc/index.js';
import type { ClusterWay, UpgradeTask } from '../../shared/plan/index.js';
import type { Step } from '../../shared/plan/types.js';
import type { ApplySummary } from '../../shared/run/types.js';
import { msg } from '../../shared/text/index.js';
import { call, newTask } from '../lib/ipc.js';
import { isDirty, useDocument } from './document.js';
import { catchUpWithFile, checkFile, saveDocument } from './file.js';
import { replaceDocument } from './replace-document.js';
import { followProgress } from './run-progress.js';
import {
  canApply,
  type DestroyOptions,
  isDestructive,
  type RunPhase,
  type RunState,
  unconfirmed,
} from './run-state.js';
import type { StepRun } from './step-run.js';
import { useUi } from './ui.js';

export * from './run-state.js';

interface RunActions {
  check(): Promise<void>;
  /**
   * @param options absent: an ordinary apply, with the choices made for the last one
   * @param saved the result must be this plan
   */
  plan(options?: PlanOptionsInput, saved?: Pick<OpenedPlan, 'id' | 'path'>): Promise<void>;
  planDestroy(options: DestroyOptions): Promise<void>;
  /** Plans the same operation as last time. */
  planAgain(): Promise<void>;
  /** Plans the same operation again, with or without the snapshot that it begins with. */
  chooseSnapshot(snapshot: boolean): Promise<void>;
  /** Forgets the plan, with its options and confirmations. The host checks stay. */
  discard(): void;
  /** Returns the upgrade path to a Consul version and its tasks; null if there is none or the task was cancelled. */
  findUpgrade(
    version: string,
  ): Promise<{ readonly way: ClusterWay; readonly tasks: readonly UpgradeTask[] } | null>;
  apply(breakLock?: boolean): Promise<ApplySummary | null>;
  /**
   * Plans what has not succeeded again, and applies it. The plan is only shown if it is destructive or needs a new confirmation, if the
   * document was edited, or if the user has left its page.
   * @param continuePast regressions that no longer stop this operation
   */
  retry(continuePast?: readonly string[]): Promise<void>;
  confirm(keys: string | readonly string[], on: boolean): void;
  cancel(): Promise<void>;
  reset(): void;
}

const notRun = {
  savedIn: null,
  superseded: false,
  fileChanged: false,
  confirmed: [],
  continuePast: [],
  steps: {},
  stepsOf: null,
  summary: null,
} as const;
const noPlan = { ...notRun, view: null, options: {}, destroy: null } as const;

const idle: RunState = {
  ...noPlan,
  phase: 'idle',
  task: null,
  cancelling: false,
  text: null,
  checks: null,
  facts: null,
  startedAt: null,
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
    const { key, path } = useDocument.getState();
    set({ phase, task, cancelling: false, error: null });
    try {
      if (phase !== 'applying' && path !== null) {
        const agreed = await catchUpWithFile();
        if (!agreed || get().cancelling || useDocument.getState().key !== key) return null;
      }
      return await work(task, useDocument.getState().text);
    } catch (error) {
      const envelope = toEnvelope(error);
      set({ error: envelope });
      // The previous plan is not the one that was asked for, and may have been applied already.
      if (phase === 'planning') set({ view: null });
      else if (envelope.code === 'plan-outdated') set({ superseded: true });
      return null;
    } finally {
      set({ phase: 'idle', task: null, cancelling: false });
    }
  };
  /** The adoption that waits for Docker to be installed. */
  let afterDocker: PlanOptionsInput | undefined;
  let saving = false;
  /** Saves the document before a plan runs, so that no cluster depends on an unsaved one. Returns whether the plan can still run. */
  const saveFor = async (view: PlanView): Promise<boolean> => {
    if (saving || get().phase !== 'idle') return false;
    const { key, text } = useDocument.getState();
    const unchanged = (): boolean => {
      const now = useDocument.getState();
      return now.key === key && now.text === text && get().view === view && !get().fileChanged;
    };
    saving = true;
    set({ error: null });
    try {
      await checkFile();
      if (!unchanged()) return false;
      if (!isDirty(useDocument.getState())) return true;
      // A new file can turn out to be a copy, and the answer can change the cluster's ID.
      return (await saveDocument()) && unchanged() && useUi.getState().dialog?.kind !== 'copy';
    } catch (error) {
      set({ error: toEnvelope(error) });
      return false;
    } finally {
      saving = false;
    }
  };
  /** The plan that stays on screen during the next planning. One that has run would look pending again. */
  const unapplied = (): PlanView | null => (get().summary === null ? get().view : null);
  return {
    ...idle,
    check: async () => {
      await during('checking', async (task, text) => {
        if (get().fileChanged) set({ view: null, summary: null, fileChanged: false });
        const { checks, facts } = await call('cluster:preflight', { task, text });
        // A plan for an earlier text would look current, and “up to date” could contradict the new checks.
        const gone = text === get().text && get().view?.changes !== 0 ? {} : { view: null, summary: null };
        set({ checks, facts, text, ...gone });
      });
    },
    plan: async (options, saved) => {
      const chosen = options ?? applyOptions();
      // The typed confirmation is valid for one plan only.
      const { withoutLeader: _typed, ...kept } = chosen;
      await during('planning', async (task, text) => {
        const last = get().options;
        if (last.installDocker !== true) afterDocker = last.adoption && last;
        set({ ...notRun, view: unapplied(), options: kept, destroy: null });
        const view = await call('cluster:plan', {
          task,
          text,
          options: chosen,
          ...(saved && { saved: saved.id }),
        });
        set({ view, checks: view.checks, text, rehearsal: view.rehearsal, savedIn: saved?.path ?? null });
      });
    },
    planDestroy: async (destroy) => {
      await during('planning', async (task, text) => {
        set({ ...notRun, view: unapplied(), destroy });
        const view = await call('cluster:plan-destroy', { task, text, ...destroy });
        set({ view, checks: view.checks, text });
      });
    },
    planAgain: async () => {
      const { destroy, options, text, plan, planDestroy } = get();
      // After an edit, the document's image counts instead of the one that a stopped upgrade had chosen.
      const { image: _image, upgrade, ...others } = options;
      const isEdited = upgrade === true && text !== useDocument.getState().text;
      await (destroy === null ? plan(isEdited ? others : options) : planDestroy(destroy));
    },
    chooseSnapshot: async (snapshot) => {
      const { destroy, options, plan, planDestroy } = get();
      await (destroy === null ? plan({ ...options, snapshot }) : planDestroy({ ...destroy, snapshot }));
    },
    discard: () => {
      if (get().phase === 'idle') set({ ...noPlan, error: null });
    },
    findUpgrade: (version) =>
      during('planning', async (task, text) => {
        set({ ...noPlan, checks: null, text });
        return await call('cluster:upgrade', { task, text, version });
      }),
    apply: async (breakLock) => {
      const { view } = get();
      if (view === null || !(await saveFor(view))) return null;
      const ended = await during('applying', async (task, text) => {
        const { key } = useDocument.getState();
        const waiting = (step: Step): [string, StepRun] => [step.id, { state: 'waiting', output: '' }];
        set({
          summary: null,
          startedAt: performance.now(),
          stepsOf: task,
          steps: Object.fromEntries(view.plan.steps.map(waiting)),
        });
        await get().beforeApply?.();
        // The main process does not know the task yet.
        if (get().cancelling) throw new RaftyardError('cancelled', msg`nothing was changed`);
        const summary = await call('cluster:apply', {
          task,
          plan: view.plan.id,
          ...(breakLock === undefined ? {} : { breakLock }),
          ...(get().continuePast.length > 0 && { continuePast: [...get().continuePast] }),
        });
        if (summary.result === 'done' && view.document !== undefined && useDocument.getState().key === key) {
          set({ text: view.document });
          // The run has succeeded even if the file cannot be written.
          await replaceDocument(text, view.document).catch((error: unknown) =>
            set({ error: toEnvelope(error) }),
          );
        }
        set({ summary });
        return summary;
      });
      // Only now can the hosts be inspected in full. The new plan is shown, not run.
      if (view.operation === 'docker-install' && ended?.result === 'done') await get().plan(afterDocker);
      return ended;
    },
    retry: async (more = []) => {
      const { text, confirmed, continuePast, planAgain, apply } = get();
      await planAgain();
      const next = get().view;
      if (next === null || get().text !== text) return;
      set({ continuePast: [...continuePast, ...more] });
      if (isDestructive(next)) return;
      set({ confirmed });
      if (canRunHere()) await apply();
    },
    confirm: (keys, on) => {
      const given = new Set([keys].flat());
      const others = get().confirmed.filter((key) => !given.has(key));
      set({ confirmed: on ? [...others, ...given] : others });
    },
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

useDocument.subscribe(({ disk }, before) => {
  if (disk !== before.disk && disk !== null && disk.kind !== 'missing')
    useRun.setState({ fileChanged: true });
});

/** Returns the choices made for the last plan, without those that select another operation, drop the snapshot or limit the hosts. */
export function applyOptions(): PlanOptionsInput {
  const {
    adoption: _adoption,
    recover: _gone,
    abandon: _abandon,
    image: _later,
    rotate: _key,
    rotateCa: _ca,
    resetAcl: _tokens,
    replaceAll: _secrets,
    restart: _agents,
    minQuorum: _autopilot,
    ...rest
  } = useRun.getState().options;
  const {
    snapshot: _dropped,
    rotation: _token,
    upgrade: _upgrade,
    installDocker: _done,
    limit: _some,
    overwrite: _once,
    startEmpty: _empty,
    ...kept
  } = rest;
  return kept;
}

export const listenToRuns = (): void => followProgress(useRun);

/** Returns whether the plan can run now: it is on the screen, current, and has all its confirmations. */
export function canRunHere(): boolean {
  const run = useRun.getState();
  const { view, dialog } = useUi.getState();
  return (
    view === 'plan' &&
    dialog === null &&
    canApply(run, useDocument.getState().text) &&
    unconfirmed(run).length === 0
  );
}

/**
 * Discards a destructive plan when the user leaves its page, or when it arrives after they have left. Returns a function that unsubscribes.
 */
export function discardOutOfSight(): () => void {
  const check = (): void => {
    const { view, summary, phase } = useRun.getState();
    if (useUi.getState().view === 'plan' || phase !== 'idle') return;
    // The result of a run stays, and so does the error that prevented it.
    if (view !== null && summary === null && isDestructive(view)) useRun.setState(noPlan);
  };
  const subscriptions = [useUi.subscribe(check), useRun.subscribe(check)];
  return () => {
    for (const stop of subscriptions) stop();
  };
}
