import { Settings } from 'lucide-react';
import { useEffect, useRef } from 'react';
import { msg } from '../../shared/text/index.js';
import { labelKind } from '../../shared/values/index.js';
import { useSay } from '../i18n/index.js';
import { focusPage } from '../lib/focus.js';
import { documentLabel, useDocument } from '../stores/document.js';
import { useUi, VIEW_GROUPS } from '../stores/ui.js';
import { VIEW_NAMES } from '../ui/views.js';
import styles from './App.module.css';
import { DocumentNotices } from './DocumentNotices.js';
import { useParts } from './loaded-parts.js';
import { TopBar } from './TopBar.js';

/** Renders the open document with navigation rail, top bar and selected view. */
export function Workspace() {
  const say = useSay();
  const label = useDocument(documentLabel);
  const view = useUi((state) => state.view);
  const View = useParts((parts) => parts[view]);
  const shown = useRef(view);
  useEffect(() => {
    if (shown.current !== view) focusPage();
    shown.current = view;
  }, [view]);
  return (
    <div className={styles.shell} data-label={label && labelKind(label)}>
      <TopBar />
      <Rail />
      <DocumentNotices />
      <main className={styles.main} aria-label={say(VIEW_NAMES[view].label)}>
        {View && <View />}
      </main>
    </div>
  );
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
