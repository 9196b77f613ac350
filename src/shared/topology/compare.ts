/** Compares the values and comments of documents. */
import { Lexer } from 'yaml';
import { isFields } from './lenient.js';

/** Returns the value of a key, never an inherited one such as `constructor`. */
export const own = (mapping: unknown, key: string): unknown =>
  isFields(mapping) && Object.hasOwn(mapping, key) ? mapping[key] : undefined;

/** Returns a text that is the same for equal values, whatever the order of their keys. */
export const fingerprint = (value: unknown): string =>
  JSON.stringify(value, (_, one: unknown) =>
    isFields(one) ? Object.fromEntries(Object.entries(one).sort(([a], [b]) => (a < b ? -1 : 1))) : one,
  ) ?? '';

/** Compares values, ignoring the order of keys. */
export const equal = (a: unknown, b: unknown): boolean => a === b || fingerprint(a) === fingerprint(b);

/** Returns the comments of a YAML text, in order. */
export const commentsOf = (text: string): string[] =>
  [...new Lexer().lex(text)].filter((token) => token.startsWith('#')).map((comment) => comment.trimEnd());
