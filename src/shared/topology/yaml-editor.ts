/** Edits YAML text: comments, order and, if possible, every other byte are kept. */
import { type Document, isCollection, isNode, isScalar, isSeq, parseDocument, Scalar, visit } from 'yaml';
import { RaftyardError } from '../errors.js';
import { type Message, msg } from '../text/message.js';
import { commentsOf, equal } from './compare.js';
import { isFields } from './lenient.js';
import { rewrite } from './rewrite.js';
import { PRINT_OPTIONS } from './serialise.js';
import { PARSE_OPTIONS, readSource, valuesOf } from './source.js';

export type DocumentPath = readonly (string | number)[];
export type DocumentScalar = string | number | boolean;
/** Values that can be written into a document. */
export type DocumentValue =
  DocumentScalar | readonly DocumentValue[] | { readonly [key: string]: DocumentValue };

const isPlain = (value: DocumentValue): value is DocumentScalar => typeof value !== 'object';

/** The edits that `TopologyDocument` describes, on the values as written. */
export interface Editor {
  values(): unknown;
  has(path: DocumentPath): boolean;
  set(path: DocumentPath, value: DocumentValue): void;
  delete(path: DocumentPath): boolean;
  insert(path: DocumentPath, index: number, value: DocumentValue): void;
  toString(): string;
}

/** Edits any text by parsing all of it. */
export class YamlEditor implements Editor {
  /** The text as it was opened. */
  readonly #text: string;
  /** The parsed text as it was opened. */
  #opened: Document | undefined;
  /** The parsed text with all changes so far. */
  #document: Document | undefined;
  /** Scalars to replace in the text, by their offset in it. */
  readonly #splices = new Map<number, { readonly end: number; readonly written: string }>();
  /** Whether a change is more than such a replacement, so that the whole document is printed again. */
  #reshaped = false;

  constructor(text: string) {
    this.#text = text;
  }

  values(): unknown {
    return valuesOf(this.#parse());
  }

  has(path: DocumentPath): boolean {
    return this.#parse().hasIn(path);
  }

  toString(): string {
    if (this.#reshaped) return this.#inOwnLayout(this.#print(this.#parse()));
    let [text, from] = ['', 0];
    for (const [start, { end, written }] of [...this.#splices].sort(([a], [b]) => a - b)) {
      text += this.#text.slice(from, start) + written;
      from = end;
    }
    return text + this.#text.slice(from);
  }

  set(path: DocumentPath, value: DocumentValue): void {
    const document = this.#parse();
    if (isPlain(value) && this.#splice(document, path, value)) return;
    this.#edit(path, () => {
      const before = document.getIn(path, true);
      if (isPlain(value) && isScalar(before)) {
        before.value = value;
        return;
      }
      const node = document.createNode(value, { aliasDuplicateObjects: false });
      if (isCollection(before) || isScalar(before)) {
        node.commentBefore = before.commentBefore ?? null;
        node.comment = before.comment ?? null;
      }
      openEmpty(document, path.slice(0, -1));
      document.setIn(path, node);
    });
  }

  delete(path: DocumentPath): boolean {
    const document = this.#parse();
    return this.#edit(path, () => document.deleteIn(path));
  }

  /**
   * Removes an entry of a list, and leaves its comments in its place.
   *
   * @param label precedes the comments beside and inside the entry, which would otherwise seem to describe the next one
   */
  deleteKeepingComments(path: DocumentPath, index: number, label: string): void {
    const list = this.#parse().getIn(path, true);
    this.#edit(path, () => {
      if (!isSeq(list)) throw notEditable(msg`there is no list at ${path.join('.')}`);
      const [removed] = list.items.splice(index, 1);
      if (!isNode(removed)) return;
      const lines = [removed.commentBefore];
      removed.commentBefore = null;
      visit(removed, {
        Node: (_key, { commentBefore, comment }) => {
          for (const text of [commentBefore, comment]) if (text) lines.push(` ${label}:${text}`);
        },
      });
      const joined = (...parts: (string | null | undefined)[]) => parts.filter(Boolean).join('\n') || null;
      const next = list.items[index];
      if (isNode(next)) next.commentBefore = joined(...lines, next.commentBefore);
      else list.comment = joined(...lines, list.comment);
    });
  }

