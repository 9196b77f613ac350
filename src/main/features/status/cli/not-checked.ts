/** Prints what `status`, `watch` and `doctor` could not check. */
import type { LiveProblem } from '../../../../shared/live/index.js';
import { notCheckedHints } from '../../../../shared/live/remedies.js';
import type { GapMessage } from '../../../../shared/live/rules/gaps.js';
import { isMessage, type MessageValue, msg } from '../../../../shared/text/index.js';
import { isList } from '../../../../shared/text/message.js';
import { type Style, width } from '../../../cli/print/style.js';

const COLUMNS = 80;

function subjectsOf({ values: [what = ''] }: GapMessage): readonly MessageValue[] {
  const subjects = isMessage(what) ? (what.values[0] ?? '') : what;
  return isList(subjects) ? subjects : [subjects];
}

/** Returns the subjects in one line, as many as fit. Failed reads come first and are marked, so that the usual gaps cannot hide them. */
function summaryLine(gaps: readonly GapMessage[], style: Style): string {
  const { say } = style;
  const namesIn = (some: readonly GapMessage[]): string[] =>
    some.flatMap(subjectsOf).map((subject) => say(msg`${subject}`));
  const unreadable = new Set(namesIn(gaps.filter(({ isUnreadable }) => isUnreadable)));
  const names = [...new Set([...unreadable, ...namesIn(gaps)])].map((name) =>
    unreadable.has(name) ? msg`${name} (unreadable)` : name,
  );
  const lineWith = (count: number): string =>
    say(
      count === names.length
        ? msg`Not checked: ${names} (see --verbose)`
        : msg`Not checked: ${names.slice(0, count)} and ${names.length - count} more (see --verbose)`,
    );
  let count = 1;
  while (count < names.length && width(lineWith(count + 1)) <= COLUMNS) count += 1;
  return unreadable.size > 0 ? style('yellow', lineWith(count)) : lineWith(count);
}

/** Returns one line for the `unchecked` notes among the problems; with `verbose`, each of them with its reason, and their hints. */
export function notCheckedLines(problems: readonly LiveProblem[], style: Style, verbose: boolean): string[] {
  const notes = problems.filter(({ code }) => code === 'unchecked');
  const gaps = notes.map(({ message }) => message);
  if (gaps.length === 0) return [];
  if (!verbose) return [summaryLine(gaps, style)];
  const details = new Set(style.say([...gaps, ...notCheckedHints(notes)]));
  return [style.say(msg`Not checked:`), ...[...details].map((line) => `  ${line}`)];
}
