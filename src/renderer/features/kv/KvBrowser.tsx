import { Anchor, Breadcrumbs, Button, Group, Loader, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { Copy, Folder, KeyRound } from 'lucide-react';
import { type ReactNode, useEffect, useState } from 'react';
import { cleaned } from '../../../shared/clean.js';
import type { KvValue } from '../../../shared/ipc/index.js';
import { msg } from '../../../shared/text/index.js';
import { copyText, notify, notifyError } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call, listen } from '../../lib/ipc.js';
import { POLL_MS, useRead } from '../../lib/queries.js';
import { useUnavailable } from '../../stores/connection.js';
import { usePageRequest, usePages } from '../../stores/pages.js';
import { PathLine } from '../../ui/DatacenterBar.js';
import { PageBar } from '../../ui/PageBar.js';
import page from '../../ui/page.module.css';
import { AllowChanges, EmptyState, ErrorNote } from '../../ui/parts.js';
import { type KeyDialog, KeyDialogs } from './KeyDialogs.js';
import styles from './kv.module.css';
import { crumbs, lastPart, pretty } from './kv-paths.js';

const SMALL = { size: 'compact-sm', variant: 'default' } as const;

interface KvBrowserProps {
  readonly datacenter: string;
  /** Node whose agent is queried; null: a server of the datacenter. */
  readonly through: string | null;
  /** Selects the datacenter. */
  readonly chooser: ReactNode;
}

/** Browses Consul's key/value store as folders. Read-only until the user allows changes. */
export function KvBrowser({ datacenter, through, chooser }: KvBrowserProps) {
  const say = useSay();
  const { prefix, key } = usePages((state) => state.kv);
  const [typed, setTyped] = useState('');
  const [search] = useDebouncedValue(typed, 250);
  const [dialog, setDialog] = useState<KeyDialog | null>(null);
  const [until, setUntil] = useState<number | null>(null);
  useEffect(() => {
    call('kv:allow', {}).then(setUntil, notifyError);
    return listen('kv:forbidden', () => setUntil(null));
  }, []);
  // Polling pauses while a dialog is open. Closing it changes the query key, which reads again at once.
  const paused = dialog !== null;
  const from = { datacenter, ...(through === null ? {} : { through }) };
  const { data, error, previous } = useRead(
    ['kv', from, prefix, search, key, paused],
    async () => ({
      listing: await call('kv:list', { ...from, prefix, search }),
      value: key === null ? null : await call('kv:value', { ...from, key }),
    }),
    { enabled: !paused, pollMs: POLL_MS, keepPrevious: true },
  );
  const loading = !paused && (previous || (data === undefined && error === null));
  const listing = data?.listing ?? null;
  const value = loading ? null : (data?.value ?? null);
  const allow = (on: boolean): Promise<void> => call('kv:allow', { allow: on }).then(setUntil);
  const limited = useUnavailable('keys') !== undefined;
  const locked = until === null;
  const save = async (): Promise<void> => {
    const path = await call('kv:export', { datacenter, prefix });
    if (path !== null) notify(say(msg`Exported to ${path}`));
  };
  usePageRequest('new-key', () => setDialog({ kind: 'edit', value: null }));
  usePageRequest('import-keys', () => setDialog({ kind: 'import' }));
  usePageRequest('export-keys', () => void save().catch(notifyError));
  const go = (next: string): void => usePages.setState({ kv: { prefix: next, key: null } });
  const select = (next: string): void => usePages.setState({ kv: { prefix, key: next } });
  return (
    <>
      <PageBar
        title={msg`Key/value`}
        actions={<AllowChanges until={until} onAllow={allow} testId="kv-changes" />}
      >
        {chooser}
      </PageBar>
      <div className={styles.tools}>
        <Button {...SMALL} disabled={locked} onClick={() => setDialog({ kind: 'edit', value: null })}>
          {say(msg`New key…`)}
        </Button>
        <Button {...SMALL} disabled={locked} onClick={() => setDialog({ kind: 'import' })}>
          {say(msg`Import…`)}
        </Button>
        <Button {...SMALL} onClick={() => void save().catch(notifyError)}>
          {say(msg`Export folder…`)}
        </Button>
        <Button {...SMALL} ml="auto" onClick={() => setDialog({ kind: 'edits' })}>
          {say(msg`Your edits`)}
        </Button>
        <Button {...SMALL} onClick={() => setDialog({ kind: 'sessions' })}>
          {say(msg`Sessions and locks`)}
        </Button>
      </div>
      {listing !== null && <PathLine path={listing.path} />}
      {dialog !== null && (
        <KeyDialogs
          dialog={dialog}
          datacenter={datacenter}
          prefix={prefix}
          onClose={() => setDialog(null)}
          lock={locked ? <AllowChanges until={until} onAllow={allow} testId="kv-changes-again" /> : null}
        />
      )}
      <div className={page.split}>
        <div className={page.side}>
          <div className={page.filters}>
            <TextInput
              type="search"
              size="xs"
              aria-label={say(msg`Search in this folder`)}
              placeholder={say(msg`Search in this folder`)}
              value={typed}
              onChange={(event) => setTyped(event.currentTarget.value)}
            />
            <Breadcrumbs separator="/" separatorMargin={4} className={styles.crumbs}>
              <Anchor component="button" type="button" onClick={() => go('')}>
                {say(msg`All keys`)}
              </Anchor>
              {crumbs(prefix).map((crumb) => (
                <Anchor key={crumb.prefix} component="button" type="button" onClick={() => go(crumb.prefix)}>
                  {crumb.name}
                </Anchor>
              ))}
            </Breadcrumbs>
          </div>
          {error !== null &&
            (limited ? <p className={styles.note}>{say(error.message)}</p> : <ErrorNote error={error} />)}
          <ul className={page.list} aria-label={say(msg`Keys`)} aria-busy={loading}>
            {listing?.keys.map((entry) => {
              const folder = entry.endsWith('/');
              const Icon = folder ? Folder : KeyRound;
              return (
                <li key={entry}>
                  <button
                    type="button"
                    className="list-button"
                    aria-current={entry === key ? 'true' : undefined}
                    onClick={() => (folder ? go(entry) : select(entry))}
                  >
                    <Icon size={14} aria-hidden className="muted" />
                    <span className={`${page.rowName} mono`}>
                      {cleaned(search === '' ? lastPart(entry) : entry.slice(prefix.length))}
                    </span>
                  </button>
                </li>
              );
            })}
            {listing?.truncated === true && (
              <li className={styles.note}>{say(msg`There are more keys than can be shown.`)}</li>
            )}
            {loading && listing === null && <Loader size="sm" m="md" />}
          </ul>
        </div>
        {key === null || (value === null && !loading && error === null) ? (
          <EmptyState
            icon={<KeyRound size={26} />}
            title={
              listing?.keys.length === 0
                ? say(limited ? msg`No keys are visible` : msg`No keys here`)
                : say(msg`Choose a key`)
            }
            text={
              listing?.keys.length === 0
                ? say(
                    search === ''
                      ? limited
                        ? msg`Only the keys that the token can read are listed.`
                        : msg`This KV store folder is empty.`
                      : msg`No key in this folder matches the search.`,
                  )
                : say(msg`Its value is shown here.`)
            }
          />
        ) : (
          <KvValueView name={key} value={value} locked={locked} open={setDialog} />
        )}
      </div>
    </>
  );
}

