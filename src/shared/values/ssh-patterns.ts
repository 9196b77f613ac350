/** Wildcard patterns of OpenSSH's files. */
import { groupBy } from '../group-by.js';

/** Returns whether a text matches a pattern in which `*` stands for any characters and `?` for one. */
export function matchesPattern(pattern: string, text: string, flags: '' | 'i' = ''): boolean {
  const source = pattern
    .replace(/[.+^${}()|[\]\\]/g, '\\$&')
    .replace(/\*+/g, '.*')
    .replaceAll('?', '.');
  return new RegExp(`^${source}$`, `s${flags}`).test(text);
}

/** Returns whether a list of patterns matches a text: at least one does, and no negated one (`!pattern`). */
export function matchesAny(patterns: readonly string[], text: string): boolean {
  const negated = patterns.some(
    (pattern) => pattern.startsWith('!') && matchesPattern(pattern.slice(1), text),
  );
  return !negated && patterns.some((pattern) => !pattern.startsWith('!') && matchesPattern(pattern, text));
}

/** Returns the longest part of a pattern without wildcards, which every text that it matches contains. */
const literalPart = (pattern: string): string =>
  pattern.split(/[*?]/).reduce((longest, part) => (part.length > longest.length ? part : longest));

/** Returns a function that finds the blocks whose patterns may match some names, in order. Trying every block for each name takes quadratic time. */
export function blockFinder<T>(blocks: readonly T[], patternsOf: (block: T) => readonly string[]) {
  const parts = blocks.flatMap((block, index) =>
    patternsOf(block).map((pattern) => ({ part: literalPart(pattern), index })),
  );
  const byPart = groupBy(parts, ({ part }) => part);
  const lengths = [...new Set(parts.map(({ part }) => part.length))];
  const partsOf = (name: string): string[] =>
    lengths.flatMap((length) =>
      Array.from({ length: name.length - length + 1 }, (_, at) => name.slice(at, at + length)),
    );
  return (...names: string[]): T[] => {
    const found = [...new Set(names.flatMap(partsOf))].flatMap((part) => byPart.get(part) ?? []);
    return [...new Set(found.map(({ index }) => index))]
      .sort((a, b) => a - b)
      .flatMap((index) => blocks[index] ?? []);
  };
}
