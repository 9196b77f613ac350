import { Button, Collapse } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { ChevronDown, ChevronRight, Save } from 'lucide-react';
import { useState } from 'react';
import { savesDaily } from '../../../../shared/desired/index.js';
import { isTooOld, type StoredSnapshot } from '../../../../shared/snapshots/index.js';
import { ago, dateTimeText, msg, plural, sizeText } from '../../../../shared/text/index.js';
import { notify, notifyError } from '../../../commands/notify.js';
import { useLanguage, useSay } from '../../../i18n/index.js';
import { call, newTask } from '../../../lib/ipc.js';
import { useNow } from '../../../lib/now.js';
import { queryClient, useRead } from '../../../lib/queries.js';
import { useDocument } from '../../../stores/document.js';
import { hasAgents, useLive } from '../../../stores/live.js';
import styles from './inspector.module.css';
import { RestoreDialog } from './RestoreDialog.js';
import { useSetting } from './Section.js';
import { BucketDialog, DrillDialog, SnapshotDialog } from './SnapshotDialogs.js';

const MINUTE_MS = 60_000;

/** Shows the age of the last snapshot, lists all, and saves a new one. Only for a cluster that runs, or that has snapshots. */
export function Snapshots() {
  const say = useSay();
  const language = useLanguage();
  const cluster = useDocument((state) => state.model.topology?.id);
  const daily = useDocument(({ model }) => model.topology !== undefined && savesDaily(model.topology));
  const runs = useLive(hasAgents);
  const { data, previous, again } = useRead(
    ['snapshots', cluster, runs],
    async () => {
      if (cluster === undefined) return { cluster, snapshots: [], unread: [] };
      const onHosts = runs ? { text: useDocument.getState().text } : {};
      const found = await call('snapshots:list', { cluster, ...onHosts }).catch((error: unknown) => {
        notifyError(error);
        throw error;
      });
      return { cluster, ...found };
    },
    // Asking the hosts takes a while if one is down; the snapshots on this computer stay listed meanwhile.
    { keepPrevious: true },
  );
  const found = data?.cluster === cluster ? data : undefined;
  const { snapshots: all = [], unread = [] } = found ?? {};
  const complete = found !== undefined && !previous;
  const { mutate: keep, isPending: busy } = useMutation(
    {
      mutationFn: async (save: (task: string, text: string) => Promise<StoredSnapshot>) => {
        const saved = await save(newTask('snapshot'), useDocument.getState().text);
        notify(say(msg`The snapshot was saved to ${saved.path}`));
        await again();
      },
      onError: notifyError,
    },
    queryClient,
  );
  const [open, setOpen] = useState(false);
  const [dialog, setDialog] = useState<
    { kind: 'restore' | 'inspect' | 'drill'; name: string } | { kind: 'bucket' } | null
  >(null);
  const now = useNow(true, MINUTE_MS, Date.now);
  const [latest] = all;
  const setting = useSetting(say(msg`Snapshots`));
  if (!runs && latest === undefined) return null;
  const close = (): void => {
    setDialog(null);
    void again();
  };
  const old = complete && (latest === undefined || (daily && isTooOld(latest.takenAt, now)));
  return (
    <div data-testid="snapshots" {...setting}>
      <div className={styles.label}>{say(msg`Snapshots`)}</div>
      <div className={styles.description} data-testid="snapshot-age">
        {latest !== undefined
          ? say(msg`Last saved ${ago(latest.takenAt, now, language)}.`)
          : complete && say(msg`No snapshots yet.`)}
        {old && (
          <span className={styles.warning}>
            {say(msg`Save a new snapshot. Without one, lost data cannot be restored.`)}
          </span>
        )}
        {unread.length > 0 && <span>{say(msg`Could not list snapshots on: ${unread.join(', ')}.`)}</span>}
      </div>
      <div className={styles.snapshotActions}>
        <Button
          variant="default"
          size="compact-xs"
          leftSection={<Save size={13} />}
          loading={busy}
          disabled={!runs}
          onClick={() => keep((task, text) => call('snapshots:save', { task, text }))}
          data-testid="save-snapshot"
        >
          {say(msg`Save now`)}
        </Button>
        <Button
          variant="default"
          size="compact-xs"
          onClick={() => setDialog({ kind: 'bucket' })}
          data-testid="bucket"
        >
          {say(msg`S3…`)}
        </Button>
        {latest !== undefined && (
          <Button
            variant="subtle"
            size="compact-xs"
            aria-expanded={open}
            leftSection={open ? <ChevronDown size={13} /> : <ChevronRight size={13} />}
            onClick={() => setOpen(!open)}
            data-testid="list-snapshots"
          >
            {say(plural(all.length, msg`1 snapshot`, msg`${all.length} snapshots`))}
          </Button>
        )}
      </div>
      <Collapse expanded={open}>
        <ul className={styles.snapshotList}>
          {all.map(({ name, path, host, takenAt, datacenter, index, size, consul }) => (
            <li key={name} title={path}>
              {dateTimeText(takenAt, language)}
              {' · '}
              {host ?? say(msg`this computer`)}
              <span className={styles.snapshotFacts}>
                {say(msg`${datacenter} · index ${index} · ${sizeText(size)}`)}
                {consul !== '' && ` · Consul ${consul}`}
              </span>
              <div className={styles.snapshotRow}>
                <Button
                  variant="subtle"
                  size="compact-xs"
                  disabled={busy || !runs}
                  onClick={() => setDialog({ kind: 'restore', name })}
                  data-testid="restore"
                >
                  {say(msg`Restore…`)}
                </Button>
                <Button
                  variant="subtle"
                  size="compact-xs"
                  onClick={() => setDialog({ kind: 'inspect', name })}
                  data-testid="inspect-snapshot"
                >
                  {say(msg`Details…`)}
                </Button>
                <Button variant="subtle" size="compact-xs" onClick={() => setDialog({ kind: 'drill', name })}>
                  {say(msg`Drill…`)}
                </Button>
                {host !== undefined && (
                  <Button
                    variant="subtle"
                    size="compact-xs"
                    disabled={busy}
                    onClick={() => keep((task, text) => call('snapshots:download', { task, text, name }))}
                  >
                    {say(msg`Download`)}
                  </Button>
                )}
              </div>
            </li>
          ))}
        </ul>
      </Collapse>
      {dialog?.kind === 'restore' && <RestoreDialog name={dialog.name} onClose={close} />}
      {dialog?.kind === 'inspect' && <SnapshotDialog name={dialog.name} onClose={close} />}
      {dialog?.kind === 'drill' && <DrillDialog name={dialog.name} onClose={close} />}
      {dialog?.kind === 'bucket' && <BucketDialog latest={latest?.name} onClose={close} />}
    </div>
  );
}
