import { Button, Loader, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { Eye, EyeOff, SearchIcon } from 'lucide-react';
import { lazy, type ReactNode, Suspense, useEffect, useMemo, useRef, useState } from 'react';
import { isFolder, parentOf } from '../../../shared/live/key-paths.js';
import { msg } from '../../../shared/text/index.js';
import { notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { POLL_MS, useRead } from '../../lib/queries.js';
import { useUnavailable } from '../../stores/connection.js';
import { toggleValues, useValuesHidden } from '../../stores/hidden-values.js';
import { dropDraft, useKeyDraft } from '../../stores/key-drafts.js';
import { usePageRequest, usePages } from '../../stores/pages.js';
import { ActionButton } from '../../ui/buttons.js';
import { ErrorNote } from '../../ui/parts.js';
import { KeyDialogs } from './KeyDialogs.js';
import { KeyTable } from './KeyTable.js';
import { KvBar } from './KvBar.js';
import styles from './kv.module.css';
import { outermost } from './kv-paths.js';
import { NoKeys } from './NoKeys.js';
import { type From, useListing } from './reads.js';
import { dialogFor, type KeyChangeRequest, type KeyDialog, movesKeys, type PathAction } from './requests.js';
import { countOf, NO_SELECTION, pathsOf, type SelectedRows, selectionIn } from './selection.js';
import { Drafts, Location, PathActions } from './TableBars.js';
import { useKeyUndo } from './undo.js';

// The list does not wait for the editor's code.
const KeyView = lazy(() => import('./KeyView.js'));

const TYPING_MS = 300;

interface KvBrowserProps {
  readonly from: From;
  /** Selects the datacenter. */
  readonly chooser: ReactNode;
}

/** Browses Consul's key/value store as folders. Nothing is written until the user confirms a review. */
export function KvBrowser({ from, chooser }: KvBrowserProps) {
  const say = useSay();
  const { datacenter } = from;
  const place = usePages((state) => state.kv);
  const { prefix, key } = place;
  const field = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState('');
  const [inValues, setInValues] = useState(false);
  const [settled] = useDebouncedValue(typed, TYPING_MS);
  const search = typed === '' ? '' : settled;
  const [dialog, setDialog] = useState<KeyDialog | null>(null);
  const limited = useUnavailable('keys') !== undefined;
  const paused = dialog !== null;
  const { listing, counts, error, loading } = useListing(
    from,
    { prefix, search, inValues: inValues && search !== '' },
    paused,
  );
  const value = useRead(['kv', 'value', from, key], () => call('kv:value', { ...from, key: key ?? '' }), {
    enabled: key !== null,
    ...(paused ? {} : { pollMs: POLL_MS }),
  });
  const edited = useKeyDraft(datacenter, key) !== undefined;
  const hidden = useValuesHidden();
  const shownKey = edited || value.data !== null ? key : null;

  // A selection holds only rows of the list, and ends when the user opens or searches for something else.
  const [picked, setPicked] = useState({ place, search, selected: NO_SELECTION });
  const picks =
    picked.place === place && picked.search === search && !loading ? picked.selected : NO_SELECTION;
  const rows = listing?.rows;
  const selected = useMemo(() => selectionIn(rows ?? [], picks), [rows, picks]);
  const onSelect = (next: SelectedRows): void => setPicked({ place, search, selected: next });
  const onOpen = (path: string): void => {
    if (isFolder(path)) setTyped('');
    const folder = search !== '' && path.startsWith(prefix) ? prefix : parentOf(path);
    usePages.setState({ kv: isFolder(path) ? { prefix: path, key: null } : { prefix: folder, key: path } });
  };
  // A shortcut of the menu also works under a dialog, which it must not replace.
  const open = (next: KeyDialog): void => setDialog((current) => current ?? next);
  const onAction = (action: PathAction, paths: readonly string[]): void =>
    open(dialogFor(action, outermost(paths)));
  const single = shownKey ?? (search === '' ? prefix : '');
  const count = countOf(selected);
  const targets = (): string[] => (count > 0 ? pathsOf(selected) : single === '' ? [] : [single]);
  const act = (action: PathAction) => (): void => {
    const paths = targets();
    if (paths.length === 0) notify(msg`Select a key or folder first.`);
    else onAction(action, paths);
  };
  useKeyUndo(datacenter, paused, open);
  usePageRequest('copy-keys', act('copy'));
  usePageRequest('move-keys', act('move'));
  usePageRequest('delete-keys', act('delete'));
  usePageRequest('key-history', () => open({ kind: 'history', key }));
  usePageRequest('search-values', () => {
    setInValues(true);
    field.current?.focus();
  });
  // A move can take all keys out of the open folder, which then no longer exists.
  const [exit, setExit] = useState<{ readonly place: typeof place; readonly to: string } | null>(null);
  const exitTo = exit?.place === place && prefix !== '' && rows?.length === 0 && !loading ? exit.to : null;
  useEffect(() => {
    if (exitTo === null) return;
    setExit(null);
    onOpen(exitTo);
  });
  const leaving =
    exitTo !== null ||
    listing?.prefix !== prefix ||
    (dialog !== null && movesKeys(dialog.kind === 'review' ? dialog.request : dialog));
  const written = (request: KeyChangeRequest): void => {
    setDialog(null);
    onSelect(NO_SELECTION);
    if (request.kind === 'set') for (const one of request.values) dropDraft(datacenter, one.key);
    if (request.kind === 'delete' && request.paths.includes(prefix)) onOpen(parentOf(prefix));
    const moved =
      request.kind === 'move' && request.pairs.find((pair) => pair.from === prefix || pair.from === key);
    if (moved) onOpen(moved.to);
    const to = request.kind === 'move' ? parentOf(request.pairs[0]?.to ?? '') : '';
    setExit(movesKeys(request) && search === '' ? { place, to } : null);
  };
  const waiting = <Loader size="sm" m="auto" />;
  return (
    <>
      <KvBar datacenter={datacenter} prefix={prefix} chooser={chooser} open={open} />
      {dialog !== null && (
        <KeyDialogs
          dialog={dialog}
          datacenter={datacenter}
          prefix={prefix}
          onClose={() => setDialog(null)}
          onWritten={written}
        />
      )}
      <div className={styles.head}>
        <Location prefix={prefix} listing={loading ? undefined : listing} counts={counts} onOpen={onOpen} />
        <TextInput
          ref={field}
          type="search"
          size="xs"
          w={220}
          maxLength={1000}
          leftSection={loading ? <Loader size={13} /> : <SearchIcon size={13} />}
          aria-label={say(msg`Search in this folder`)}
          placeholder={say(inValues ? msg`Search names and values` : msg`Search names`)}
          value={typed}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
        <Button
          size="xs"
          px={10}
          variant={inValues ? 'filled' : 'default'}
          aria-pressed={inValues}
          onClick={() => setInValues(!inValues)}
          data-testid="kv-in-values"
        >
          {say(msg`In values`)}
        </Button>
        <ActionButton
          label={hidden ? msg`Show values` : msg`Hide values`}
          size="xs"
          px={10}
          leftSection={hidden ? <Eye size={14} /> : <EyeOff size={14} />}
          onClick={toggleValues}
        />
      </div>
      <div className={styles.split}>
        <div className={styles.folder}>
          {error !== null &&
            (limited ? <p className={styles.note}>{say(error.message)}</p> : <ErrorNote error={error} />)}
          {listing === undefined ? (
            error === null && waiting
          ) : listing.rows.length === 0 ? (
            shownKey === null && !leaving && <NoKeys listing={listing} />
          ) : (
            <KeyTable
              from={from}
              listing={listing}
              counts={counts}
              paused={paused}
              current={shownKey}
              selected={selected}
              onSelect={onSelect}
              onOpen={onOpen}
              onAction={onAction}
            />
          )}
          {listing?.notes.map((note) => (
            <p key={say(note)} className={styles.note}>
              {say(note)}
            </p>
          ))}
        </div>
        {shownKey !== null && (
          <div className={styles.pane}>
            {value.error !== null && error === null && <ErrorNote error={value.error} />}
            {value.data === undefined && !edited ? (
              value.error === null && waiting
            ) : (
              <Suspense fallback={waiting}>
                <KeyView
                  key={shownKey}
                  datacenter={datacenter}
                  name={shownKey}
                  value={value.data}
                  line={listing?.rows.find((row) => row.key === key)?.line ?? null}
                  open={open}
                  onClose={() => usePages.setState({ kv: { prefix, key: null } })}
                />
              </Suspense>
            )}
          </div>
        )}
      </div>
      <footer className={styles.foot}>
        <Drafts datacenter={datacenter} current={shownKey} open={open} />
        {listing !== undefined && listing.rows.length > 0 && (
          <PathActions target={count > 1 ? count : targets()[0]} />
        )}
      </footer>
    </>
  );
}