  insert(path: DocumentPath, index: number, value: DocumentValue): void {
    const document = this.#parse();
    const list = document.getIn(path, true);
    if (list === undefined || (isScalar(list) && list.value === null)) {
      this.set(path, [value]);
      return;
    }
    this.#edit(path, () => {
      if (!isSeq(list)) throw notEditable(msg`there is no list at ${path.join('.')}`);
      const at = Math.min(Math.max(0, Math.trunc(index)), list.items.length);
      const node = document.createNode(value, { aliasDuplicateObjects: false });
      const next = list.items[0];
      // A comment above the list's first entry belongs to that entry, not to the one put before it.
      if (at === 0 && isCollection(next) && typeof list.commentBefore === 'string') {
        next.commentBefore = list.commentBefore;
        list.commentBefore = null;
      }
      openEmpty(document, path);
      list.items.splice(at, 0, node);
    });
  }

  #parse(): Document {
    if (this.#document !== undefined) return this.#document;
    // Editing has the same limits and restrictions as reading.
    const source = readSource(this.#text);
    const first = source.report.findings().find((f) => f.severity === 'error');
    if (!source.readable || source.document === undefined) {
      const problem = first?.message ?? msg`it cannot be read`;
      throw notEditable(
        first?.line === undefined
          ? problem
          : msg`${problem} (line ${first.line}, column ${first.column ?? 1})`,
      );
    }
    this.#opened = source.document;
    this.#document = source.document.clone();
    return this.#document;
  }

  /** `change` returns false if it changed nothing; it throws before it changes anything. */
  #edit(path: DocumentPath, change: () => unknown): boolean {
    if (path.length === 0) throw notEditable(msg`the whole document cannot be replaced`);
    try {
      const changed = change() !== false;
      this.#reshaped ||= changed;
      return changed;
    } catch (error) {
      if (error instanceof RaftyardError) throw error;
      throw notEditable(msg`there is nothing at ${path.join('.')} that can be changed`, error);
    }
  }

  /**
   * Printing normalizes indentation and spacing. A document with another layout is therefore changed in place, provided that this gives the
   * same values and comments.
   */
  #inOwnLayout(printed: string): string {
    const values = this.values();
    if (!isFields(values) || this.#opened === undefined || this.#print(this.#opened) === this.#text)
      return printed;
    const kept = rewrite(this.#text, values);
    const { value, report } = readSource(kept);
    const isSame = !report.hasErrors && equal(value, values) && equal(commentsOf(kept), commentsOf(printed));
    return isSame ? kept : printed;
  }

  #print(document: Document): string {
    try {
      const printed = document.toString(PRINT_OPTIONS);
      return this.#text.includes('\r\n') ? printed.replace(/\n/g, '\r\n') : printed;
    } catch (error) {
      throw notEditable(msg`it cannot be read`, error);
    }
  }

  /** Replaces one value in the text itself; returns false if that is not safe. */
  #splice(document: Document, path: DocumentPath, value: DocumentScalar): boolean {
    const node = document.getIn(path, true);
    if (this.#reshaped || !isScalar(node) || !node.range || node.anchor || node.tag) return false;
    if (
      node.type !== Scalar.PLAIN &&
      node.type !== Scalar.QUOTE_DOUBLE &&
      node.type !== Scalar.QUOTE_SINGLE
    ) {
      return false;
    }
    const [start, end] = node.range;
    const old = this.#text.slice(start, end);
    if (start === end || old.includes('\n')) return false;
    const candidates = typeof value === 'string' ? writeText(value, old) : [String(value)];
    for (const written of candidates) {
      // Test inside brackets, where plain scalars are most restricted: a value that parses there parses everywhere.
      const alone = parseDocument(`[${written}]`, PARSE_OPTIONS);
      const scalar = alone.get(0, true);
      if (alone.errors.length > 0 || !isScalar(scalar) || scalar.value !== value) continue;
      this.#splices.set(start, { end, written });
      Object.assign(node, { value, source: scalar.source, type: scalar.type, format: scalar.format });
      return true;
    }
    return false;
  }
}

/** An empty collection can only be written in brackets. Its entries get a line each, so that git can merge them. */
function openEmpty(document: Document, path: DocumentPath): void {
  for (let depth = 1; depth <= path.length; depth++) {
    const node = document.getIn(path.slice(0, depth), true);
    if (!isCollection(node) || node.items.length > 0) continue;
    node.flow = false;
    // After a block, the comment would seem to describe what follows.
    node.commentBefore ??= node.comment ?? null;
    if (node.commentBefore === node.comment) node.comment = null;
  }
}

/**
 * Returns ways to write a string, best first: plain if it was plain, in the existing quotes, in double quotes. The caller uses the first
 * that parses back to the same string (plain `true` and `1` do not).
 */
function writeText(value: string, old: string): string[] {
  const written: string[] = [];
  if (!/^["']/.test(old) && /^[A-Za-z0-9/~][A-Za-z0-9_./:@+~-]*$/.test(value)) written.push(value);
  if (old.startsWith("'") && /^[\x20-\x7e]*$/.test(value)) written.push(`'${value.replaceAll("'", "''")}'`);
  return [...written, JSON.stringify(value)];
}

/** Returns the error for an edit that is not possible. */
export function notEditable(problem: Message, cause?: unknown): RaftyardError {
  return new RaftyardError('invalid-topology', msg`the document cannot be edited: ${problem}`, { cause });
}
