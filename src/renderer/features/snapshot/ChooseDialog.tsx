import type { StoredSnapshot } from '../../../shared/snapshots/index.js';
import { snapshotLabel } from '../../../shared/snapshots/label.js';
import { msg } from '../../../shared/text/index.js';
import { SNAPSHOT_TASKS } from '../../commands/snapshots.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { usePageDialog } from '../../stores/pages.js';
import { closeDialog } from '../../stores/ui.js';
import { Dialog } from '../../ui/dialogs.js';
import type { SnapshotAction } from './SnapshotTable.js';

interface ChooseDialogProps {
  readonly snapshots: readonly StoredSnapshot[];
  readonly complete: boolean;
  onAction(action: SnapshotAction, name: string): void;
}

/** Asks which snapshot a command is meant for. */
export function ChooseDialog({ snapshots, complete, onAction }: ChooseDialogProps) {
  const say = useSay();
  const language = useLanguage();
  const task = usePageDialog('choose-snapshot')?.task;
  if (task === undefined) return null;
  const offered = snapshots.filter(({ host }) => task !== 'download' || host !== undefined);
  const choose = (name: string): void => {
    closeDialog();
    onAction(task === 'delete' ? 'inspect' : task, name);
  };
  return (
    <Dialog size="lg" onClose={closeDialog} title={SNAPSHOT_TASKS[task]}>
      {offered.map((one) => (
        <button key={one.name} type="button" className="list-button" onClick={() => choose(one.name)}>
          {one.datacenter} · {snapshotLabel(one, language)}
        </button>
      ))}
      {(!complete || offered.length === 0) && (
        <p className="muted" role="status">
          {say(complete ? msg`No results.` : msg`Listing snapshots…`)}
        </p>
      )}
    </Dialog>
  );
}
