/** Merges messages that differ only in names, so that 64 hosts with the same failure produce one sentence. */
import { isList, isMessage, type Message, type MessageValue, msg, type Text } from './message.js';

/** A text, and the host, node or container names in it. */
export interface NamedText {
  readonly text: Text;
  readonly own: readonly string[];
}

/** Returns the same pattern for texts that differ in nothing but their own names. */
export const patternOf = ({ text, own }: NamedText): string =>
  JSON.stringify(text, (_key, value: unknown) =>
    typeof value === 'string' && own.includes(value) ? '\u0000' : value,
  );

/** Created on first use: creating it takes longer than everything else in `raftyard --help`. */
let collator: Intl.Collator | undefined;
const MAX_NAMED = 3;
const MAX_PARTS = 6;

/** Returns whether a name has the next number after another one, as node10 after node9. */
function follows(name: string, previous: string): boolean {
  const [a, b] = [previous, name].map((one) => /^(|.*\D)(\d+)(\D*)$/.exec(one));
  return a != null && b != null && a[1] === b[1] && a[3] === b[3] && Number(a[2]) + 1 === Number(b[2]);
}

/**
 * Formats names for a message. Beyond `most` names, consecutively numbered ones become a range, such as `node1 … node5`.
 * @param parts the number of names and ranges after which the others are counted
 */
export function nameList(
  names: readonly string[],
  most = MAX_NAMED,
  parts = Math.max(most, MAX_PARTS),
): MessageValue {
  collator ??= new Intl.Collator('en', { numeric: true });
  const sorted = [...new Set(names)].sort(collator.compare);
  if (sorted.length <= most) return sorted;
  const runs: string[][] = [];
  for (const name of sorted) {
    const run = runs.at(-1);
    if (run !== undefined && follows(name, run.at(-1) ?? '')) run.push(name);
    else runs.push([name]);
  }
  const all = runs.flatMap((run) => (run.length > MAX_NAMED ? [run] : run.map((name) => [name])));
  const shown = all
    .slice(0, parts)
    .map((run) => (run.length > 1 ? `${run[0]} … ${run.at(-1)}` : `${run[0]}`));
  const rest = all.slice(parts).flat().length;
  return rest === 0 ? shown : [...shown, msg`${rest} more`];
}

/** Merges texts with the same pattern into one that lists their names, as `nameList` does. */
export function mergeTexts(items: readonly NamedText[], most = MAX_NAMED): Text {
  const own = new Set(items.flatMap((one) => one.own));
  const merged = (values: readonly MessageValue[]): MessageValue => {
    const [first = ''] = values;
    if (isMessage(first)) return mergedMessage(first, values.filter(isMessage));
    if (isList(first))
      return first.map((_, index) => merged(values.filter(isList).map((list) => list[index] ?? '')));
    return typeof first === 'string' && own.has(first) ? nameList(values.map(String), most) : first;
  };
  const mergedMessage = (first: Message, all: readonly Message[]): Message => ({
    ...first,
    values: first.values.map((_, index) => merged(all.map(({ values }) => values[index] ?? ''))),
  });
  const texts = items.map(({ text }) => text);
  const [first = ''] = texts;
  return isMessage(first) ? mergedMessage(first, texts.filter(isMessage)) : first;
}

/** Joins several reasons as `a; b`; empty if there are none. */
export function joinReasons([first = '', ...others]: readonly Text[]): Text {
  return others.reduce<Text>((all, one) => msg`${all}; ${one}`, first);
}

/** Appends a reason to a message as `message: reason`, if there is one. */
export const because = (message: Message, reason: Text | undefined): Message =>
  reason === undefined || reason === '' ? message : msg`${message}: ${reason}`;
