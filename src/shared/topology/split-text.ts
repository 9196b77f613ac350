/**
 * Splits a large text at the entries of `hosts` and `nodes`, so that after an edit only the changed entries are parsed. The rest of the text
 * is the skeleton, in which one marker entry stands for each list.
 */
import { oncePer } from '../memo.js';
import { MAX_HOSTS, MAX_TEXT } from '../values/index.js';
import { type Fields, fields, list, writtenAt } from './lenient.js';
import type { Path } from './report.js';
import { readSource } from './source.js';
import { acceptSpellings } from './typing-slips.js';

/** Shorter texts are parsed whole: that takes some 20 ms. */
export const SPLIT_FROM = 16_000;
/** If more text than this has changed, the split is abandoned. */
const MAX_PARSED = 64_000;
const MARKER = 'raftyard-list-';

/** A list entry with the comments above it, as whole lines. */
export interface Entry {
  readonly text: string;
  readonly value: unknown;
}

export interface SplitText {
  readonly skeleton: Entry;
  /** By marker. */
  readonly lists: ReadonlyMap<string, readonly Entry[]>;
}

const LIST_KEY = /^(?:hosts|( *(?:- +)?)nodes):[ \t]*(?:[ \t]#.*)?\r?$/gm;
const [SPACE, HASH, DASH] = [32, 35, 45];

/**
 * Returns the offsets at which the entries of a block list begin, followed by its end; empty if no such list begins at the offset.
 * @param keyColumn the entries may not be indented less
 */
function entryOffsets(text: string, from: number, keyColumn: number): number[] {
  const offsets: number[] = [];
  let indent = -1;
  // Start of the comments that are not indented into the previous entry.
  let comments = -1;
  let line = from;
  for (; line < text.length; line = text.indexOf('\n', line) + 1) {
    let at = line;
    while (text.charCodeAt(at) === SPACE) at++;
    const [first, column] = [text.charCodeAt(at), at - line];
    if (first === 10 || first === 13) continue;
    if (indent >= 0 && column > indent) comments = -1;
    else if (first === HASH) comments = comments < 0 ? line : comments;
    else if (
      first === DASH &&
      text.charCodeAt(at + 1) <= SPACE &&
      (indent < 0 ? column >= keyColumn : column === indent)
    ) {
      // Comments above the first entry describe the list.
      offsets.push(indent < 0 || comments < 0 ? line : comments);
      [indent, comments] = [column, -1];
    } else break;
  }
  return offsets.length === 0 ? [] : [...offsets, comments < 0 ? line : comments];
}

/** Returns the indentation of the first list entry in a text. */
export const indentOf = (text: string): number => /^( *)-/m.exec(text)?.[1]?.length ?? 0;

/** Returns the line end that a text uses. */
export const lineEndOf = (text: string): string => (text.includes('\r\n') ? '\r\n' : '\n');

function cut(text: string): { skeleton: string; lists: Map<string, string[]> } {
  const lists = new Map<string, string[]>();
  let [skeleton, from] = ['', 0];
  LIST_KEY.lastIndex = 0;
  for (let key = LIST_KEY.exec(text); key !== null; key = LIST_KEY.exec(text)) {
    const offsets = entryOffsets(text, text.indexOf('\n', key.index) + 1, key[1]?.length ?? 0);
    const entries = offsets.slice(1).map((end, i) => text.slice(offsets[i], end));
    if (entries[0] === undefined) continue;
    const marker = `${MARKER}${lists.size}`;
    lists.set(marker, entries);
    skeleton += `${text.slice(from, offsets[0])}${' '.repeat(indentOf(entries[0]))}- ${marker}${lineEndOf(entries[0])}`;
    from = offsets.at(-1) ?? text.length;
    LIST_KEY.lastIndex = from;
  }
  return { skeleton: skeleton + text.slice(from), lists };
}

/** Parses a part of a text; undefined if it has an error. */
export function parsePart(text: string): unknown {
  const { value, report } = readSource(text);
  return report.hasErrors ? undefined : value;
}

/** Returns the marker that stands for the list at a path; undefined if there is none. */
export function markerAt(skeleton: unknown, path: Path): string | undefined {
  const [first, second] = list(writtenAt(skeleton, path));
  return typeof first === 'string' && first.startsWith(MARKER) && second === undefined ? first : undefined;
}

/** Returns the paths of the lists that can be split. */
export const listPaths = (skeleton: unknown): Path[] => [
  ['hosts'],
  ...list(fields(skeleton)['datacenters']).map((_, index) => ['datacenters', index, 'nodes']),
];

/** Returns the values of the whole text. */
export const joinValues = oncePer(({ skeleton, lists }: SplitText): Fields => {
  const top = fields(skeleton.value);
  const filled = (owner: unknown, key: string): unknown => {
    const entries = lists.get(markerAt(owner, [key]) ?? '');
    return entries === undefined ? owner : { ...fields(owner), [key]: entries.map(({ value }) => value) };
  };
  const datacenters = top['datacenters'];
  return fields(
    acceptSpellings({
      ...fields(filled(top, 'hosts')),
      ...(Array.isArray(datacenters) ? { datacenters: datacenters.map((one) => filled(one, 'nodes')) } : {}),
    }),
  );
});

/** The texts that were split or written last, newest first. The entries of the newest are not parsed again; the others serve undo and redo. */
let recent: readonly { readonly text: string; readonly split: SplitText }[] = [];
const MAX_RECENT = 4;

/** Keeps the parts of a text for the next call of {@link splitText}. */
export function remember(text: string, split: SplitText): void {
  recent = [{ text, split }, ...recent.filter((other) => other.split !== split)].slice(0, MAX_RECENT);
}

/** Returns the entries of a list. Those that are in the previous list keep their values; `read` provides the others. */
function entriesOf(
  texts: readonly string[],
  before: readonly Entry[],
  read: (text: string, index: number) => unknown,
): Entry[] {
  const shift = before.length - texts.length;
  let known: ReadonlyMap<string, Entry> | undefined;
  return texts.map((text, index) => {
    const near = before[index]?.text === text ? before[index] : before[index + shift];
    if (near?.text === text) return near;
    known ??= new Map(before.map((entry) => [entry.text, entry]));
    return known.get(text) ?? { text, value: read(text, index) };
  });
}

/** @param read returns the value of a changed entry, or undefined to abandon the split */
function split(text: string, read: (entry: string, path: Path) => unknown): SplitText | undefined {
  if (text.length < SPLIT_FROM || text.length > MAX_TEXT || text.includes(MARKER) || /\r(?!\n)/.test(text))
    return undefined;
  const parts = cut(text.endsWith('\n') ? text : text + lineEndOf(text));
  if (parts.lists.size === 0 || parts.skeleton.length > MAX_PARSED) return undefined;
  const before = recent[0]?.split;
  const skeleton =
    before?.skeleton.text === parts.skeleton
      ? before.skeleton
      : { text: parts.skeleton, value: parsePart(parts.skeleton) };
  const lists = new Map<string, readonly Entry[]>();
  for (const path of listPaths(skeleton.value)) {
    const marker = markerAt(skeleton.value, path) ?? '';
    const texts = parts.lists.get(marker);
    if (texts === undefined || texts.length > MAX_HOSTS) continue;
    const previous = before?.lists.get(markerAt(before.skeleton.value, path) ?? '') ?? [];
    const entries = entriesOf(texts, previous, (entry, index) => read(entry, [...path, index]));
    if (entries.some(({ value }) => value === undefined)) return undefined;
    lists.set(marker, entries);
  }
  // A marker elsewhere comes from lines that only look like one of the lists, as in a block of text.
  if (lists.size !== parts.lists.size) return undefined;
  const made = { skeleton, lists };
  remember(text, made);
  return made;
}

/** Prepares a text that was parsed whole for {@link splitText}. @param values those of the text */
export function prepareSplit(text: string, values: unknown): void {
  recent = [];
  split(text, (_, path) => writtenAt(values, path));
}

/**
 * Returns the parts of a text that differs little from the last prepared or split one. Returns undefined for any other text, for one with an
 * error in a changed part, and if the lists are not written as blocks.
 */
export function splitText(text: string): SplitText | undefined {
  if (recent.length === 0) return undefined;
  const known = recent.find((one) => one.text === text)?.split;
  if (known !== undefined) {
    remember(text, known);
    return known;
  }
  let budget = MAX_PARSED;
  return split(text, (entry) => {
    budget -= entry.length;
    const values = budget < 0 ? [] : list(parsePart(entry));
    return values.length === 1 ? values[0] : undefined;
  });
}
