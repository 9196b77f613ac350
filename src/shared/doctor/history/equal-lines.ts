/** Tells which log lines are errors, and which of them say the same. */
import { groupBy } from '../../group-by.js';

/** Raftyard's port tests open a connection and close it at once. */
const PORT_TEST =
  /stream label header|failed to receive: EOF|failed to read (first )?byte.*EOF|TLS handshake error from \S+ EOF/;
/** The requests with which Raftyard reads a cluster. A token may be denied some of them, and an old Consul lacks others. */
const OWN_REQUEST =
  /Request error:.*\burl="?\/v1\/(agent\/(self|members|metrics|monitor|host|checks|services)\b|(operator|status|coordinate|internal)\/|acl\/token\/self|session\/list|health\/state\/|catalog\/(nodes|datacenters)\b)/;

export const isError = (text: string): boolean => /^\[(ERROR|ERR)\]/.test(text);
export const isWarning = (text: string): boolean => text.startsWith('[WARN]');

/** Returns whether Raftyard's own tests and requests cause such a line. */
export const isOwnProbe = (text: string): boolean =>
  PORT_TEST.test(text) ||
  text.includes('/v1/internal/acl/authorize') ||
  (OWN_REQUEST.test(text) && !/\bmethod=(PUT|POST|DELETE)/.test(text));

/** Returns what lines have in common that differ only in numbers, or in the key or name that a request was for. */
export const lineKey = (text: string): string =>
  text
    .replace(/(\b(?:url|logUrl)="?\/v1\/\w+)\S*/, '$1')
    .replace(/\w+/g, (word) => (/\d/.test(word) ? word.replace(/[\da-f]/g, '') : word))
    .replace(/[^A-Za-z\u0080-\uffff]+|\b[nµm]?s\b/g, '');

/** Returns the errors and warnings that Raftyard did not cause, as groups of equal lines in their given order. The largest group is first. */
export function equalErrors<T extends { readonly text: string }>(lines: readonly T[]): [T, ...T[]][] {
  const errors = lines.filter(({ text }) => (isError(text) || isWarning(text)) && !isOwnProbe(text));
  return [...groupBy(errors, ({ text }) => lineKey(text)).values()].sort((a, b) => b.length - a.length);
}
