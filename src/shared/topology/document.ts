/** Edits a document written by a user: comments, order and, if possible, every other byte are kept. */
import { type Document, isCollection, isMap, isScalar, isSeq, parseDocument, Scalar } from 'yaml';
import { RaftyardError } from '../errors.js';
import { type Message, msg } from '../text/message.js';
import { type Expanded, expandGroups } from './client-groups.js';
import { type Draft, draftOf } from './draft.js';
import { list as listOf, writtenAt } from './lenient.js';
import { readTopology } from './read.js';
import { PRINT_OPTIONS } from './serialise.js';
import { PARSE_OPTIONS, readSource, valuesOf } from './source.js';
import type { ReadResult } from './types.js';

export type DocumentPath = readonly (string | number)[];
export type DocumentScalar = string | number | boolean;
/** Values that can be written into a document. */
export type DocumentValue =
  | DocumentScalar
  | readonly DocumentValue[]
  | { readonly [key: string]: DocumentValue };

const isPlain = (value: DocumentValue): value is DocumentScalar => typeof value !== 'object';

/** An open document. Works on text only, without file access. */
export class TopologyDocument {
  /** The text as it was opened. */
  readonly #text: string;
  /** The parsed text with all changes so far. */
  #document: Document | undefined;
  /** Scalars to replace in the text, by their offset in it. */
  readonly #splices = new Map<number, { readonly end: number; readonly written: string }>();
  /** Whether a change is more than such a replacement, so that the whole document is printed again. */
  #reshaped = false;

  private constructor(text: string) {
    this.#text = text;
  }

  /** Opens any text; {@link read} validates it. */
  static open(text: string): TopologyDocument {
    return new TopologyDocument(text);
  }

  /** Returns the current topology with all findings. */
  read(): ReadResult {
    return readTopology(this.toString());
  }

  /** Datacenters, nodes and hosts as they are now. @throws RaftyardError `invalid-topology` when the text is not readable YAML */
  get draft(): Draft {
    const { value, origin } = this.#expanded();
    return draftOf(value, origin);
  }

  /** Returns the value at a path as written; undefined if there is none. @throws RaftyardError `invalid-topology`, as {@link draft} */
  get(path: DocumentPath): unknown {
    return writtenAt(this.#expanded().value, path);
  }

  /** Returns the text with all changes. @throws RaftyardError `invalid-topology` when an alias has lost its anchor */
  toString(): string {
    if (this.#reshaped) return this.#print();
    let [text, from] = ['', 0];
    for (const [start, { end, written }] of [...this.#splices].sort(([a], [b]) => a - b)) {
      text += this.#text.slice(from, start) + written;
      from = end;
    }
    return text + this.#text.slice(from);
  }

  /**
   * Sets the value at a path, creating missing mappings. An existing scalar is replaced in place: no other byte changes.
   *
   * @throws RaftyardError `invalid-topology` when the text is not readable YAML or the path leads through something that is neither a
   *   mapping nor a list
   */
  set(path: DocumentPath, value: DocumentValue): void {
    const document = this.#parseFor(path);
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
      document.setIn(path, node);
    });
  }

  /**
   * Removes the value at a path; returns whether there was one.
   *
   * @throws RaftyardError `invalid-topology`, as {@link set}
   */
  delete(path: DocumentPath): boolean {
    const document = this.#parseFor(path);
    return this.#edit(path, () => document.deleteIn(path));
  }

  /**
   * Inserts a value into the list at a path, before the entry at `index` (clamped to the list's length). Creates the list if there is none.
   *
   * @throws RaftyardError `invalid-topology`, as {@link set}
   */
  insert(path: DocumentPath, index: number, value: DocumentValue): void {
    const document = this.#parseFor(path);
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
      list.items.splice(at, 0, node);
    });
  }

  #expanded(): Expanded {
    return expandGroups(valuesOf(this.#parse()));
  }

  /** Returns the document for an edit at a path. To change one member of a client group, all members get entries of their own, in their order. */
  #parseFor(path: DocumentPath): Document {
    const document = this.#parse();
    const entry = path.slice(0, path[0] === 'hosts' ? 2 : 4);
    if (typeof entry.at(-1) !== 'number' || document.hasIn(entry)) return document;
    const { value, origin, problems } = this.#expanded();
    if (origin(entry) === undefined) return document;
    if (problems[0] !== undefined) throw notEditable(problems[0].message);
    const datacenters = listOf(writtenAt(value, ['datacenters'])).map((_, d) => ['datacenters', d]);
    for (const at of [['hosts'], ...datacenters.map((datacenter) => [...datacenter, 'nodes'])])
      for (const [i, member] of listOf(writtenAt(value, at)).entries())
        if (origin([...at, i]) !== undefined)
          document.addIn(at, document.createNode(member, { aliasDuplicateObjects: false }));
    for (const datacenter of datacenters)
      if (document.hasIn([...datacenter, 'clients'])) document.deleteIn([...datacenter, 'clients']);
    this.#reshaped = true;
    return document;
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

  #print(): string {
    try {
      const printed = this.#parse().toString(PRINT_OPTIONS);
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

/**
 * Returns a text with changes, however many, for which it is parsed and printed at most once.
 *
 * @throws RaftyardError `invalid-topology` when the text is not readable YAML
 */
export function edit(text: string, change: (document: TopologyDocument) => unknown): string {
  const document = TopologyDocument.open(text);
  change(document);
  return document.toString();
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

function notEditable(problem: Message, cause?: unknown): RaftyardError {
  return new RaftyardError('invalid-topology', msg`the document cannot be edited: ${problem}`, { cause });
}

/**
 * Returns the document with a new ID, for a copy of a file: two documents with the same ID would refer to the same cluster.
 *
 * @throws RaftyardError `invalid-topology` when the text is not a readable mapping
 */
export function withNewId(text: string): string {
  const document = TopologyDocument.open(text);
  if (!isMap(readSource(text).document?.contents)) throw notEditable(msg`it is not a mapping`);
  document.set(['id'], globalThis.crypto.randomUUID());
  return document.toString();
}
