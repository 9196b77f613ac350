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

/** Formats names for a message: all of them if there are few, otherwise the first and the last. */
export function nameList(names: readonly string[], most = MAX_NAMED): MessageValue {
  collator ??= new Intl.Collator('en', { numeric: true });
  const sorted = [...new Set(names)].sort(collator.compare);
  return sorted.length <= most ? sorted : `${sorted[0]} … ${sorted.at(-1)}`;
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
