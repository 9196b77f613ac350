import { ChevronRight } from 'lucide-react';
import { type ReactNode, useEffect, useState } from 'react';
import type { Message } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';
import styles from './parts.module.css';

interface FoldProps {
  readonly title: Message;
  /** Opens the section, because the user should see something in it. */
  readonly needed: boolean;
  readonly className?: string | undefined;
  readonly children: ReactNode;
}

/** A section that is folded until the user opens it, or until it is needed. */
export function Fold({ title, needed, className, children }: FoldProps) {
  const say = useSay();
  const [open, setOpen] = useState(needed);
  useEffect(() => {
    if (needed) setOpen(true);
  }, [needed]);
  return (
    <details className={styles.fold} open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <ChevronRight size={14} aria-hidden /> {say(title)}
      </summary>
      <div className={className}>{children}</div>
    </details>
  );
}
