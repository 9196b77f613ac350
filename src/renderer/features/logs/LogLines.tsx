import { memo, useLayoutEffect, useRef, useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import type { NodeLine } from '../../lib/merge-logs.js';
import styles from './logs.module.css';

interface LogLinesProps {
  readonly lines: readonly NodeLine[];
  /** The name of each place whose log is shown. Lines begin with it if there are several. */
  readonly names: ReadonlyMap<string, string>;
  readonly query: string;
  readonly wrap: boolean;
  readonly follow: boolean;
  readonly empty: string;
  readonly label: string;
}

/** Maximum number of lines rendered: few enough to re-render for every new line. */
const SHOWN = 1500;
const NEAR_END_PX = 40;
const NODE_COLOURS = 4;

/** Shows the newest lines and follows the end until the user scrolls up. */
export function LogLines({ lines, names, query, wrap, follow, empty, label }: LogLinesProps) {
  const say = useSay();
  const box = useRef<HTMLElement>(null);
  const [atEnd, setAtEnd] = useState(true);
  const places = [...names.keys()];
  const width = Math.max(...[...names.values()].map(({ length }) => length));
  // Before the next scroll event, which would take lines that were just inserted for the user scrolling up.
  useLayoutEffect(() => {
    if (follow && atEnd && lines.length > 0) box.current?.scrollTo({ top: box.current.scrollHeight });
  }, [lines, follow, atEnd]);
  return (
    <section
      ref={box}
      className={styles.lines}
      data-wrap={wrap}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard
      tabIndex={0}
      aria-label={label}
      data-testid="log-lines"
      onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) =>
        setAtEnd(scrollHeight - scrollTop - clientHeight < NEAR_END_PX)
      }
    >
      {lines.length === 0 && <p className="muted">{empty}</p>}
      {lines.length > SHOWN && (
        <p className="muted">{say(msg`Earlier lines are hidden. Search or filter to find them.`)}</p>
      )}
      {lines.slice(-SHOWN).map((line) => (
        <Line
          key={line.number}
          line={line}
          query={query}
          label={names.size > 1 ? (names.get(line.node) ?? '').padEnd(width) : ''}
          colour={places.indexOf(line.node) % NODE_COLOURS}
        />
      ))}
    </section>
  );
}

interface LineProps {
  readonly line: NodeLine;
  readonly query: string;
  readonly label: string;
  readonly colour: number;
}

/** Memoized: lines arrive many times a second, and earlier lines do not change. */
const Line = memo(function Line({ line: { text, level }, query, label, colour }: LineProps) {
  // Only the level is colored, so that a run of errors stays readable. A line without one is colored as a whole.
  const [, before = '', tag = text, after = ''] = /^(.*?)(\[[A-Z]{3,5}\])(.*)$/s.exec(text) ?? [];
  return (
    <div className={styles.line} data-level={level}>
      {label !== '' && (
        <span className={styles.node} data-colour={colour}>
          {label}
        </span>
      )}
      <span className={styles.text}>
        <Marked text={before} query={query} />
        <span className={styles.level}>
          <Marked text={tag} query={query} />
        </span>
        <Marked text={after} query={query} />
      </span>
    </div>
  );
});

/** Renders a text with the search terms highlighted. */
function Marked({ text, query }: { readonly text: string; readonly query: string }) {
  const wanted = query.split(/\s+/).filter((word) => word !== '');
  if (wanted.length === 0) return text;
  const pattern = new RegExp(
    `(${wanted.map((word) => word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')).join('|')})`,
    'gi',
  );
  let at = 0;
  return text.split(pattern).map((part, index) => {
    const start = at;
    at += part.length;
    return index % 2 === 1 ? <mark key={start}>{part}</mark> : part;
  });
}
