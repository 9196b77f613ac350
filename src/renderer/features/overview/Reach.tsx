/** The Overview's sections for a cluster that Raftyard does not manage. */
import { LockKeyhole } from 'lucide-react';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { useAdoptable } from '../../stores/adoption.js';
import { useLive } from '../../stores/live.js';
import { useSentence } from '../../ui/problem-text.js';
import { Needed } from '../../ui/Unavailable.js';
import { Card } from './Card.js';
import styles from './overview.module.css';

/** Lists what the connection cannot do, each with the permission or step that it needs. */
export function Limits() {
  const say = useSay();
  const sentence = useSentence();
  const limits = Object.entries(useLive(({ liveState }) => liveState?.connection?.unavailable) ?? {});
  if (limits.length === 0) return null;
  return (
    <Card title={say(msg`Unavailable with this connection`)} count={limits.length} testId="overview-limits">
      <ul className={`${styles.rows} ${styles.limits}`}>
        {limits.map(([feature, { message, hint }]) => (
          <li key={feature}>
            <LockKeyhole size={14} className="muted" aria-hidden />
            <span>{sentence(message)}</span>
            <Needed hint={hint} />
          </li>
        ))}
      </ul>
    </Card>
  );
}

/** Says what imported agents lack. The top bar has the button that adopts them. */
export function Adoption() {
  const say = useSay();
  if (!useAdoptable()) return null;
  return (
    <Card title={say(msg`Not adopted yet`)} testId="overview-adoption">
      <p className={styles.none}>
        {say(
          msg`You can watch this cluster, read its logs and back it up. Adopt it to also upgrade, grow and secure it.`,
        )}
      </p>
    </Card>
  );
}
