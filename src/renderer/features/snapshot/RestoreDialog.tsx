import { Button, Checkbox, Group, Loader, Select, TextInput } from '@mantine/core';
import { useEffect, useRef, useState } from 'react';
import { advisedRestore } from '../../../shared/live/restore-advice.js';
import {
  keepingDeletedTokens,
  restoredText,
  restoreText,
  type StoredSnapshot,
} from '../../../shared/snapshots/index.js';
import { snapshotLabel, snapshotToOffer } from '../../../shared/snapshots/label.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/index.js';
import { notify, notifyError, notifyWarning } from '../../commands/notify.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { useTask } from '../../lib/tasks.js';
import { validText } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { ActionButton } from '../../ui/buttons.js';
import { DialogButtons, Form, FormDialog } from '../../ui/dialogs.js';
import { ErrorNote, TaskProgress } from '../../ui/parts.js';
import { useDatacenterNames } from './datacenters.js';
import { type Outcome, RestoreResult } from './RestoreResult.js';
import type { SnapshotRef } from './SnapshotDialogs.js';
import styles from './snapshots.module.css';

interface RestoreDialogProps {
  readonly cluster: Topology;
  /** Newest first. */
  readonly snapshots: readonly StoredSnapshot[];
  /** Those of the cluster that the window shows. */
  readonly own: readonly StoredSnapshot[];
  /** Whether the listing has ended. */
  readonly complete: boolean;
  /** Whether a folder is unread, so that the first entry need not be the latest. */
  readonly hasUnread: boolean;
  /** Default: the one that is advised after a loss of data, or else see {@link snapshotToOffer}. */
  readonly snapshot: SnapshotRef | undefined;
  onClose(): void;
}

