import type { ReactNode } from 'react';
import type { Reach as Who } from '../../../shared/probes/reach.js';
import { reachText } from '../../../shared/probes/reach-text.js';
import { msg } from '../../../shared/text/index.js';
import { KEEP_PRIVATE, keepPrivate } from '../../commands/private-ports.js';
import { useSay } from '../../i18n/index.js';
import { can } from '../../stores/connection.js';
import { useApplyWaits } from '../../stores/problems.js';
import { ActionButton } from '../buttons.js';
import styles from './container.module.css';

interface ReachProps {
  /** The service or port. */
  readonly name: string;
  readonly reach: Who;
  readonly admitted: readonly string[] | undefined;
  /** The entries of `privatePorts` that would close it. */
  readonly entries: readonly string[];
  /** Precedes the text. */
  readonly children?: ReactNode;
}

/** Says who can reach a service or a port, and offers to make it private. */
export function Reach({ name, reach, admitted, entries, children }: ReachProps) {
  const say = useSay();
  const applyWaits = useApplyWaits();
  return (
    <div className={styles.reach} data-testid={`reach-${name}`} data-reach={reach}>
      {children}
      <span className={reach === 'internet' ? 'warn' : 'muted'}>{say(reachText(reach, admitted))}</span>
      {entries.length > 0 && can('apply') && !applyWaits && (
        <ActionButton
          label={KEEP_PRIVATE}
          size="compact-xs"
          aria-label={say(msg`Keep private: ${name}`)}
          onClick={() => keepPrivate(entries)}
          data-testid="keep-private"
        />
      )}
    </div>
  );
}
