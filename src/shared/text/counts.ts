/** Counts with singular and plural nouns. */
import { type Message, msg, plural, type Text } from './message.js';

/** Returns `1 change` or `2 changes`. */
export const changesIn = (n: number): Message => plural(n, msg`1 change`, msg`${n} changes`);
/** Returns `1 failure` or `2 failures`. */
export const failuresIn = (n: number): Message => plural(n, msg`1 failure`, msg`${n} failures`);
/** Returns `1 file` or `2 files`. */
export const filesIn = (n: number): Message => plural(n, msg`1 file`, msg`${n} files`);
/** Returns `1 host` or `2 hosts`. */
export const hostsIn = (n: number): Message => plural(n, msg`1 host`, msg`${n} hosts`);
/** Returns `1 rule` or `2 rules`. */
export const rulesIn = (n: number): Message => plural(n, msg`1 rule`, msg`${n} rules`);
/** Returns `1 secret` or `2 secrets`. */
export const secretsIn = (n: number): Message => plural(n, msg`1 secret`, msg`${n} secrets`);
/** Returns `1 server` or `2 servers`. */
export const serversIn = (n: number): Message => plural(n, msg`1 server`, msg`${n} servers`);
/** Returns `1 step` or `2 steps`. */
export const stepsIn = (n: number): Message => plural(n, msg`1 step`, msg`${n} steps`);
/** Returns the message with the number of collapsed findings. */
export const moreSimilar = (n: number): Message => msg`${n} more like this`;

/** Returns `a`, `a and b` or `a, b and c`; `many` for more names. */
export function namesOr(names: readonly Text[], many: Message): Text {
  const last = names.at(-1) ?? '';
  if (names.length > 3) return many;
  return names.length > 1 ? msg`${names.slice(0, -1)} and ${last}` : last;
}

/** Returns the first items of a list, and the number of the others. */
export const firstOf = (items: readonly Text[], most = 10): readonly Text[] =>
  items.length <= most ? items : [...items.slice(0, most), msg`${items.length - most} more`];
