/** Describes a live state by its differences from the previous one, because copying a large state blocks the window. Pure. */

/** A new value; changed entries of an object or a list; or a range of a list that is replaced. */
export type Patch =
  | { readonly value: unknown }
  | { readonly entries: readonly (readonly [key: string, Patch])[] }
  | { readonly at: number; readonly remove: number; readonly insert: readonly unknown[] };

type Entries = Readonly<Record<string, unknown>>;

const hasEntries = (value: unknown): value is Entries => typeof value === 'object' && value !== null;

function splice(before: readonly unknown[], after: readonly unknown[]): Patch {
  const shorter = Math.min(before.length, after.length);
  let at = 0;
  while (at < shorter && patchOf(before[at], after[at]) === null) at += 1;
  let kept = 0;
  while (at + kept < shorter && patchOf(before.at(-1 - kept), after.at(-1 - kept)) === null) kept += 1;
  return { at, remove: before.length - at - kept, insert: after.slice(at, after.length - kept) };
}

/** Returns what turns one JSON value into another; null if they are equal. */
export function patchOf(before: unknown, after: unknown): Patch | null {
  if (Object.is(before, after)) return null;
  if (Array.isArray(before) && Array.isArray(after) && before.length !== after.length)
    return splice(before, after);
  if (!hasEntries(before) || !hasEntries(after) || Array.isArray(before) !== Array.isArray(after))
    return { value: after };
  const keys = Object.keys(after);
  if (keys.length !== Object.keys(before).length || !keys.every((key) => Object.hasOwn(before, key)))
    return { value: after };
  const entries: [string, Patch][] = [];
  for (const key of keys) {
    const patch = patchOf(before[key], after[key]);
    if (patch !== null) entries.push([key, patch]);
  }
  return entries.length === 0 ? null : { entries };
}

/** Applies a patch to a copy. Unchanged parts keep their identity. */
export function patched<T>(before: T, patch: Patch): T {
  if ('at' in patch) {
    const list = before as readonly unknown[];
    return [...list.slice(0, patch.at), ...patch.insert, ...list.slice(patch.at + patch.remove)] as T;
  }
  // JSON drops a `value` that is undefined.
  if (!('entries' in patch)) return patch.value as T;
  const changed = Object.fromEntries(
    patch.entries.map(([key, inner]) => [key, patched((before as Entries)[key], inner)]),
  );
  return Array.isArray(before) ? (Object.assign([...before], changed) as T) : { ...before, ...changed };
}
