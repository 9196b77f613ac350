/** Three-way merge of the values of documents. */

import { equal, own } from '../../topology/compare.js';
import { type Fields, fields, isFields, list } from '../../topology/lenient.js';
import { below, byName, entryOf, isNamedList, keysOf, type Place, TOP, valueText } from './values.js';

export type Side = 'ours' | 'theirs';

/** A key with different values in your document and the applied one. */
export interface Difference {
  /** For example `datacenters[dc1].nodes[n1].role`. */
  readonly key: string;
  /** The value in your document; null if it has none. */
  readonly ours: string | null;
  /** The value in the applied document; null if it has none. */
  readonly theirs: string | null;
}

/** Returns the side that wins a conflict; undefined leaves it open. */
export type Choose = (key: string) => Side | undefined;

/** Lists of words whose order has no meaning, so that both sides can add and remove entries. */
const isSet = ({ pattern }: Place): boolean =>
  /^(applications\[\]\.(hosts|services|keys\.(read|write))|datacenters\[\]\.nodes\[\]\.services\[\]\.tags)$/.test(
    pattern,
  );

const difference = ({ key }: Place, ours: unknown, theirs: unknown): Difference => ({
  key,
  ours: ours === undefined ? null : valueText(ours),
  theirs: theirs === undefined ? null : valueText(theirs),
});

/** Returns where two values differ. The order of named entries does not count. */
export function differences(ours: unknown, theirs: unknown, place = TOP): Difference[] {
  if (equal(ours, theirs)) return [];
  if (isNamedList(place)) {
    const [mine, other] = [byName(ours), byName(theirs)];
    return [...new Set([...mine.keys(), ...other.keys()])].flatMap((name) =>
      differences(mine.get(name), other.get(name), entryOf(place, name)),
    );
  }
  if (isFields(ours) && isFields(theirs))
    return keysOf(ours, theirs).flatMap((key) =>
      differences(own(ours, key), own(theirs, key), below(place, key)),
    );
  if (isSet(place) && equal(list(ours).toSorted(), list(theirs).toSorted())) return [];
  return [difference(place, ours, theirs)];
}

/**
 * Merges the changes from `base` to `theirs` into `ours`. An open conflict keeps our value.
 *
 * Without a base, nothing tells who changed a value. What only they have is added, and every other difference is a conflict: an entry
 * that only we have may be one that they removed on purpose.
 */
export function mergeValues(
  base: Fields | undefined,
  ours: Fields,
  theirs: Fields,
  choose: Choose,
): { readonly merged: Fields; readonly conflicts: readonly Difference[] } {
  const conflicts: Difference[] = [];
  const merge = (old: unknown, mine: unknown, other: unknown, place: Place): unknown => {
    const same = (a: unknown, b: unknown): boolean => differences(a, b, place).length === 0;
    if (same(mine, other) || (base !== undefined && same(old, other))) return mine;
    if (isNamedList(place)) {
      const [before, a, b] = [byName(old), byName(mine), byName(other)];
      const entries = [...new Set([...a.keys(), ...b.keys()])].flatMap(
        (name) => merge(before.get(name), a.get(name), b.get(name), entryOf(place, name)) ?? [],
      );
      return entries.length > 0 ? entries : undefined;
    }
    if (isFields(mine) && isFields(other) && (old === undefined || isFields(old)))
      return Object.fromEntries(
        keysOf(mine, other)
          .map((key) => [key, merge(own(old, key), own(mine, key), own(other, key), below(place, key))])
          .filter(([, value]) => value !== undefined),
      );
    if (same(old, mine)) return other;
    if (isSet(place) && base !== undefined) {
      const [before, a, b] = [list(old), list(mine), list(other)];
      const words = [...new Set([...a, ...b])].filter(
        (word) => !before.includes(word) || (a.includes(word) && b.includes(word)),
      );
      return words.length > 0 ? words : undefined;
    }
    conflicts.push(difference(place, mine, other));
    return choose(place.key) === 'theirs' ? other : mine;
  };
  return { merged: fields(merge(base, ours, theirs, TOP)), conflicts };
}
