/** Shows what a document from a host would bring in. */
import { Checkbox } from '@mantine/core';
import { useMemo } from 'react';
import { clean } from '../../shared/clean.js';
import { diffLines, type SensitiveValue } from '../../shared/features/pull/index.js';
import { SENSITIVE_INTRO, SENSITIVE_KINDS } from '../../shared/features/pull/text.js';
import { msg } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';
import styles from './pull-review.module.css';

/** Shows the changed lines of a document. */
export function DocumentDiff({ before, after }: { readonly before: string; readonly after: string }) {
  const say = useSay();
  const lines = useMemo(() => diffLines(before, after).map((text, key) => ({ text, key })), [before, after]);
  return (
    <section
      className={styles.diff}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls
      tabIndex={0}
      aria-label={say(msg`Changes to the document`)}
      data-testid="pull-diff"
    >
      {lines.map(({ text, key }) => (
        <div key={key} data-sign={text[0]}>
          {text}
        </div>
      ))}
    </section>
  );
}

interface ConsentProps {
  readonly sensitive: readonly SensitiveValue[];
  readonly accepted: boolean;
  onChange(accepted: boolean): void;
}

/** Lists the settings that need consent, and asks for it. */
export function SensitiveSettings({ sensitive, accepted, onChange }: ConsentProps) {
  const say = useSay();
  if (sensitive.length === 0) return null;
  return (
    <div className={styles.box}>
      <p className={styles.text}>{say(SENSITIVE_INTRO)}</p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls */}
      <section className={styles.settings} tabIndex={0} aria-label={say(msg`Settings from the host`)}>
        {sensitive.map(({ kind, key, value }) => (
          <div key={key + value}>
            <strong>{say(SENSITIVE_KINDS[kind])}</strong>{' '}
            <span className="mono">{clean(`${key} = ${value}`)}</span>
          </div>
        ))}
      </section>
      <Checkbox
        label={say(msg`I trust these settings`)}
        checked={accepted}
        onChange={(event) => onChange(event.currentTarget.checked)}
        data-testid="pull-consent"
      />
    </div>
  );
}
