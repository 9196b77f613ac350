import { Button } from '@mantine/core';
import type { Pending } from '../../../shared/settled/pending.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { Paged } from '../../ui/Paged.js';
import { useSentence } from '../../ui/problem-text.js';
import review from '../../ui/pull-review.module.css';
import styles from './snapshots.module.css';

export interface Outcome {
  readonly lines: readonly Message[];
  readonly pending: readonly Pending[];
}

/** Reports what Consul has after a restore, and what had not settled when the wait ended. */
export function RestoreResult({ lines, pending, onClose }: Outcome & { onClose(): void }) {
  const say = useSay();
  const sentence = useSentence();
  return (
    <div role="status" data-testid="restored">
      {lines.map((line) => (
        <p key={say(line)} className={styles.text}>
          {say(line)}
        </p>
      ))}
      {pending.length > 0 && (
        <div className={review.box} data-testid="restore-pending">
          <strong>{say(msg`Still pending when the wait ended`)}</strong>
          <ul className={styles.tokens}>
            <Paged items={[...new Set(pending.map(({ message }) => sentence(message)))]} step={10} as="li">
              {(text) => <li key={text}>{text}</li>}
            </Paged>
          </ul>
          {say(msg`The Overview shows any problem that remains.`)}
        </div>
      )}
      <div className="dialog-buttons">
        <Button autoFocus onClick={onClose}>
          {say(msg`Close`)}
        </Button>
      </div>
    </div>
  );
}
