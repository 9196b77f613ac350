import { SegmentedControl } from '@mantine/core';
import { createContext, type ReactNode, useContext, useState } from 'react';
import { createPortal } from 'react-dom';
import { type Message, msg } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';
import { useUi, type View } from '../stores/ui.js';
import styles from './page.module.css';
import { VIEW_NAMES } from './views.js';

interface PageBarProps {
  readonly title: Message;
  /** Tabs and filters, next to the title. */
  readonly children?: ReactNode;
  /** Buttons at the far end. */
  readonly actions?: ReactNode;
}

/** The free part of the toolbar of a page with tabs; null until it is mounted, undefined on other pages. */
const SharedBar = createContext<HTMLElement | null | undefined>(undefined);

/** Renders the toolbar at the top of a page. On a page with tabs, its controls go beside them. */
export function PageBar({ title, children, actions }: PageBarProps) {
  const say = useSay();
  const shared = useContext(SharedBar);
  const controls = (
    <>
      {children}
      <div className={styles.actions}>{actions}</div>
    </>
  );
  if (shared !== undefined) return shared && createPortal(controls, shared);
  return (
    <div className={styles.bar}>
      <h1>{say(title)}</h1>
      {controls}
    </div>
  );
}

interface TabbedPageProps {
  readonly tabs: readonly View[];
  readonly view: View;
  readonly children: ReactNode;
}

/** Renders one of several views below their tabs, which stay mounted and so keep the focus. */
export function TabbedPage({ tabs, view, children }: TabbedPageProps) {
  const say = useSay();
  const [shared, setShared] = useState<HTMLElement | null>(null);
  return (
    <div className="view">
      <div className={styles.bar}>
        <h1 className="visually-hidden">{say(VIEW_NAMES[view].label)}</h1>
        <SegmentedControl
          aria-label={say(msg`View`)}
          value={view}
          onChange={(value) => useUi.getState().show(value as View)}
          data={tabs.map((value) => ({ value, label: say(VIEW_NAMES[value].label) }))}
          data-testid="page-tabs"
        />
        <div ref={setShared} className={styles.shared} />
      </div>
      <div className={styles.tab}>
        <SharedBar.Provider value={shared}>{children}</SharedBar.Provider>
      </div>
    </div>
  );
}
