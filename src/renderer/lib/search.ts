/**
 * Returns the entries that contain all search terms, ignoring case; all entries if there are no terms. Pure.
 *
 * @param textOf returns the searchable text of an entry
 */
export function matching<T>(
  entries: readonly T[],
  query: string,
  textOf: (entry: T) => string,
): readonly T[] {
  const wanted = query
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '');
  if (wanted.length === 0) return entries;
  return entries.filter((entry) => {
    const text = textOf(entry).toLowerCase();
    return wanted.every((word) => text.includes(word));
  });
}