interface ValueProps {
  readonly name: string;
  readonly value: KvValue | null;
  readonly locked: boolean;
  open(dialog: KeyDialog): void;
}

function KvValueView({ name, value, locked, open }: ValueProps) {
  const say = useSay();
  const shown = value === null ? null : (value.text ?? value.base64);
  return (
    <section className={page.detail} aria-label={name}>
      <h2 className="mono">{name}</h2>
      {value === null || shown === null ? (
        <p className="muted">{say(msg`Reading…`)}</p>
      ) : (
        <>
          <p className="muted">
            {say(msg`${value.bytes} bytes · index ${value.modifyIndex} · flags ${value.flags}`)}
            {value.text === null && ` ${say(msg`· not text, shown in base64`)}`}
            {value.truncated && ` ${say(msg`· truncated`)}`}
            {value.session !== undefined && ` · ${say(msg`locked by session ${value.session}`)}`}
          </p>
          <Group gap={8}>
            <Button
              {...SMALL}
              leftSection={<Copy size={13} />}
              onClick={() => copyText(shown, say(msg`Copied the value.`))}
            >
              {say(msg`Copy`)}
            </Button>
            <Button
              {...SMALL}
              disabled={locked || value.text === null || value.truncated}
              onClick={() => open({ kind: 'edit', value })}
            >
              {say(msg`Edit…`)}
            </Button>
            <Button
              {...SMALL}
              disabled={locked}
              onClick={() => open({ kind: 'set', key: name, text: null, seen: value.base64 })}
            >
              {say(msg`Delete…`)}
            </Button>
          </Group>
          <pre className={styles.value} data-testid="kv-value">
            {value.text === null ? value.base64 : pretty(value.text)}
          </pre>
        </>
      )}
    </section>
  );
}
