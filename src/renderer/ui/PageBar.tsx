import type { ReactNode } from 'react';
import type { Message } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';
import styles from './page.module.css';

interface PageBarProps {
  readonly title: Message;
  /** Tabs and filters, next to the title. */
  readonly children?: ReactNode;
  /** Buttons at the far end. */
  readonly actions?: ReactNode;
}

/** Renders the toolbar at the top of a page. */
export function PageBar({ title, children, actions }: PageBarProps) {
  const say = useSay();
  return (
    <div className={styles.bar}>
      <h1>{say(title)}</h1>
      {children}
      <div className={styles.actions}>{actions}</div>
    </div>
  );
}
