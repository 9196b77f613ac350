import { ActionIcon, Badge, Group, Menu } from '@mantine/core';
import { Ellipsis } from 'lucide-react';
import type { StoredSnapshot } from '../../../shared/snapshots/index.js';
import { OTHER_CLUSTER_MARK, reasonText, STALE_NOTE } from '../../../shared/snapshots/label.js';
import { exactTimeText, type Message, msg, numberText, sizeText } from '../../../shared/text/index.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { useOtherCluster } from '../../stores/connection.js';
import { ActionButton } from '../../ui/buttons.js';
import page from '../../ui/page.module.css';

export type SnapshotAction = 'restore' | 'inspect' | 'drill' | 'download' | 'upload';

interface SnapshotTableProps {
  readonly snapshots: readonly StoredSnapshot[];
  readonly showDatacenter: boolean;
  readonly canRestore: boolean;
  onAction(action: SnapshotAction, name: string): void;
}

const marksOf = ({ name, drill }: StoredSnapshot): Message[] => [
  ...(name.endsWith('.enc') ? [msg`encrypted{#snapshot}`] : []),
  ...(drill === undefined ? [] : [drill.good ? msg`drill passed` : msg`drill incomplete`]),
];

function WarningBadge({ label, note }: { readonly label: Message; readonly note: Message }) {
  const say = useSay();
  return (
    <Badge size="sm" bg="var(--ry-warn-soft)" c="var(--ry-text)" tt="none" fw={500} title={say(note)}>
      {say(label)}
    </Badge>
  );
}

/** Lists snapshots with their actions. */
export function SnapshotTable({ snapshots, showDatacenter, canRestore, onAction }: SnapshotTableProps) {
  const say = useSay();
  const language = useLanguage();
  const moved = useOtherCluster();
  const columns = [
    msg`Taken`,
    msg`Reason`,
    msg`Keys{#count}`,
    msg`Location`,
    ...(showDatacenter ? [msg`Datacenter`] : []),
    msg`Index`,
    msg`Size`,
  ];
  return (
    <div className={page.frame}>
      <table className={page.table} aria-label={say(msg`Snapshots`)} data-testid="snapshots">
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.template} scope="col">
                {say(column)}
              </th>
            ))}
            <th scope="col">Consul</th>
            <td />
          </tr>
        </thead>
        <tbody>
          {snapshots.map((snapshot) => {
            const { name, path, host, takenAt, datacenter, index, size, consul, stale, keyCount } = snapshot;
            const act = (action: SnapshotAction) => (): void => onAction(action, name);
            return (
              <tr key={name} data-testid="snapshot">
                <th scope="row" title={path}>
                  <Group gap={8} fw={550}>
                    <time dateTime={takenAt}>{exactTimeText(takenAt, language)}</time>
                    {snapshot.otherCluster && (
                      <WarningBadge
                        label={OTHER_CLUSTER_MARK}
                        note={msg`It is a snapshot of another cluster.`}
                      />
                    )}
                    {moved && !snapshot.otherCluster && (
                      <WarningBadge
                        label={msg`previous cluster{#snapshot}`}
                        note={msg`It is a snapshot of another cluster.`}
                      />
                    )}
                    {stale && <WarningBadge label={msg`stale{#snapshot}`} note={STALE_NOTE} />}
                    {marksOf(snapshot).map((mark) => (
                      <Badge key={mark.template} size="sm" variant="default" tt="none" fw={500}>
                        {say(mark)}
                      </Badge>
                    ))}
                  </Group>
                </th>
                <td>{say(reasonText(snapshot) ?? '–')}</td>
                <td>
                  {keyCount === undefined ? (
                    <span title={say(msg`Verify the snapshot to count its keys.`)}>–</span>
                  ) : (
                    numberText(keyCount, language)
                  )}
                </td>
                <td>{host ?? say(msg`this computer`)}</td>
                {showDatacenter && <td>{datacenter}</td>}
                <td>{numberText(index, language)}</td>
                <td>{sizeText(size)}</td>
                <td>{consul || '–'}</td>
                <td>
                  <Group gap={6} justify="end" wrap="nowrap">
                    <ActionButton
                      label={msg`Restore…`}
                      size="compact-sm"
                      disabled={!canRestore}
                      onClick={act('restore')}
                      data-testid="restore"
                    />
                    <Menu position="bottom-end">
                      <Menu.Target>
                        <ActionIcon
                          variant="default"
                          size={26}
                          aria-label={say(msg`More actions for ${name}`)}
                          data-testid="snapshot-menu"
                        >
                          <Ellipsis size={15} />
                        </ActionIcon>
                      </Menu.Target>
                      <Menu.Dropdown>
                        <Menu.Item onClick={act('inspect')} data-testid="inspect-snapshot">
                          {say(msg`Verify or delete…`)}
                        </Menu.Item>
                        <Menu.Item onClick={act('drill')}>{say(msg`Drill…`)}</Menu.Item>
                        {host !== undefined && (
                          <Menu.Item onClick={act('download')}>{say(msg`Download…`)}</Menu.Item>
                        )}
                        <Menu.Item onClick={act('upload')}>{say(msg`Upload to S3…`)}</Menu.Item>
                      </Menu.Dropdown>
                    </Menu>
                  </Group>
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}
