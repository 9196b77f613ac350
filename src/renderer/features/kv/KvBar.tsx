/** The page's toolbar, and the notices of unfinished operations below it. */
import { Button, Menu } from '@mantine/core';
import { ChevronDown, Plus, TriangleAlert } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { dateTimeText, type Message, msg } from '../../../shared/text/index.js';
import { notify, notifyError } from '../../commands/notify.js';
import { startKvTask } from '../../commands/pages.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { usePageRequest } from '../../stores/pages.js';
import { ActionButton } from '../../ui/buttons.js';
import { PageBar } from '../../ui/PageBar.js';
import page from '../../ui/page.module.css';
import { ErrorNote } from '../../ui/parts.js';
import { SetAsideNotice } from './DraftNotices.js';
import { useUnfinished } from './reads.js';
import type { KeyDialog, Place } from './requests.js';

interface KvBarProps extends Place {
  readonly chooser: ReactNode;
  open(dialog: KeyDialog): void;
}

function Dropdown({
  label,
  items,
}: {
  readonly label: Message;
  readonly items: readonly (readonly [Message, () => void])[];
}) {
  const say = useSay();
  return (
    <Menu position="bottom-start">
      <Menu.Target>
        <ActionButton label={label} size="compact-sm" rightSection={<ChevronDown size={13} />} />
      </Menu.Target>
      <Menu.Dropdown>
        {items.map(([title, run]) => (
          <Menu.Item key={say(title)} onClick={run}>
            {say(title)}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

export function KvBar({ datacenter, prefix, chooser, open }: KvBarProps) {
  const say = useSay();
  const language = useLanguage();
  const unfinished = useUnfinished(datacenter);
  const [exportWarning, setExportWarning] = useState<Message | null>(null);
  const importKeys = (): void => open({ kind: 'review', request: { kind: 'import' } });
  const exportKeys = (): void =>
    void call('kv:export', { datacenter, prefix }).then((saved) => {
      if (saved === null) return;
      const { path, complete, warnings } = saved;
      if (complete) notify(msg`Exported to ${path}`);
      setExportWarning(complete ? null : msg`The export in ${path} may be incomplete. ${warnings}`);
    }, notifyError);
  usePageRequest('new-key', () => open({ kind: 'new' }));
  usePageRequest('import-keys', importKeys);
  usePageRequest('export-keys', exportKeys);
  usePageRequest('compare-snapshot', () => open({ kind: 'snapshot' }));
  usePageRequest('compare-cluster', () => open({ kind: 'cluster' }));
  return (
    <>
      <PageBar title={msg`Key/value`}>
        {chooser}
        <ActionButton
          label={msg`New key…`}
          size="compact-sm"
          leftSection={<Plus size={14} />}
          onClick={() => open({ kind: 'new' })}
        />
        <ActionButton
          label={msg`History`}
          size="compact-sm"
          onClick={() => startKvTask('key-history')}
          data-testid="kv-history"
        />
        <Dropdown
          label={msg`Compare`}
          items={[
            [msg`With a snapshot…`, () => open({ kind: 'snapshot' })],
            [msg`With another cluster…`, () => open({ kind: 'cluster' })],
          ]}
        />
        <Dropdown
          label={msg`More`}
          items={[
            [msg`Import…`, importKeys],
            [msg`Export folder…`, exportKeys],
            [msg`Sessions and locks`, () => open({ kind: 'sessions' })],
          ]}
        />
      </PageBar>
      <SetAsideNotice datacenter={datacenter} />
      {exportWarning !== null && (
        <div className={page.outage} role="alert">
          <TriangleAlert size={15} aria-hidden />
          <span>{say(exportWarning)}</span>
          <ActionButton label={msg`Close`} size="compact-sm" onClick={() => setExportWarning(null)} />
        </div>
      )}
      {unfinished.error !== null && <ErrorNote error={unfinished.error} />}
      {unfinished.data?.map(({ id, at, title }) => (
        <p key={id} className={page.outage} role="status" data-testid="kv-unfinished">
          <TriangleAlert size={16} aria-hidden />
          <span>{say(msg`Not finished: ${title} (${dateTimeText(at, language)})`)}</span>
          <ActionButton
            label={msg`Leave as it is`}
            size="compact-sm"
            onClick={() =>
              void call('kv:unfinished', { datacenter, discard: id }).then(unfinished.again, notifyError)
            }
          />
          <Button
            size="compact-sm"
            onClick={() => open({ kind: 'review', request: { kind: 'resume', operation: id } })}
          >
            {say(msg`Resume…`)}
          </Button>
        </p>
      ))}
    </>
  );
}
