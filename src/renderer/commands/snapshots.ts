import { msg } from '../../shared/text/index.js';
import { useUi } from '../stores/ui.js';

/** Tasks that need a snapshot, with their titles. */
export const SNAPSHOT_TASKS = {
  inspect: msg`Verify a snapshot…`,
  delete: msg`Delete a snapshot…`,
  drill: msg`Test a snapshot in a drill…`,
  download: msg`Download a snapshot from a host…`,
  upload: msg`Upload a snapshot to S3…`,
};
export type SnapshotTask = keyof typeof SNAPSHOT_TASKS;

declare module '../stores/ui.js' {
  interface FeatureDialogs {
    readonly chooseSnapshot: { readonly kind: 'choose-snapshot'; readonly task: SnapshotTask };
  }
}

/** Asks for a snapshot, and then opens the task's dialog. */
export function chooseSnapshotFor(task: SnapshotTask): void {
  useUi.getState().show('backups');
  useUi.getState().openDialog({ kind: 'choose-snapshot', task });
}
