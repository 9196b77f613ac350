import { Checkbox } from '@mantine/core';
import { msg } from '../../../shared/text/index.js';
import { useUpgrade } from '../../commands/upgrade.js';
import { useSay } from '../../i18n/index.js';
import { snapshotChoice, useRun } from '../../stores/run.js';
import styles from './plan.module.css';

/** Lets the user drop the snapshot that a plan begins with, or add it again. Either choice makes a new plan. */
export function SnapshotChoice() {
  const say = useSay();
  const run = useRun();
  // An upgrade ends when its plan is replaced.
  const upgrading = useUpgrade(({ upgrade }) => upgrade?.running === true);
  const saves = snapshotChoice(run);
  if (saves === null || upgrading) return null;
  return (
    <div className={styles.snapshotChoice}>
      <Checkbox
        size="xs"
        label={say(msg`Save a snapshot on this computer first`)}
        checked={saves}
        // Not disabled while planning, which would take the keyboard focus away.
        aria-disabled={run.phase !== 'idle'}
        onChange={(event) => void run.chooseSnapshot(event.currentTarget.checked)}
        data-testid="snapshot-first"
      />
      {!saves && <p role="status">{say(msg`No snapshot is saved before these changes.`)}</p>}
    </div>
  );
}
