import { Button, type ButtonProps } from '@mantine/core';
import { type ReactNode, useId } from 'react';
import type { Message } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import styles from './overview.module.css';

interface CardProps {
  readonly title: string;
  /** Shown next to the title unless it is 0. */
  readonly count?: number;
  readonly note?: string;
  readonly actions?: ReactNode;
  readonly testId?: string;
  readonly children: ReactNode;
}

/** Renders a section of the Overview. */
export function Card({ title, count = 0, note, actions, testId, children }: CardProps) {
  const id = useId();
  return (
    <section className={styles.card} aria-labelledby={id} data-testid={testId}>
      <div className={styles.cardHead}>
        <h2 id={id}>{title}</h2>
        {count > 0 && <span className={styles.count}>{count}</span>}
        {note !== undefined && <span className={styles.note}>{note}</span>}
        <div className={styles.buttons}>{actions}</div>
      </div>
      {children}
    </section>
  );
}

interface ActionProps extends Pick<ButtonProps, 'variant' | 'disabled'> {
  readonly label: Message;
  run(): void;
}

export function Action({ label, run, variant = 'default', disabled = false }: ActionProps) {
  const say = useSay();
  return (
    <Button variant={variant} size="compact-sm" h={28} disabled={disabled} onClick={() => run()}>
      {say(label)}
    </Button>
  );
}
