import { Button, Menu } from '@mantine/core';
import { ChevronDown, DatabaseBackup } from 'lucide-react';
import { useState } from 'react';
import { savesDaily } from '../../../shared/desired/index.js';
import { clusterPresence } from '../../../shared/live/index.js';
import { unlistedText } from '../../../shared/snapshots/index.js';
import { msg, nameList } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/index.js';
import { notifyError } from '../../commands/notify.js';
import { backUp, restoreBackup } from '../../commands/pages.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useSnapshots } from '../../lib/snapshots.js';
import { useIdentity, useOffers, useUnavailable } from '../../stores/connection.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { usePageDialog } from '../../stores/pages.js';
import { closeDialog, type FeatureDialogs } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { InvalidDocument } from '../../ui/InvalidDocument.js';
import { NoLeader, useLeaderless } from '../../ui/NoLeader.js';
import { PageBar } from '../../ui/PageBar.js';
import page from '../../ui/page.module.css';
import { Connect, EmptyState, ErrorNote } from '../../ui/parts.js';
import { BucketDialog } from './BucketDialog.js';
import { ChooseDialog } from './ChooseDialog.js';
import { useDatacenterNames } from './datacenters.js';
import { RestoreDialog } from './RestoreDialog.js';
import { SaveDialog } from './SaveDialog.js';
import { ScheduleDialog } from './ScheduleDialog.js';
import { DrillDialog, SnapshotDialog, type SnapshotRef } from './SnapshotDialogs.js';
import { type SnapshotAction, SnapshotTable } from './SnapshotTable.js';
import { Summary } from './Summary.js';
import { SNAPSHOT_SCOPE } from './scope.js';
import styles from './snapshots.module.css';

/** Lists the cluster's snapshots, and saves, schedules, tests and restores them. */
export function BackupsView() {
  const topology = useDocument(validTopology);
  const requested = usePageDialog('backups') ?? undefined;
  if (topology === undefined)
    return (
      <InvalidDocument
        icon={<DatabaseBackup size={26} />}
        text={msg`Fix them to back up or restore the cluster.`}
      />
    );
  return <Backups key={topology.id} topology={topology} requested={requested} />;
}

interface BackupsProps {
  readonly topology: Topology;
  /** The dialog that a command has opened. */
  readonly requested: FeatureDialogs['backups'] | undefined;
}

