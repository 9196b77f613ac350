/** The action that runs the displayed plan, shared by its button, the menu and the shortcut. */
import type { TFunction } from 'i18next';
import type { PlanView } from '../../shared/ipc/index.js';
import { canRunHere, useRun } from '../stores/run.js';

/** Returns the name of the action: `Apply 3 changes`, `Destroy shop`. */
export const actionLabel = ({ operation, changes, plan }: PlanView, t: TFunction<'plan'>): string =>
  t(`action.${operation}`, { count: changes, name: plan.clusterName });

/** Runs the plan if its page is shown and nothing else is missing; does nothing otherwise. */
export async function runDisplayedPlan(breakLock?: boolean): Promise<void> {
  if (canRunHere()) await useRun.getState().apply(breakLock);
}