/** Shows what a restore replaces, requires the cluster's name, and reports what Consul has afterwards. */
export function RestoreDialog({
  cluster,
  snapshots,
  own,
  complete,
  hasUnread,
  snapshot,
  onClose,
}: RestoreDialogProps) {
  const say = useSay();
  const language = useLanguage();
  const [text] = useState(() => validText());
  const [chosen, setChosen] = useState(snapshot);
  const advised = advisedRestore(useLive(({ liveState }) => liveState?.problems) ?? []);
  const offered =
    advised === undefined ? snapshotToOffer(own) : own.find(({ name }) => name === advised.name);
  // Chosen once: a list that changes later must not replace the snapshot that the user is confirming.
  const isListedWhole = complete && !hasUnread;
  if (chosen === undefined && isListedWhole && offered !== undefined) setChosen({ name: offered.name });
  const [datacenter, setDatacenter] = useState<string>();
  const [keepDeletedTokens, setKeepDeletedTokens] = useState(false);
  const [typed, setTyped] = useState('');
  const [outcome, setOutcome] = useState<Outcome | null>(null);
  const { running, note, error, run, cancel } = useTask('restore');
  const plan = useRead(
    ['restore-plan', chosen, datacenter],
    (task) => call('snapshots:plan-restore', { task, text, name: '', ...chosen, datacenter }),
    { enabled: chosen !== undefined },
  );
  const mounted = useRef(false);
  useEffect(() => {
    mounted.current = true;
    return () => {
      mounted.current = false;
    };
  }, []);
  const planned = plan.data && keepDeletedTokens ? keepingDeletedTokens(plan.data) : plan.data;
  const ready = planned !== undefined && !running && typed === cluster.name;
  const restore = async (breakLock: boolean): Promise<void> => {
    if (!ready) return;
    const { archive } = planned;
    // A menu command can replace the dialog while the restore continues.
    const done = await run((task) =>
      call('snapshots:restore', { task, archive, cluster: typed, breakLock, keepDeletedTokens }).catch(
        (failure: unknown) => {
          if (!mounted.current) notifyError(failure);
          throw failure;
        },
      ),
    );
    if (done === null) return;
    const { pending = [], ...settled } = done;
    if (mounted.current) setOutcome({ lines: restoredText(planned, settled), pending });
    else
      (pending.length > 0 ? notifyWarning : notify)(
        restoredText(planned, done)
          .map((line) => say(line))
          .join('\n'),
      );
  };
  const choose = (next: SnapshotRef | null): void => {
    if (next === null) return;
    setChosen(next);
    setDatacenter(undefined);
    setKeepDeletedTokens(false);
  };
  const offer = planned === undefined ? null : restoreText(cluster, planned, Date.now(), language);
  const datacenters = useDatacenterNames(cluster);
  const several = datacenters.length > 1;
  const options = snapshots.map((one) => ({
    value: one.name,
    label: [...(several ? [one.datacenter] : []), snapshotLabel(one, language)].join(' · '),
  }));
  const listed = chosen?.file === undefined ? snapshots.find(({ name }) => name === chosen?.name) : undefined;
  const newer = own.find((one) => one.datacenter === listed?.datacenter && one.takenAt > listed.takenAt);
  const noneOwn = snapshots.length === 0 ? msg`No snapshots yet.` : msg`No snapshot of this cluster`;
  const unchosen = own.length === 0 ? noneOwn : msg`Choose a snapshot`;
  const close = running ? cancel : onClose;
  return (
    <FormDialog onClose={close} title={msg`Restore a snapshot into ${cluster.name}`} size={700}>
      {outcome !== null ? (
        <RestoreResult {...outcome} onClose={onClose} />
      ) : running && note?.waiting ? (
        <>
          <p className={styles.text}>
            {say(msg`The snapshot is restored. If you stop waiting, Raftyard lists what is still pending.`)}
          </p>
          <div role="status">
            <TaskProgress note={note} title="" />
          </div>
          <div className="dialog-buttons">
            <ActionButton label={msg`Stop waiting`} autoFocus onClick={cancel} data-testid="stop-waiting" />
          </div>
        </>
      ) : (
        <Form onSubmit={() => void restore(false)}>
          <Group gap={8} align="end" mb="sm" wrap="nowrap">
            <Select
              flex={1}
              label={say(msg`Snapshot`)}
              placeholder={say(complete ? unchosen : msg`Listing snapshots…`)}
              disabled={running}
              data={
                chosen?.file === undefined
                  ? options
                  : [{ value: chosen.file, label: chosen.name }, ...options]
              }
              value={chosen?.file ?? chosen?.name ?? null}
              onChange={(name) => choose(name === null || name === chosen?.file ? null : { name })}
            />
            {several && (planned === undefined ? chosen?.file !== undefined : planned.record === null) && (
              <Select
                w={130}
                label={say(msg`Datacenter`)}
                disabled={running}
                data={datacenters}
                value={planned?.datacenter ?? datacenter ?? null}
                onChange={(name) => setDatacenter(name ?? undefined)}
              />
            )}
            <ActionButton
              label={msg`From a file…`}
              disabled={running}
              onClick={() => void call('snapshots:choose-file').then(choose, notifyError)}
              data-testid="restore-from-file"
            />
          </Group>
          {newer !== undefined && listed?.name !== advised?.name && (
            <p className={`${styles.text} muted`}>
              {say(msg`There is a newer snapshot: ${snapshotLabel(newer, language)}`)}
            </p>
          )}
          {offer?.lines.map((line) => (
            <p key={line.template} className={styles.text}>
              {say(line)}
            </p>
          ))}
          {offer?.notes.map((line) => (
            <p key={line.template} className={`${styles.text} warn`}>
              {say(line)}
            </p>
          ))}
          {offer?.credentials.map(({ note, items }) => (
            <div key={note.template} data-testid="old-credentials">
              <p className={`${styles.text} warn`}>{say(note)}</p>
              {items.length > 0 && (
                <ul className={styles.tokens}>
                  {[...new Set(items.map((item) => say(item)))].map((item) => (
                    <li key={item}>{item}</li>
                  ))}
                </ul>
              )}
            </div>
          ))}
          {plan.data?.oldCredentials.deletedTokens !== undefined && (
            <Checkbox
              mt="sm"
              label={say(msg`Bring back the deleted tokens`)}
              checked={keepDeletedTokens}
              disabled={running}
              onChange={(event) => setKeepDeletedTokens(event.currentTarget.checked)}
            />
          )}
          <div role="status">
            {plan.loading && (
              <Group gap={8}>
                <Loader size="xs" /> {say(msg`Verifying the snapshot`)}
              </Group>
            )}
            {running && <TaskProgress note={note} title={say(msg`Verifying the snapshot`)} />}
          </div>
          {plan.error !== null && !plan.loading && (
            <ErrorNote error={plan.error}>
              <ActionButton label={msg`Try again`} size="compact-xs" onClick={() => void plan.again()} />
            </ErrorNote>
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
            disabled={running}
            onChange={(event) => setTyped(event.currentTarget.value)}
            data-testid="restore-name"
          />
          <DialogButtons onCancel={close}>
            <Button type="submit" color="red" disabled={!ready} data-testid="restore-snapshot">
              {say(msg`Restore`)}
            </Button>
          </DialogButtons>
        </Form>
      )}
    </FormDialog>
  );
}
