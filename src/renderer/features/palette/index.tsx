// biome-ignore lint/style/noRestrictedImports: the palette has no title, and changes nothing
import { Loader, Modal } from '@mantine/core';
import { Search } from 'lucide-react';
import { Fragment, type KeyboardEvent, useEffect, useMemo, useState } from 'react';
import { loadLanguage, type Message, msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { useDocument } from '../../stores/document.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { useContainerMatches } from './containers.js';
import { entriesFor, fixedEntries } from './entries.js';
import { useKeys } from './keys.js';
import styles from './palette.module.css';
import { type Entry, type Group, indexOf, search } from './search.js';

const GROUPS: Readonly<Record<Group, Message>> = {
  action: msg`Actions`,
  page: msg`Pages`,
  node: msg`Nodes`,
  host: msg`Hosts`,
  service: msg`Services`,
  container: msg`Containers`,
  key: msg`Keys{#kv}`,
  setting: msg`Settings`,
};

/** The command palette: finds actions, pages, settings, nodes, services, containers and keys, in both languages. */
export function Palette() {
  return useUi((state) => state.dialog?.kind === 'palette') ? <PaletteDialog /> : null;
}

/** Returns the matches for a query. The entries are those at the time the palette opened, so that the list holds still. */
function useMatches(query: string): readonly Entry[] {
  const open = useDocument((state) => state.key !== null);
  const [index, setIndex] = useState(() => indexOf(fixedEntries(open)));
  // Entries refer to nodes by position, which a reload of the file can change.
  useEffect(
    () =>
      useDocument.subscribe(
        ({ text }, before) => text !== before.text && setIndex(indexOf(fixedEntries(open))),
      ),
    [open],
  );
  useEffect(() => {
    void loadLanguage('zh').then(() => setIndex(indexOf(fixedEntries(open))));
  }, [open]);
  return useMemo(
    () => search(open ? [...index, ...indexOf(entriesFor(query))] : index, query),
    [index, open, query],
  );
}

const optionId = (index: number): string => `palette-option-${index}`;

function PaletteDialog() {
  const say = useSay();
  const [query, setQuery] = useState('');
  const [moved, setMoved] = useState<number | null>(null);
  const [opener] = useState(() => document.activeElement);
  const keys = useKeys(query);
  // Containers and keys arrive late, so they come last.
  const found = [...useMatches(query), ...useContainerMatches(query), ...keys.entries];
  const usable = found.findIndex(({ unavailable }) => unavailable === undefined);
  const active = Math.min(moved ?? Math.max(usable, 0), found.length - 1);
  useEffect(() => document.getElementById(optionId(active))?.scrollIntoView({ block: 'nearest' }), [active]);
  const close = (): void => {
    closeDialog();
    if (opener instanceof HTMLElement) opener.focus();
  };
  const choose = (entry: Entry | undefined): void => {
    if (entry === undefined || entry.unavailable !== undefined) return;
    close();
    entry.run();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    // An input method uses these keys to choose a word.
    if (event.nativeEvent.isComposing) return;
    if (event.key === 'Enter') choose(found[active]);
    else if (event.key === 'ArrowDown' && found.length > 0) setMoved((active + 1) % found.length);
    else if (event.key === 'ArrowUp' && found.length > 0) setMoved((active || found.length) - 1);
    else return;
    event.preventDefault();
  };
  return (
    <Modal.Root
      opened
      onClose={close}
      size={620}
      yOffset="10vh"
      radius={12}
      lockScroll={false}
      returnFocus={false}
    >
      <Modal.Overlay backgroundOpacity={0.45} />
      <Modal.Content aria-label={say(msg`Search and run commands`)} data-testid="palette">
        <div className={styles.field}>
          <Search size={18} aria-hidden />
          <input
            // biome-ignore lint/a11y/noAutofocus: the focus trap is too late for keys typed right after the shortcut
            autoFocus
            data-autofocus
            role="combobox"
            aria-expanded={found.length > 0}
            aria-controls="palette-results"
            aria-activedescendant={found.length > 0 ? optionId(active) : undefined}
            aria-label={say(msg`Search and run commands`)}
            placeholder={say(msg`Search actions, settings, nodes, services and keys`)}
            maxLength={200}
            value={query}
            onChange={(event) => {
              setQuery(event.currentTarget.value);
              setMoved(null);
            }}
            onKeyDown={onKeyDown}
            data-testid="palette-input"
          />
          {keys.loading && <Loader size={14} aria-hidden />}
        </div>
        <div
          id="palette-results"
          className={styles.results}
          role="listbox"
          aria-label={say(msg`Search results`)}
          hidden={found.length === 0}
        >
          {found.map((entry, index) => (
            <Fragment key={index}>
              {entry.group !== found[index - 1]?.group && (
                <div className={styles.group} aria-hidden>
                  {say(GROUPS[entry.group])}
                </div>
              )}
              <button
                type="button"
                role="option"
                id={optionId(index)}
                tabIndex={-1}
                aria-selected={index === active}
                aria-disabled={entry.unavailable !== undefined}
                onMouseDown={(event) => event.preventDefault()}
                onMouseMove={() => setMoved(index)}
                onClick={() => choose(entry)}
              >
                <entry.icon size={15} aria-hidden />
                <span>{say(entry.title)}</span>
                <small>{say(entry.unavailable ?? entry.detail ?? '')}</small>
              </button>
            </Fragment>
          ))}
        </div>
        <p className={styles.foot} role="status">
          {found.length === 0 && !keys.loading
            ? say(msg`No results.`)
            : say(msg`↑ ↓ to select · Enter to open · Esc to close`)}
          {keys.note !== undefined && <span>{say(keys.note)}</span>}
        </p>
      </Modal.Content>
    </Modal.Root>
  );
}
