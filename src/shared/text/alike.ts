/** Finds what many hosts have in common, so that a list of findings tells one cause once. */
import { groupBy } from '../group-by.js';
import type { Text } from './message.js';
import { patternOf } from './together.js';

/** An issue of a plan, a check of a host, or a problem of a running cluster. */
export interface Noted {
  readonly severity: string;
  readonly code?: string;
  readonly host?: string;
  readonly node?: string;
  readonly message: Text;
  readonly hint?: Text;
}

/** As many are read faster than unfolded. */
const MOST_APART = 3;

/** Returns whom a finding is about. */
export const subjectOf = ({ host, node }: Noted): string => host ?? node ?? '';

/** Returns the same text for findings that differ only in their own names and addresses. */
export function causeOf(noted: Noted): string {
  const { severity, code, host = '', node = '', message, hint = '' } = noted;
  // The loss of each server is confirmed by its own name.
  if (subjectOf(noted) === '' || code === 'maybe-there') return JSON.stringify(noted);
  const own = [host, node];
  const pattern = [severity, code, patternOf({ text: message, own }), patternOf({ text: hint, own })].join(
    ' ',
  );
  // Each host has its own address and SSH port. Other numbers, such as free space or days left, are what a finding tells.
  if (code === 'host-unreachable') return pattern.replaceAll(/\d+/g, '#');
  return severity === 'confirm' ? pattern : pattern.replaceAll(/\d+(\.\d+){3}/g, '#');
}

/** Returns items in their order, each in a group of its own; many with the same key are one group, at the place of the first. */
export function folded<T>(items: readonly T[], key: (item: T) => string): (readonly [T, ...T[]])[] {
  const many = [...groupBy(items, key).values()].filter(({ length }) => length > MOST_APART);
  const groups = new Map(many.flatMap((group) => group.map((item) => [item, group] as const)));
  return [...new Set(items.map((item) => groups.get(item) ?? ([item] as const)))];
}
