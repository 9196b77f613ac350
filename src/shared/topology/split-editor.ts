/** Edits a split text: each edit parses and prints only the entry that it changes, or the skeleton. */
import { Document } from 'yaml';
import { msg } from '../text/message.js';
import { list, writtenAt } from './lenient.js';
import { PRINT_OPTIONS } from './serialise.js';
import { PARSE_OPTIONS } from './source.js';
import {
  type Entry,
  indentOf,
  joinValues,
  lineEndOf,
  listPaths,
  markerAt,
  parsePart,
  remember,
  type SplitText,
} from './split-text.js';
import {
  type DocumentPath,
  type DocumentValue,
  type Editor,
  notEditable,
  YamlEditor,
} from './yaml-editor.js';

/** Moves the lines of a list entry to another indentation. */
function indented(text: string, indent: number): string {
  const shift = indent - indentOf(text);
  if (shift === 0) return text;
  return shift > 0
    ? text.replace(/^(?=.)/gm, ' '.repeat(shift))
    : text.replace(new RegExp(`^ {1,${-shift}}`, 'gm'), '');
}

/** The line end and the blank lines at the end of an entry. */
const ENDING = /(?:\r?\n)+$/;

const entryOf = (text: string): Entry => ({ text, value: list(parsePart(text))[0] });

/** Edits a large text by parsing and printing only the hosts and nodes that change. */
export class SplitEditor implements Editor {
  #skeleton: Entry;
  readonly #lists: Map<string, Entry[]>;
  /** The text as it was opened, until the first change: its values are usually known already. */
  #unchanged: SplitText | undefined;

  constructor(split: SplitText) {
    this.#unchanged = split;
    this.#skeleton = split.skeleton;
    this.#lists = new Map([...split.lists].map(([marker, entries]) => [marker, [...entries]]));
  }

  values(): unknown {
    return joinValues(this.#unchanged ?? { skeleton: this.#skeleton, lists: this.#lists });
  }

  has(path: DocumentPath): boolean {
    const found = this.#locate(path);
    if (found === undefined) return writtenAt(this.#skeleton.value, path) !== undefined;
    return writtenAt(found.entries[found.index]?.value, found.rest) !== undefined;
  }

  set(path: DocumentPath, value: DocumentValue): void {
    this.#edit(path, (editor, inner) => editor.set(inner, value));
  }

  delete(path: DocumentPath): boolean {
    const found = this.#locate(path);
    if (found === undefined || (found.rest.length > 0 && found.index in found.entries))
      return this.#edit(path, (editor, inner) => editor.delete(inner));
    if (!(found.index in found.entries)) return false;
    this.#unchanged = undefined;
    found.entries.splice(found.index, 1);
    if (found.entries.length === 0) this.set(path.slice(0, -1), []);
    return true;
  }

  insert(path: DocumentPath, index: number, value: DocumentValue): void {
    const entries = this.#lists.get(markerAt(this.#skeleton.value, path) ?? '');
    if (entries?.[0] === undefined) {
      this.#edit(path, (editor, inner) => editor.insert(inner, index, value));
      return;
    }
    const printed = new Document([value], { ...PARSE_OPTIONS, aliasDuplicateObjects: false }).toString(
      PRINT_OPTIONS,
    );
    const text = indented(printed, indentOf(entries[0].text)).replaceAll('\n', lineEndOf(entries[0].text));
    const at = Math.min(Math.max(0, Math.trunc(index)), entries.length);
    const last = at === entries.length ? entries[at - 1] : undefined;
    // Blank lines after the list stay after it.
    const blank = (ENDING.exec(last?.text ?? '')?.[0] ?? '').replace(/^\r?\n/, '');
    if (last !== undefined && blank !== '') entries[at - 1] = entryOf(last.text.slice(0, -blank.length));
    this.#unchanged = undefined;
    entries.splice(at, 0, entryOf(text + blank));
  }

  toString(): string {
    const lists = new Map<string, readonly Entry[]>();
    let text = this.#skeleton.text;
    for (const path of listPaths(this.#skeleton.value)) {
      const marker = markerAt(this.#skeleton.value, path) ?? '';
      const entries = this.#lists.get(marker);
      if (entries === undefined) continue;
      text = text.replace(new RegExp(`^( *)- ${marker}\\r?\\n`, 'm'), (_, { length }: string) => {
        // Printing the skeleton can change the indentation of a list.
        const moved =
          indentOf(entries[0]?.text ?? '') === length
            ? entries
            : entries.map((entry) => ({ ...entry, text: indented(entry.text, length) }));
        lists.set(marker, moved);
        return moved.map((entry) => entry.text).join('');
      });
    }
    remember(text, {
      skeleton: this.#skeleton,
      lists: new Map([...lists].map(([marker, entries]) => [marker, [...entries]])),
    });
    return text;
  }

  /** Returns the entry of a split list that a path leads into, and the path within it. */
  #locate(path: DocumentPath) {
    const depth = path[0] === 'hosts' ? 1 : 3;
    if (path.length <= depth) return undefined;
    const entries = this.#lists.get(markerAt(this.#skeleton.value, path.slice(0, depth)) ?? '');
    return entries && { entries, index: Number(path[depth]), rest: path.slice(depth + 1) };
  }

  /** Runs an edit on the part of the text that contains a path. */
  #edit<T>(path: DocumentPath, change: (editor: Editor, path: DocumentPath) => T): T {
    const found = this.#locate(path);
    const part = found === undefined ? this.#skeleton : found.entries[found.index];
    if (part === undefined) throw notEditable(msg`there is nothing at ${path.join('.')} that can be changed`);
    const editor = new YamlEditor(part.text);
    const result = change(editor, found === undefined ? path : [0, ...found.rest]);
    const text = editor.toString();
    if (text === part.text) return result;
    this.#unchanged = undefined;
    if (found === undefined) this.#skeleton = { text, value: editor.values() };
    else {
      const ending = ENDING.exec(part.text)?.[0] ?? '';
      const value = list(editor.values())[0];
      found.entries[found.index] = {
        text: indented(text, indentOf(part.text)).replace(ENDING, ending),
        value,
      };
    }
    return result;
  }
}
