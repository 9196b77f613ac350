/** Groups findings that many hosts share, so that a list shows each cause once. */
import { groupBy } from '../group-by.js';
import { patternOf } from './merge.js';
import type { Text } from './message.js';

/** An issue of a plan, a check of a host, or a problem of a running cluster. */
export interface FindingLike {
  readonly severity: string;
  readonly code?: string;
  readonly host?: string;
  readonly node?: string;
  readonly message: Text;
  readonly hint?: Text;
}

/** Show up to three findings without collapsing them. */
const MAX_UNGROUPED = 3;

/** Returns the host or node that a finding is about. */
export const subjectOf = ({ host, node }: FindingLike): string => host ?? node ?? '';

/** Returns the same text for findings that differ only in their own names and addresses. */
export function causeOf(noted: FindingLike): string {
  const { severity, code, host = '', node = '', message, hint = '' } = noted;
  // Do not group these: the user confirms the loss of each server by name.
  if (subjectOf(noted) === '' || code === 'maybe-there') return JSON.stringify(noted);
  const own = [host, node];
  const pattern = [severity, code, patternOf({ text: message, own }), patternOf({ text: hint, own })].join(
    ' ',
  );
  // Ignore each host's address and SSH port. Other numbers, such as free space or days left, distinguish findings.
  if (code === 'host-unreachable') return pattern.replaceAll(/\d+/g, '#');
  return severity === 'confirm' ? pattern : pattern.replaceAll(/\d+(\.\d+){3}/g, '#');
}

/** Returns the items in order, one per group. More than `most` items with the same key are collapsed at the position of the first. */
export function groupSimilar<T>(
  items: readonly T[],
  key: (item: T) => string,
  most = MAX_UNGROUPED,
): (readonly [T, ...T[]])[] {
  const many = [...groupBy(items, key).values()].filter(({ length }) => length > most);
  const groups = new Map(many.flatMap((group) => group.map((item) => [item, group] as const)));
  return [...new Set(items.map((item) => groups.get(item) ?? ([item] as const)))];
}
