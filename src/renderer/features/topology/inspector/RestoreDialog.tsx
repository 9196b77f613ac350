import { Button, Modal, TextInput } from '@mantine/core';
import { useEffect, useState } from 'react';
import {
  type PlannedRestore,
  type Restored,
  restoredText,
  restoreText,
} from '../../../../shared/snapshots/index.js';
import { msg } from '../../../../shared/text/index.js';
import { useLanguage, useSay } from '../../../i18n/index.js';
import { call } from '../../../lib/ipc.js';
import { useTask } from '../../../lib/tasks.js';
import { useDocument } from '../../../stores/document.js';
import { ErrorNote, TaskProgress } from '../../../ui/parts.js';
import styles from './inspector.module.css';

interface RestoreDialogProps {
  /** Name of the snapshot in the list. */
  readonly name: string;
  onClose(): void;
}

/** Shows what a restore replaces, requires the cluster's name, and reports what Consul has afterwards. */
export function RestoreDialog({ name, onClose }: RestoreDialogProps) {
  const say = useSay();
  const [{ text, model }] = useState(useDocument.getState);
  const cluster = model.topology;
  const { running, note, error, run, cancel } = useTask('restore');
  const [planned, setPlanned] = useState<PlannedRestore | null>(null);
  const [restored, setRestored] = useState<Restored | null>(null);
  const [typed, setTyped] = useState('');
  useEffect(() => {
    void run((task) => call('snapshots:plan-restore', { task, text, name })).then(setPlanned);
  }, [run, text, name]);
  if (cluster === undefined) return null;
  const ready = planned !== null && !running && typed === cluster.name;
  const restore = async (breakLock: boolean): Promise<void> => {
    if (!ready) return;
    const { archive } = planned;
    setRestored(await run((task) => call('snapshots:restore', { task, archive, cluster: typed, breakLock })));
  };
  const language = useLanguage();
  const offer = planned === null ? null : restoreText(cluster, planned, Date.now(), language);
  return (
    <Modal
      opened
      onClose={running ? cancel : onClose}
      closeOnClickOutside={false}
      title={<strong>{say(msg`Restore a snapshot into ${cluster.name}`)}</strong>}
      size="lg"
    >
      {restored !== null && planned !== null ? (
        <div role="status" data-testid="restored">
          {restoredText(planned, restored).map((line) => (
            <p key={say(line)} className={styles.restoreText}>
              {say(line)}
            </p>
          ))}
          <div className="dialog-buttons">
            <Button autoFocus onClick={onClose}>
              {say(msg`Close`)}
            </Button>
          </div>
        </div>
      ) : (
        <form
          onSubmit={(event) => {
            event.preventDefault();
            void restore(false);
          }}
        >
          {offer?.lines.map((line) => (
            <p key={line.template} className={styles.restoreText}>
              {say(line)}
            </p>
          ))}
          {offer?.notes.map((line) => (
            <p key={line.template} className={styles.restoreNote}>
              {say(line)}
            </p>
          ))}
          {running && (
            <div role="status">
              <TaskProgress note={note} title={say(msg`Verifying the snapshot`)} />
            </div>
          )}
          {error !== null && (
            <ErrorNote error={error}>
              {error.code === 'lock-held' && (
                <Button size="compact-xs" color="red" disabled={!ready} onClick={() => void restore(true)}>
                  {say(msg`Remove the lock and restore`)}
                </Button>
              )}
            </ErrorNote>
          )}
          <TextInput
            data-autofocus
            mt="sm"
            label={say(msg`Type “${cluster.name}” to continue`)}
            description={say(
              msg`Writes fail for a moment. Once Consul receives the snapshot, the restore cannot be cancelled.`,
            )}
            value={typed}
            disabled={running && planned !== null}
            onChange={(event) => setTyped(event.currentTarget.value)}
          />
          <div className="dialog-buttons">
            <Button variant="default" onClick={running ? cancel : onClose}>
              {say(msg`Cancel`)}
            </Button>
            <Button type="submit" color="red" disabled={!ready} data-testid="restore-snapshot">
              {say(msg`Restore`)}
            </Button>
          </div>
        </form>
      )}
    </Modal>
  );
}
