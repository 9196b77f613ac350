/** Messages as data: the English template is the ID, and its values stay separate, so that it can be rendered in every language. */

/** A value in a message: text that is the same in every language, a number, another message, or a list of these. */
export type MessageValue = string | number | Message | readonly MessageValue[];

export interface Message {
  /** English, with `{0}`, `{1}` … for the values; the key in every catalogue. */
  readonly template: string;
  readonly values: readonly MessageValue[];
  /** Set by {@link strong}. */
  readonly strong?: true;
}

/** A message, or foreign text (program output, a name) that is shown unchanged. */
export type Text = string | Message;

/** Translated templates by English template; `{0}` stands for the same value in each. */
export type Catalogue = ReadonlyMap<string, string>;

/** List separator of each language. */
const SEPARATOR = { en: ', ', zh: '、' } as const;

/**
 * Creates a message from a template literal: ``msg`${user} could not log in` `` → `{ template: '{0} could not log in', values: [user] }`.
 * Values that need translation must be messages themselves. Where the same English needs different translations, end the template
 * with a context, which is never displayed: ``msg`Plan{#verb}` ``.
 */
export function msg(parts: TemplateStringsArray, ...values: readonly MessageValue[]): Message {
  const template = parts.reduce((all, part, index) => `${all}{${index - 1}}${part}`);
  return new Sentence(template, values);
}

/** Selects the singular or the plural form: ``plural(n, msg`1 host`, msg`${n} hosts`)``. */
export const plural = (count: number, one: Message, other: Message): Message => (count === 1 ? one : other);

/** Marks a value of a message for emphasis. Plain text output ignores the mark. */
export const strong = (value: MessageValue): Message => ({ template: '{0}', values: [value], strong: true });

/** Result of {@link msg}: converts to English in string contexts such as logs. Other processes receive only its data. */
class Sentence implements Message {
  constructor(
    readonly template: string,
    readonly values: readonly MessageValue[],
  ) {}

  toString(): string {
    return render(this);
  }
}

/** Returns a message with other or additional fields. */
export const copyOf = (message: Message, fields: object): Message =>
  Object.assign(new Sentence(message.template, message.values), message, fields);

/** Returns whether a value is a message; checks the shape, because IPC turns messages into plain objects. */
export const isMessage = (value: unknown): value is Message =>
  typeof value === 'object' &&
  value !== null &&
  typeof (value as Partial<Message>).template === 'string' &&
  Array.isArray((value as Partial<Message>).values);

/**
 * Renders a message as text.
 * @param catalogue of the language; missing templates stay English
 */
export function render(text: Text, catalogue?: Catalogue): string {
  if (typeof text === 'string') return text;
  const template = catalogue?.get(text.template) ?? text.template.replace(/\{#\w+\}$/, '');
  const separator = catalogue === undefined ? SEPARATOR.en : SEPARATOR.zh;
  const wordsOf = (value: MessageValue | undefined): string => {
    if (value === undefined) return '';
    if (typeof value === 'number') return String(value);
    return isList(value) ? value.map(wordsOf).join(separator) : render(value, catalogue);
  };
  const filled = template.replace(/\{(\d+)\}/g, (_, index: string) => {
    const value = text.values[Number(index)];
    return catalogue !== undefined && isTranslated(value)
      ? `${EDGE}${wordsOf(value)}${EDGE}`
      : wordsOf(value);
  });
  return catalogue === undefined ? filled : filled.replace(SPACE_AT_EDGE, '').replaceAll(EDGE, '');
}

/** A noncharacter, which marks both ends of a nested message while it is inserted. */
const EDGE = '\ufdd0';
const CHINESE = '[\\p{Script=Han}，。；：？、（）]';
/** Chinese templates have spaces around their placeholders, which suit names and numbers but not Chinese words. */
const SPACE_AT_EDGE = new RegExp(`(?<=${CHINESE})(?:${EDGE} ${EDGE}?| ${EDGE})(?=${CHINESE})`, 'gu');

const isTranslated = (value: MessageValue | undefined): boolean =>
  value !== undefined && (isList(value) ? value.some(isTranslated) : isMessage(value));

/** Returns whether a value of a message is a list of values. */
export const isList = (value: MessageValue): value is readonly MessageValue[] => Array.isArray(value);

/** Returns every message in a value, each before those that it contains. */
export function partsOf(value: MessageValue): Message[] {
  if (isList(value)) return value.flatMap(partsOf);
  return isMessage(value) ? [value, ...partsOf(value.values)] : [];
}

/** Returns a message in English: for logs, journals, files and programs that parse the output. */
export const english = (text: Text): string => render(text);

/** Type of a value after its messages were rendered. */
export type Rendered<T> = T extends Message
  ? string
  : T extends (...args: never[]) => unknown
    ? T
    : T extends readonly unknown[]
      ? { readonly [K in keyof T]: Rendered<T[K]> }
      : T extends object
        ? { readonly [K in keyof T]: Rendered<T[K]> }
        : T;

/** Returns the value with every message in it rendered as text. */
export const renderMessages = <T>(value: T, catalogue?: Catalogue): Rendered<T> =>
  mapMessages(value, (message) => render(message, catalogue)) as Rendered<T>;

/** Returns a copy of any data in which each message is converted. */
export function mapMessages(value: unknown, convert: (message: Message) => unknown): unknown {
  if (isMessage(value)) return convert(value);
  if (Array.isArray(value)) return value.map((entry) => mapMessages(entry, convert));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, entry]) => [key, mapMessages(entry, convert)]));
}
