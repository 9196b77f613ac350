/** Adds and removes entries of a document's `mute`. */
import { isMap, isNode, isScalar, isSeq } from 'yaml';
import { type Mute, mutesExcept, muteText } from '../values/mutes.js';
import { equal } from './compare.js';
import { edit } from './document.js';
import { fields, list } from './lenient.js';
import { readSource } from './source.js';

interface Change {
  readonly add?: readonly Mute[];
  readonly remove?: readonly Mute[];
}

/** Changes whole lines, so that a comment stays with its entry. Returns undefined unless each entry begins a line. */
function inLines(text: string, removed: readonly number[], added: readonly Mute[]): string | undefined {
  const { contents } = readSource(text).document ?? {};
  if (!isMap(contents)) return undefined;
  const eol = text.includes('\r\n') ? '\r\n' : '\n';
  const lines = text.split(eol);
  const lineAt = (offset: number): number => text.slice(0, offset).split(eol).length - 1;
  const indentOf = (line = ''): string | undefined => /^( *)- /.exec(line)?.[1];
  const entries = (indent = '  '): string[] => added.map((mute) => `${indent}- ${muteText(mute)}`);
  const { key, value } = contents.items.find((one) => isScalar(one.key) && one.key.value === 'mute') ?? {};
  if (!isScalar(key))
    return [...(lines.at(-1) === '' ? lines.slice(0, -1) : lines), 'mute:', ...entries(), ''].join(eol);
  if (!isSeq(value) || (value.flow && value.items.length > 0)) return undefined;
  const head = lineAt(key.range?.[0] ?? 0);
  const spans = value.items.map((item) => {
    const last = isMap(item) && !item.flow ? item.items.at(-1)?.value : item;
    const [start, end] = [item, last].map((node, index) => (isNode(node) && node.range?.[index]) || 0);
    return { first: lineAt(start ?? 0), last: lineAt(end ?? 0) };
  });
  const isRemoved = (line: number): boolean =>
    removed.some((index) => line >= (spans[index]?.first ?? 0) && line <= (spans[index]?.last ?? -1));
  const end = spans.at(-1)?.last ?? head;
  const isEmpty = added.length === 0 && removed.length === spans.length;
  return lines
    .flatMap((line, at) => {
      const kept = at === head ? line.replace(/:( *\[ *\])?/, isEmpty ? ': []' : ':') : line;
      return [
        ...(isRemoved(at) || kept === 'mute: []' ? [] : [kept]),
        ...(at === end ? entries(indentOf(lines[spans[0]?.first ?? head])) : []),
      ];
    })
    .join(eol);
}

/**
 * Returns a document with these changes. New entries follow the others, one to a line, and a comment on the line of a removed one goes with it.
 * @throws RaftyardError `invalid-topology` when the text is not readable YAML
 */
export function withMutes(text: string, { add = [], remove = [] }: Change): string {
  const { mute, ...others } = fields(readSource(text).value);
  const before = list(mute).map((entry): Mute => fields(entry));
  const unwanted = new Set(remove.map(muteText));
  const removed = before.flatMap((entry, index) => (unwanted.has(muteText(entry)) ? index : []));
  const kept = before.filter((_, index) => !removed.includes(index));
  const added = mutesExcept(add, kept);
  if (removed.length + added.length === 0) return text;
  const changed = inLines(text, removed, added);
  if (changed !== undefined) {
    const { value, report } = readSource(changed);
    const after = { mute: [], ...fields(value) };
    if (!report.hasErrors && equal(after, { ...others, mute: [...kept, ...added] })) return changed;
  }
  return edit(text, (document) => {
    for (const entry of added) document.insert(['mute'], Number.POSITIVE_INFINITY, { ...entry });
    for (const index of removed.toReversed()) document.delete(['mute', index]);
  });
}
