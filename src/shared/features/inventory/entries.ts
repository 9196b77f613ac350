/** What the readers of each format return: hosts as written, not yet validated. */
import type { Message } from '../../text/message.js';
import type { Role } from '../../topology/index.js';

export interface ListProblem {
  readonly line: number;
  readonly severity: 'error' | 'warning';
  readonly message: Message;
}

/** A variable, cell, tag or field, with its name as written. */
export type Pair = readonly [key: string, value: string];

export interface Entry {
  readonly line: number;
  /** May be `user@address:port`, and may contain ranges; empty if the machine has none. */
  readonly address: string;
  readonly name?: string | undefined;
  readonly advertise?: string | undefined;
  readonly user?: string | undefined;
  readonly port?: string | undefined;
  readonly identity?: string | undefined;
  /** The SSH options that name its jump hosts. */
  readonly jump?: string | undefined;
  readonly variables?: readonly Pair[];
  /** Names of its groups with their ancestors, of its output, or of its tags. */
  readonly groups?: readonly string[];
  /** The groups that list it directly. */
  readonly ownGroups?: readonly string[];
  /** Readers leave these three to the rules that all formats share. */
  readonly role?: Role | undefined;
  readonly otherRole?: string | undefined;
  readonly datacenter?: string | undefined;
  /** Whether the list has such a password. Its value is never kept. */
  readonly hasPassword?: boolean;
  readonly hasSudoPassword?: boolean;
}

export type Item = Entry | ListProblem;

/** Returns the problem of a line that was not understood. */
export const error = (line: number, message: Message): ListProblem => ({ line, severity: 'error', message });
/** Returns the problem of a line or value that was left out on purpose, or of a guess. */
export const warning = (line: number, message: Message): ListProblem => ({
  line,
  severity: 'warning',
  message,
});

/** Returns whether a value is what tools and people write for nothing. */
export const isPlaceholder = (value: string): boolean =>
  /^([-–—?/]*|[<([]?(#?n\/a|null|nil|nan|none|no value|unknown|undefined|unassigned|not set|pending|tbd)[>)\]]?|\[\]|暂?无|未分配|待定)$/i.test(
    value,
  );

/** Returns a header or variable name in lower case, without spaces and punctuation. */
export const keyOf = (name: string): string => name.toLowerCase().replace(/[^\p{L}\d]/gu, '');

export const wordsOf = (name: string): string[] =>
  name
    .replace(/([a-z])([A-Z])/g, '$1_$2')
    .toLowerCase()
    .split(/[^\p{L}\d]+/u);

/** Returns a function that finds the first line on which a word stands, for formats whose parser keeps no positions. */
export function lineFinder(text: string): (word: string) => number {
  const lines = new Map<string, number>();
  for (const [index, line] of text.split('\n').entries())
    for (const word of line.split(/["'\s,{}]+/))
      if (!lines.has(word.replace(/:$/, ''))) lines.set(word.replace(/:$/, ''), index + 1);
  return (word) => lines.get(word) ?? 1;
}
