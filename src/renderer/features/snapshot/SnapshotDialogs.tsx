/** Snapshot dialogs: the contents of one snapshot, and its restore drill. */

import { Button, Table } from '@mantine/core';
import { useEffect, useState } from 'react';
import { drillVerdict, type SnapshotContent } from '../../../shared/snapshots/index.js';
import { keyCountOf, keyCountText } from '../../../shared/snapshots/label.js';
import { msg, sizeText } from '../../../shared/text/index.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { type Task, useTask } from '../../lib/tasks.js';
import { validText } from '../../stores/document.js';
import { ActionButton } from '../../ui/buttons.js';
import { Dialog } from '../../ui/dialogs.js';
import { ErrorNote, TaskProgress } from '../../ui/parts.js';
import { TwinDialog, TwinReport } from '../../ui/Twin.js';
import styles from './snapshots.module.css';

/** A snapshot in the cluster's list, or a file that the user chose. */
export interface SnapshotRef {
  readonly name: string;
  readonly file?: string;
}

interface DialogProps {
  readonly snapshot: SnapshotRef;
  onClose(): void;
}

/** Shows the progress or the failure of a task. */
export function Outcome({
  task: { running, note, error },
  title,
}: {
  readonly task: Task;
  readonly title: string;
}) {
  if (error !== null) return <ErrorNote error={error} />;
  return <div role="status">{running && <TaskProgress note={note} title={title} />}</div>;
}

/** Verifies a snapshot, shows what it contains, and deletes it after a second click. */
export function SnapshotDialog({ snapshot: { name, file }, onClose }: DialogProps) {
  const say = useSay();
  const [text] = useState(() => validText());
  const work = useTask('snapshot');
  const { run, running, cancel } = work;
  const [content, setContent] = useState<SnapshotContent | null>(null);
  const language = useLanguage();
  const keys = content === null ? undefined : keyCountOf(content);
  const [deleting, setDeleting] = useState(false);
  useEffect(() => {
    void run((task) => call('snapshots:verify', { task, text, name, file })).then(setContent);
  }, [run, text, name, file]);
  const close = (): void => {
    cancel();
    onClose();
  };
  return (
    <Dialog onClose={close} title={name}>
      <Outcome task={work} title={say(deleting ? msg`Deleting the snapshot` : msg`Verifying the snapshot`)} />
      {content !== null && (
        <>
          <p className={styles.text}>
            {say(msg`The checksums match. Index ${content.index}, ${sizeText(content.stateSize)} of state.`)}
          </p>
          {keys !== undefined && (
            <p className={styles.text}>{say(msg`It contains ${keyCountText(keys, language)}.`)}</p>
          )}
          <Table
            fz="xs"
            verticalSpacing={3}
            data={{
              head: [say(msg`Type`), say(msg`Records`)],
              body: Object.entries(content.records ?? {}).sort(([, a], [, b]) => b - a),
            }}
          />
        </>
      )}
      <div className="dialog-buttons">
        {file === undefined && (
          <Button
            className="first-button"
            color="red"
            variant={deleting ? 'filled' : 'default'}
            disabled={running}
            onClick={({ detail }) => {
              // The second click of a double click confirms nothing.
              if (deleting && detail < 2)
                void run((task) => call('snapshots:delete', { task, text, name }).then(onClose));
              setDeleting(true);
            }}
          >
            {say(deleting ? msg`Delete permanently` : msg`Delete…`)}
          </Button>
        )}
        <ActionButton label={msg`Close`} data-autofocus onClick={close} />
      </div>
    </Dialog>
  );
}

/** Restores a snapshot on practice hosts, and shows what was restored. */
export const DrillDialog = ({ snapshot, onClose }: DialogProps) => (
  <TwinDialog
    kind="drill"
    onClose={onClose}
    work={async (request) => {
      const report = await call('snapshots:drill', {
        ...request,
        ...snapshot,
        text: validText(),
      });
      const lines = [
        msg`Restored with Consul ${report.consul} on practice hosts (servers: ${report.servers}).`,
        ...report.returned.map(
          ({ what, restored, archived }) => msg`${what}: ${msg`${restored} of ${archived}`}`,
        ),
      ];
      return (
        <TwinReport
          good={report.good}
          verdict={drillVerdict(report)}
          lines={lines}
          limits={report.notDrilled.map((what) => msg`not covered by the drill: ${what}`)}
        />
      );
    }}
  />
);
