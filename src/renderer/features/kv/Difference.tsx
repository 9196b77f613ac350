import { diffWordsWithSpace, structuredPatch } from 'diff';
import { useMemo } from 'react';
import { type KeyContent, textOfValue } from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { Concealed } from './Concealed.js';
import styles from './review.module.css';

const MAX_EDITS = 2000;
const MAX_WORD_EDITS = 20;

interface Sides {
  readonly before: KeyContent | null;
  readonly after: KeyContent | null;
}

/** Returns the lines of a unified diff; null for values that are not text, or differ too much. */
function linesOf({ before, after }: Sides): readonly string[] | null {
  const [old, next] = [before, after].map((content) =>
    content === null ? '' : textOfValue(content.base64)?.concat('\n'),
  );
  if (old === undefined || next === undefined) return null;
  // A difference in line endings or the byte order mark would be invisible.
  const showsCr = before !== null && after !== null && old.includes('\r') !== next.includes('\r');
  const visible = (line: string): string =>
    line.replace(/\r$/, showsCr ? '␍' : '').replace('\ufeff', '‹BOM›');
  const patch = structuredPatch('', '', old, next, '', '', {
    context: 3,
    maxEditLength: MAX_EDITS,
    timeout: 500,
  });
  return (
    patch?.hunks.flatMap(({ lines }, index) => (index === 0 ? lines : ['…', ...lines])).map(visible) ?? null
  );
}

/** Returns a line without its sign. Marks the words that differ where one line replaces one other. */
function marked(lines: readonly string[], index: number) {
  const line = lines[index] ?? '';
  const start = line.startsWith('+') ? index - 1 : index;
  const signs = [-1, 0, 1, 2].map((offset) => lines[start + offset]?.[0] ?? ' ').join('');
  if (!/^[^-]-\+[^+]$/.test(signs)) return line.slice(1);
  const other = lines[start === index ? index + 1 : start] ?? '';
  const parts = diffWordsWithSpace(other.slice(1), line.slice(1), { maxEditLength: MAX_WORD_EDITS });
  if (parts === undefined) return line.slice(1);
  return parts.map(
    ({ value, added, removed }, at) => !removed && (added ? <mark key={at}>{value}</mark> : value),
  );
}

/** Shows two values line by line. */
export function Difference({ before, after }: Sides) {
  const say = useSay();
  const lines = useMemo(
    () =>
      linesOf({ before, after })?.map((line, index, all) => (
        <div key={index} data-sign={line[0]}>
          <span className={styles.sign}>{line[0]}</span>
          {marked(all, index)}
        </div>
      )),
    [before, after],
  );
  return (
    <Concealed>
      <pre className={styles.difference}>
        {after !== null && after.flags !== (before?.flags ?? '0') && (
          <div className="muted">{`flags ${before?.flags ?? 0} → ${after.flags}`}</div>
        )}
        {lines ?? (
          <div className="muted">{say(msg`Binary data, or too many differences to show line by line.`)}</div>
        )}
      </pre>
    </Concealed>
  );
}
