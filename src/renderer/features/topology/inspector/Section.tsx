import { ChevronRight, CircleAlert, Undo2 } from 'lucide-react';
import { createContext, type ReactNode, useContext } from 'react';
import { type Message, msg, type Text } from '../../../../shared/text/index.js';
import type { DocumentPath } from '../../../../shared/topology/index.js';
import { useSay } from '../../../i18n/index.js';
import { matching } from '../../../lib/search.js';
import { useDocument } from '../../../stores/document.js';
import { useUi } from '../../../stores/ui.js';
import { SearchInput } from '../../../ui/SearchInput.js';
import { write } from './edit.js';
import { findingsFor } from './fields.js';
import styles from './inspector.module.css';
import { isChanged, SECTIONS, type SectionName } from './settings.js';

/** The search query for settings; empty if there is none. */
const SearchQuery = createContext('');

/** Returns whether a settings search is active. */
export const useSearching = (): boolean => useContext(SearchQuery).trim() !== '';

/** Returns the attributes of a setting's element, which is hidden if it does not match the search. */
export function useSetting(...texts: readonly (Text | undefined)[]) {
  const say = useSay();
  const words = useContext(SearchQuery);
  const searched = texts.map((text) => say(text ?? '')).join(' ');
  return { 'data-setting': true, hidden: matching([searched], words, (text) => text).length === 0 };
}

interface SettingsProps {
  readonly words: string;
  readonly children: ReactNode;
  onSearch(words: string): void;
}

/** Renders sections of settings with a search over all of them. */
export function Settings({ words, onSearch, children }: SettingsProps) {
  const say = useSay();
  return (
    <>
      <SearchInput
        label={msg`Search the settings`}
        value={words}
        onChange={onSearch}
        data-testid="search-settings"
      />
      <div className={styles.sections} data-searching={words.trim() !== ''}>
        <SearchQuery.Provider value={words}>{children}</SearchQuery.Provider>
        <p className={styles.noSetting}>{say(msg`No matching settings.`)}</p>
      </div>
    </>
  );
}

const TITLES: Record<SectionName | 'ssh', Message> = {
  ssh: msg`SSH`,
  containers: msg`Containers`,
  config: msg`Configuration`,
  image: msg`Image`,
  start: msg`Bootstrap{#section}`,
  network: msg`Network`,
  security: msg`Security`,
  dns: msg`DNS`,
  data: msg`Data`,
  autopilot: msg`Autopilot`,
  upkeep: msg`Upgrades and maintenance`,
};

interface SectionProps {
  readonly name: SectionName | 'ssh';
  /** Summary of the values, shown while the section is collapsed. */
  readonly summary: string;
  readonly children: ReactNode;
}

/** Renders a collapsible group of settings. A search expands every section with a match. */
export function Section({ name, summary, children }: SectionProps) {
  const searching = useSearching();
  const expanded = useUi((state) => state.sections.includes(name));
  const { openSection } = useUi.getState();
  const paths = (name === 'ssh' ? [name] : SECTIONS[name]).map((key) => [key]);
  const changed = useDocument((state) => paths.some((path) => isChanged(state.shown.value, path)));
  const wrong = useDocument((state) =>
    paths.some((path) =>
      findingsFor(state.shown.findings, path).some(({ severity }) => severity === 'error'),
    ),
  );
  const open = searching || expanded;
  // A field that another view requests must exist before its section is opened.
  const requested = useUi(({ focusField }) => paths.some(([key]) => key === focusField?.path.split('.')[0]));
  return (
    <Group
      {...{ name, summary, open, wrong, changed }}
      title={TITLES[name]}
      // Sections expanded by a search do not stay expanded afterwards.
      onToggle={(isOpen) => !searching && openSection(name, isOpen)}
    >
      {(open || requested) && children}
    </Group>
  );
}

interface GroupProps {
  readonly name: string;
  readonly title: Message;
  readonly summary: string;
  readonly open: boolean;
  /** A field in it has an error. */
  readonly wrong: boolean;
  readonly changed?: boolean;
  readonly children: ReactNode;
  onToggle(isOpen: boolean): void;
}

/** Renders fields under a heading that folds them, and then has their summary. */
export function Group({
  name,
  title,
  summary,
  open,
  wrong,
  changed = false,
  children,
  onToggle,
}: GroupProps) {
  const say = useSay();
  return (
    <details
      className={styles.group}
      open={open}
      onToggle={(event) => onToggle(event.currentTarget.open)}
      data-testid={`section-${name}`}
    >
      <summary className={styles.groupHead}>
        <ChevronRight size={14} aria-hidden className={styles.groupChevron} />
        <span className={styles.groupTitle}>{say(title)}</span>
        {wrong && <CircleAlert size={14} className="bad" role="img" aria-label={say(msg`has errors`)} />}
        {!open && (
          <span className={styles.groupLine} data-changed={changed}>
            {summary}
          </span>
        )}
      </summary>
      {children && <div className={styles.fields}>{children}</div>}
    </details>
  );
}

/** Marks a setting that differs from its default, and offers to reset it. */
export function BackToDefault({
  path,
  onDefault = () => write(path, undefined),
}: {
  readonly path: DocumentPath;
  readonly onDefault?: () => void;
}) {
  const say = useSay();
  const changed = useDocument((state) => isChanged(state.shown.value, path));
  // Without this key, every private port would open at once, or every public one would close.
  const isPortList = path[0] === 'privatePorts' || path[0] === 'publicPorts';
  if (!changed || isPortList) return null;
  return (
    <button type="button" className={styles.back} onClick={onDefault}>
      <Undo2 size={12} aria-hidden /> {say(msg`Reset to default`)}
    </button>
  );
}
