/** Edits a document written by a user: comments, order and, if possible, every other byte are kept. */
import { isMap } from 'yaml';
import { msg } from '../text/message.js';
import { type Expanded, expandGroups } from './client-groups.js';
import { defaultAt } from './defaults.js';
import { type Draft, expandedDraft } from './draft.js';
import { list, writtenAt } from './lenient.js';
import { readTopology } from './read.js';
import { readSource } from './source.js';
import { SplitEditor } from './split-editor.js';
import { splitText } from './split-text.js';
import type { ReadResult } from './types.js';
import {
  type DocumentPath,
  type DocumentValue,
  type Editor,
  notEditable,
  YamlEditor,
} from './yaml-editor.js';

export type { DocumentPath, DocumentValue };

/** An open document. Works on text only, without file access. */
export class TopologyDocument {
  readonly #editor: Editor;

  private constructor(text: string) {
    const split = splitText(text);
    this.#editor = split === undefined ? new YamlEditor(text) : new SplitEditor(split);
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
    return expandedDraft(this.#expanded());
  }

  /** Returns the value at a path as written; undefined if there is none. @throws RaftyardError `invalid-topology`, as {@link draft} */
  get(path: DocumentPath): unknown {
    return writtenAt(this.#expanded().value, path);
  }

  /** Returns what the absence of a key means in this document, if that depends on its format. */
  defaultAt(path: DocumentPath): ReturnType<typeof defaultAt> {
    return defaultAt(this.#expanded().value, path);
  }

  /** Returns the text with all changes. @throws RaftyardError `invalid-topology` when an alias has lost its anchor */
  toString(): string {
    return this.#editor.toString();
  }

  /**
   * Sets the value at a path, creating missing mappings. An existing scalar is replaced in place: no other byte changes.
   *
   * @throws RaftyardError `invalid-topology` when the text is not readable YAML or the path leads through something that is neither a
   *   mapping nor a list
   */
  set(path: DocumentPath, value: DocumentValue): void {
    this.#editorFor(path).set(path, value);
  }

  /**
   * Removes the value at a path; returns whether there was one.
   *
   * @throws RaftyardError `invalid-topology`, as {@link set}
   */
  delete(path: DocumentPath): boolean {
    return this.#editorFor(path).delete(path);
  }

  /**
   * Inserts a value into the list at a path, before the entry at `index` (clamped to the list's length). Creates the list if there is none.
   *
   * @throws RaftyardError `invalid-topology`, as {@link set}
   */
  insert(path: DocumentPath, index: number, value: DocumentValue): void {
    this.#editorFor(path).insert(path, index, value);
  }

  #expanded(): Expanded {
    return expandGroups(this.#editor.values());
  }

  /** Returns the editor for an edit at a path. To change one member of a client group, all members get entries of their own, in their order. */
  #editorFor(path: DocumentPath): Editor {
    const editor = this.#editor;
    const entry = path.slice(0, path[0] === 'hosts' ? 2 : 4);
    if (typeof entry.at(-1) !== 'number' || editor.has(entry)) return editor;
    const { value, origin, problems } = this.#expanded();
    if (origin(entry) === undefined) return editor;
    if (problems[0] !== undefined) throw notEditable(problems[0].message);
    const datacenters = list(writtenAt(value, ['datacenters'])).map((_, d) => ['datacenters', d]);
    for (const at of [['hosts'], ...datacenters.map((datacenter) => [...datacenter, 'nodes'])])
      for (const [i, member] of list(writtenAt(value, at)).entries())
        if (origin([...at, i]) !== undefined) editor.insert(at, i, member as DocumentValue);
    for (const datacenter of datacenters)
      if (editor.has([...datacenter, 'clients'])) editor.delete([...datacenter, 'clients']);
    return editor;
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
