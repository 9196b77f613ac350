/** Avoids repeating, for each host, work that is the same for all of them. */

/** Returns a function that computes its result once for each object. The objects must not change. */
export function oncePer<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const known = new WeakMap<Key, { readonly value: Value }>();
  return (key) => {
    const entry = known.get(key) ?? { value: compute(key) };
    known.set(key, entry);
    return entry.value;
  };
}

/** Returns a function that replaces texts by the first equal ones that it was given, so that each is in memory once. */
export function textPool(): (texts: readonly string[]) => string[] {
  const known = new Map<string, string>();
  return (texts) =>
    texts.map((text) => {
      const first = known.get(text);
      if (first === undefined) known.set(text, text);
      return first ?? text;
    });
}
