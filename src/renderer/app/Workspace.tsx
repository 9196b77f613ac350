import { Settings } from 'lucide-react';
import { useEffect, useRef } from 'react';
import type { Operation } from '../../shared/availability.js';
import { type Message, msg } from '../../shared/text/index.js';
import { labelKind } from '../../shared/values/index.js';
import { useSay } from '../i18n/index.js';
import { focusPage } from '../lib/focus.js';
import { useAwaitsAddress, useCan } from '../stores/connection.js';
import { documentLabel, useDocument } from '../stores/document.js';
import { useUi, VIEW_GROUPS, type View } from '../stores/ui.js';
import { NotWatching } from '../ui/parts.js';
import { NeedsAdoption } from '../ui/Unavailable.js';
import { VIEW_NAMES } from '../ui/views.js';
import styles from './App.module.css';
import { DescribeCluster } from './DescribeCluster.js';
import { DocumentNotices } from './DocumentNotices.js';
import { useParts } from './loaded-parts.js';
import { TopBar } from './TopBar.js';

/** Renders the open document with navigation rail, top bar and selected view. */
export function Workspace() {
  const say = useSay();
  const label = useDocument(documentLabel);
  const view = useUi((state) => state.view);
  const document = useDocument((state) => state.key);
  const shown = useRef(view);
  useEffect(() => {
    if (shown.current !== view) focusPage();
    shown.current = view;
  }, [view]);
  return (
    <div className={styles.shell} data-label={label && labelKind(label)}>
      <DescribeCluster />
      <TopBar />
      <Rail />
      <DocumentNotices />
      <main className={styles.main} aria-label={say(VIEW_NAMES[view].label)}>
        <Page key={document} view={view} />
      </main>
    </div>
  );
}

/** The operation without which a page has nothing to show. The plan page also shows adoptions. */
const REQUIRED: Partial<Record<View, readonly [Operation, Message]>> = {
  plan: ['adopt', msg`Plans need an adopted cluster`],
  export: ['export', msg`Exports need an adopted cluster`],
};

/** Pages that have something to show without the cluster. */
const OFFLINE: ReadonlySet<View> = new Set(['overview', 'topology', 'backups', 'history', 'access']);

/** Renders a page, or the step that the cluster needs for it. */
function Page({ view }: { readonly view: View }) {
  const Content = useParts((parts) => parts[view]);
  const [operation = 'status', title] = REQUIRED[view] ?? [];
  const available = useCan(operation);
  const waiting = useAwaitsAddress();
  const Icon = VIEW_NAMES[view].icon;
  if (title !== undefined && !available) return <NeedsAdoption icon={<Icon size={26} />} title={title} />;
  if (waiting && !OFFLINE.has(view)) return <NotWatching />;
  return Content && <Content />;
}

/** Renders the navigation between the views of the open cluster. */
function Rail() {
  const say = useSay();
  const view = useUi((state) => state.view);
  const { show, openDialog } = useUi.getState();
  return (
    <nav className={styles.rail} aria-label="Raftyard">
      {VIEW_GROUPS.map((group) => (
        <div key={group[0]} className={styles.railGroup}>
          {group.map((name) => {
            const { label, icon: Icon } = VIEW_NAMES[name];
            return (
              <button
                key={name}
                type="button"
                className={styles.railItem}
                aria-current={view === name ? 'page' : undefined}
                onClick={() => show(name)}
              >
                <Icon size={19} strokeWidth={1.75} aria-hidden />
                {say(label)}
              </button>
            );
          })}
        </div>
      ))}
      <button
        type="button"
        className={`${styles.railItem} ${styles.railEnd}`}
        onClick={() => openDialog({ kind: 'settings' })}
      >
        <Settings size={19} strokeWidth={1.75} aria-hidden />
        {say(msg`Settings`)}
      </button>
    </nav>
  );
}
