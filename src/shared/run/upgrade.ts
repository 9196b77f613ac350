/** The upgrade workflow. The command line and the window both run it, and supply only an {@link UpgradeUi}. */
import { type ClusterWay, completedExcept, hostsLeftOut, type UpgradeTask } from '../plan/index.js';
import type { Plan, PlanIssue } from '../plan/types.js';
import { setField } from '../topology/index.js';
import type { ApplySummary } from './types.js';

/** One task of an upgrade, to be planned with the task's image and applied. */
export interface UpgradeChange extends UpgradeTask {
  /** Position of the task in the upgrade. */
  readonly index: number;
  /** Text of the document to plan from. */
  readonly text: string;
  /** The plan would include edits made during the upgrade, so it needs its own confirmation. */
  readonly edited: boolean;
  /** Returns whether the user accepted this issue together with the upgrade path. */
  isAccepted(issue: PlanIssue): boolean;
  /** Must be called after the plan is confirmed and before it is applied, also if it has no changes. */
  beforeApply(): Promise<void>;
}

export interface UpgradeUi {
  /** Returns the current text of the document. */
  readDocument(): Promise<string>;
  /** Edits and saves the document. Throws if it cannot be saved. */
  editDocument(edit: (text: string) => string): Promise<void>;
  /** Plans a change, shows it, asks for confirmation where needed, and applies it. */
  change(
    change: UpgradeChange,
  ): Promise<
    { readonly plan: Pick<Plan, 'issues'>; readonly summary: ApplySummary } | 'unchanged' | 'not-applied'
  >;
  /** Checks that every agent reports the version, and shows the result. */
  verify(version: string): Promise<void>;
}

/** The task at which an upgrade stopped, and how that task ended. */
export interface StoppedUpgrade {
  readonly task: UpgradeTask;
  readonly result: ApplySummary['result'];
}

/**
 * Runs the tasks of an upgrade in order and stops at the first one that fails. Clients that the path lists as unreachable are skipped.
 * Each image is written into the document before agents run it, so that any computer can continue an interrupted upgrade.
 * @returns null if all tasks succeeded
 * @throws errors of `ui`
 */
export async function runUpgrade(
  path: ClusterWay,
  tasks: readonly UpgradeTask[],
  ui: UpgradeUi,
): Promise<StoppedUpgrade | null> {
  const skipped = hostsLeftOut(path);
  let confirmed = await ui.readDocument();
  for (const [index, task] of tasks.entries()) {
    const text = await ui.readDocument();
    const changesAgents = task.kind === 'apply';
    const withImage = (document: string): string => setField(document, ['image'], task.image);
    const outcome = await ui.change({
      ...task,
      index,
      text,
      edited: changesAgents && withImage(text) !== withImage(confirmed),
      isAccepted: ({ code, host = '' }) => code === 'host-unreachable' && skipped.includes(host),
      beforeApply: async () => {
        if (changesAgents) await ui.editDocument(withImage);
      },
    });
    if (outcome === 'not-applied') return { task, result: 'cancelled' };
    if (outcome !== 'unchanged' && !completedExcept(skipped, outcome.plan, outcome.summary))
      return { task, result: outcome.summary.result };
    if (changesAgents) confirmed = text;
  }
  await ui.verify(path.to);
  return null;
}
