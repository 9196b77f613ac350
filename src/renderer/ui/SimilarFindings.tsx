import { useState } from 'react';
import { english, type FindingLike, moreSimilar, msg, nameList, subjectOf } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';
import styles from './parts.module.css';
import { withCode } from './with-code.js';

const MAX_NAMED = 30;

/** Names the hosts with similar findings below a finding, and lists the findings on demand. */
export function SimilarFindings({ others }: { readonly others: readonly FindingLike[] }) {
  const say = useSay();
  const [open, setOpen] = useState(false);
  if (others.length === 0) return null;
  return (
    <details
      className={styles.alike}
      onToggle={(event) => setOpen(event.currentTarget.open)}
      data-testid="alike"
    >
      <summary>
        {say(msg`${moreSimilar(others.length)}: ${nameList(others.map(subjectOf), MAX_NAMED)}`)}
      </summary>
      {open &&
        others.map((one) => (
          <div key={`${subjectOf(one)}/${english(one.message)}`}>
            <strong>{subjectOf(one)}</strong> {withCode(say(one.message))}
          </div>
        ))}
    </details>
  );
}
