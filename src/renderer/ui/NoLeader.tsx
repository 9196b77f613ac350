/** What pages show while a datacenter has no leader. */
import { TriangleAlert } from 'lucide-react';
import type { ReactNode } from 'react';
import type { Message } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';
import { useLive } from '../stores/live.js';
import styles from './page.module.css';

/** Returns the datacenters whose servers respond but have no leader. */
export function useLeaderless(): readonly string[] {
  const liveState = useLive((state) => (state.watching ? state.liveState : null));
  return (liveState?.datacenters ?? [])
    .filter(
      ({ leader, staleSince, nodes }) =>
        leader === null && staleSince === null && nodes.some(({ status }) => status === 'alive'),
    )
    .map(({ name }) => name);
}

/** Shows what the lack of a leader means for a page, with an optional action. */
export function NoLeader({ text, children }: { readonly text: Message; readonly children?: ReactNode }) {
  const say = useSay();
  return (
    <p className={styles.outage} role="status" data-testid="no-leader">
      <TriangleAlert size={16} aria-hidden />
      <span>{say(text)}</span>
      {children}
    </p>
  );
}
