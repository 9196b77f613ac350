/** Wildcard patterns of OpenSSH's files. */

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
