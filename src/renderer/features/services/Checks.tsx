/** Health checks, and how they have changed. */
import { Activity } from 'lucide-react';
import type { ReactNode } from 'react';
import { checkHint } from '../../../shared/live/check-response.js';
import { changesWithin, type LiveCheck, type LiveService, worstOf } from '../../../shared/live/index.js';
import { msg, plural } from '../../../shared/text/index.js';
import { useSay, useTime } from '../../i18n/index.js';
import { useLive } from '../../stores/live.js';
import page from '../../ui/page.module.css';
import { Dot } from '../../ui/parts.js';
import { changesOf, FLAPS_FROM, HEALTH_LABELS, HEALTH_TONES } from './health.js';
import styles from './services.module.css';

interface CheckRowProps {
  readonly check: LiveCheck;
  readonly children?: ReactNode;
}

export function CheckRow({ check, children }: CheckRowProps) {
  const say = useSay();
  const health = worstOf([check]);
  const hint = check.status === 'passing' ? undefined : checkHint(check);
  return (
    <div className={styles.check}>
      <Dot tone={HEALTH_TONES[health]} size={7} />
      <span>{check.name}</span>
      <span className={page.state}>{say(HEALTH_LABELS[health])}</span>
      {check.output !== '' && <pre>{check.output}</pre>}
      {hint !== undefined && <pre>{say(hint)}</pre>}
      {children}
    </div>
  );
}

/** Marks a service whose checks are flapping. */
export function Flaps({ service }: { readonly service: LiveService }) {
  const say = useSay();
  const count = useLive((state) =>
    changesOf(service, state.history, Date.parse(state.liveState?.asOf ?? '')),
  );
  if (count < FLAPS_FROM) return null;
  return (
    <span className={styles.flaps} title={say(msg`Its checks changed ${count} times in the last hour.`)}>
      <Activity size={13} aria-hidden />
      {say(msg`flapping`)} {count}×
    </span>
  );
}

/** Lists when a check changed in the last hour, newest first. */
export function Changes({ of }: { readonly of: string }) {
  const say = useSay();
  const time = useTime();
  const history = useLive((state) => state.history.get(of));
  const now = useLive((state) => state.liveState?.asOf ?? '');
  const changes = changesWithin(history ?? [], Date.parse(now));
  if (changes.length === 0) return null;
  return (
    <details className={styles.changes} data-testid="check-changes">
      <summary>
        {say(
          plural(
            changes.length,
            msg`changed once in the last hour`,
            msg`changed ${changes.length} times in the last hour`,
          ),
        )}
      </summary>
      <ol>
        {changes.map(({ at, from, to }, i) => (
          <li key={`${at}/${changes.length - i}`}>
            {say(msg`${time(at)}: ${HEALTH_LABELS[from]} → ${HEALTH_LABELS[to]}`)}
          </li>
        ))}
      </ol>
    </details>
  );
}