function Backups({ topology, requested }: BackupsProps) {
  const say = useSay();
  const { snapshots, own: ofCluster, unread, gap, complete, connected, error, again } = useSnapshots();
  const deployed = useLive((state) => clusterPresence(state) !== 'absent');
  const watching = useLive((state) => state.watching);
  const identity = useIdentity();
  const allowed = useUnavailable('snapshots') === undefined && deployed && identity?.match !== 'other';
  const hasHosts = useOffers('hosts');
  const datacenters = useDatacenterNames(topology);
  const leaderless = useLeaderless();
  const [own, setOwn] = useState<{ readonly action: SnapshotAction; readonly snapshot?: SnapshotRef } | null>(
    null,
  );
  const open = requested?.which ?? own?.action;
  const snapshot = (requested ?? own)?.snapshot;
  const act = (action: SnapshotAction, name: string): void => setOwn({ action, snapshot: { name } });
  const withFile = (action: SnapshotAction) => (): void =>
    void call('snapshots:choose-file').then(
      (file) => file && setOwn({ action, snapshot: file }),
      notifyError,
    );
  const close = (): void => {
    if (requested !== undefined) closeDialog();
    setOwn(null);
    void again();
  };
  const [latest] = snapshots;
  const awaitsHosts = !connected && savesDaily(topology);
  const hasUnread = gap !== undefined || unread.length > 0;
  return (
    <div className="view">
      <PageBar
        title={msg`Snapshots`}
        actions={
          <>
            <Menu position="bottom-end">
              <Menu.Target>
                <ActionButton
                  label={msg`More`}
                  rightSection={<ChevronDown size={14} />}
                  data-testid="backups-more"
                />
              </Menu.Target>
              <Menu.Dropdown>
                <Menu.Item
                  onClick={() =>
                    latest === undefined ? setOwn({ action: 'upload' }) : act('upload', latest.name)
                  }
                  data-testid="bucket"
                >
                  {say(msg`S3 storage…`)}
                </Menu.Item>
                <Menu.Item onClick={withFile('upload')}>{say(msg`Upload a file to S3…`)}</Menu.Item>
                <Menu.Item onClick={withFile('inspect')}>{say(msg`Verify a file…`)}</Menu.Item>
                <Menu.Item onClick={withFile('drill')}>{say(msg`Drill with a file…`)}</Menu.Item>
              </Menu.Dropdown>
            </Menu>
            <ActionButton
              label={msg`Restore…`}
              disabled={!allowed}
              onClick={restoreBackup}
              data-testid="open-restore"
            />
            <Button disabled={!allowed} onClick={backUp} data-testid="open-back-up">
              {say(msg`Back up…`)}
            </Button>
          </>
        }
      />
      {leaderless.length > 0 && (
        <NoLeader
          text={msg`There is no leader in ${nameList(leaderless)}. You can still save the data of a running server.`}
        >
          <ActionButton label={msg`Save a stale snapshot…`} size="compact-sm" onClick={backUp} />
        </NoLeader>
      )}
      <div className={`${page.scroll} ${styles.content}`}>
        <p data-testid="snapshot-scope">{say(SNAPSHOT_SCOPE)}</p>
        <Summary
          topology={topology}
          snapshots={ofCluster}
          complete={complete && gap === undefined}
          hostsListed={complete && gap === undefined && connected && unread.length === 0}
          hasUnread={hasUnread}
          onDrill={(name) => act('drill', name)}
        />
        {error !== null && (
          <ErrorNote error={error}>
            <ActionButton label={msg`Try again`} size="compact-xs" onClick={() => void again()} />
          </ErrorNote>
        )}
        {gap !== undefined && <p className="warn">{say(unlistedText(gap))}</p>}
        {unread.length > 0 && (
          <p className="warn">{say(msg`Could not list snapshots on: ${unread.join(', ')}.`)}</p>
        )}
        {latest !== undefined && (
          <SnapshotTable
            snapshots={snapshots}
            showDatacenter={datacenters.length > 1}
            canRestore={allowed}
            onAction={act}
          />
        )}
        {hasHosts && !watching && deployed && (
          <p className={styles.connect}>
            {say(msg`Connect to also list the snapshots on the hosts.`)}
            <Connect size="compact-sm" variant="default" />
          </p>
        )}
        {latest === undefined && complete && gap === undefined && (
          <EmptyState
            icon={<DatabaseBackup size={26} />}
            title={say(
              connected && unread.length === 0 ? msg`No snapshots yet` : msg`No snapshots on this computer`,
            )}
            text={say(
              deployed
                ? msg`Back up to save the cluster’s keys, services and tokens on this computer.`
                : msg`Deploy the cluster first. You can then back it up, or restore a snapshot from a file.`,
            )}
          />
        )}
      </div>
      <ChooseDialog snapshots={snapshots} complete={complete} onAction={act} />
      {open === 'save' && <SaveDialog topology={topology} leaderless={leaderless} onClose={close} />}
      {open === 'schedule' && <ScheduleDialog topology={topology} onClose={closeDialog} />}
      {open === 'restore' && (
        <RestoreDialog
          key={identity?.accepted}
          cluster={topology}
          own={ofCluster}
          snapshots={snapshots}
          complete={complete}
          hasUnread={hasUnread || awaitsHosts}
          snapshot={snapshot}
          onClose={close}
        />
      )}
      {open === 'upload' && <BucketDialog snapshot={snapshot} onClose={close} />}
      {open === 'inspect' && snapshot && <SnapshotDialog snapshot={snapshot} onClose={close} />}
      {open === 'drill' && snapshot && <DrillDialog snapshot={snapshot} onClose={close} />}
      {open === 'download' && snapshot && (
        <SaveDialog topology={topology} leaderless={[]} download={snapshot.name} onClose={close} />
      )}
    </div>
  );
}
