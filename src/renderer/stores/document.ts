/**
 * The open document. Its text is the single source of truth; canvas, forms and the YAML view are projections of it. Every change creates a
 * new text (and layout), so that undo restores the previous text wherever the change was made.
 */

import { create } from 'zustand';
import type { FileReading, RestoredDocument } from '../../shared/ipc/documents.js';
import type { Layout } from '../../shared/ipc/index.js';
import { reuse } from '../../shared/live/index.js';
import { type DocumentModel, readModel, type Topology, writtenAt } from '../../shared/topology/index.js';
import { preparePreview, previewModel } from '../../shared/topology/preview.js';
import { MAX_TEXT } from '../../shared/values/index.js';
import { newTask } from '../lib/ipc.js';
import { validateLater } from '../lib/validation.js';
import { useUi, type View } from './ui.js';

interface Snapshot {
  readonly text: string;
  readonly layout: Layout;
}

/** The version on the other side of an edit. */
export interface UndoStep extends Snapshot {
  /** The page on which the edit was made; `file` for a reload. */
  readonly origin: View | 'file';
}

/** A file that another program has changed. */
export interface ChangedFile {
  readonly kind: 'changed';
  readonly text: string;
  readonly content: 'valid' | 'invalid' | 'other-cluster';
}

interface ValidVersion {
  readonly text: string;
  readonly topology: Topology;
}

export interface DocumentState {
  /** Key of the draft; null: no document is open. */
  readonly key: string | null;
  readonly path: string | null;
  readonly text: string;
  /** Content of the file when it was last read or written; null if there is no file, or the text is older than the file. */
  readonly savedText: string | null;
  /** What has become of the file since then; null if nothing has. */
  readonly disk: ChangedFile | Extract<FileReading, { kind: 'missing' | 'unreadable' }> | null;
  readonly layout: Layout;
  /** For a large document, `findings` and `topology` follow the text after a moment. */
  readonly model: DocumentModel;
  /** The last model that could be parsed: shown on the canvas while the YAML is being edited. */
  readonly shown: DocumentModel;
  /**
   * The version that reaches the cluster for whatever needs no plan, so that an unfinished edit blocks nothing: the text if it has no errors,
   * else `savedValid`, else the last text without errors.
   */
  readonly valid: ValidVersion | null;
  /** The last version without errors that the file had. An edit passes through valid texts that nobody meant, such as half an address. */
  readonly savedValid: ValidVersion | null;
  readonly past: readonly UndoStep[];
  readonly future: readonly UndoStep[];
}

interface DocumentActions {
  open(document: RestoredDocument): void;
  close(): void;
  /**
   * Changes the text, the layout, or both, as one undo step. With `merge`, a directly preceding step with the same key is continued instead
   * (typing in one field, a drag).
   */
  change(next: Partial<Snapshot>, merge?: string): void;
  /** Applies an edit of shared/topology to the text. */
  edit(apply: (text: string) => string, merge?: string): void;
  /** After undoing a reload, the text is older than the file, so saving asks first. */
  undo(): void;
  redo(): void;
  saved(path: string, text: string): void;
  /** Replaces the text with that of the file, as one undo step. */
  reload(text: string): void;
  /** Sets the valid version of a document that was opened with errors. */
  restoreValid(text: string): void;
}

const EMPTY: DocumentModel = readModel('');
const LIMIT = 200;
/** Capacity of the undo history in characters: 16 steps for the largest document. */
const HISTORY = 16 * MAX_TEXT;
const MERGE_MS = 1200;
let lastMerge: { readonly word: string; readonly at: number } | null = null;

const closed: DocumentState = {
  key: null,
  path: null,
  text: '',
  savedText: null,
  disk: null,
  valid: null,
  savedValid: null,
  layout: {},
  model: EMPTY,
  shown: EMPTY,
  past: [],
  future: [],
};

/** A document with more hosts is validated in the background. */
const LARGE = 150;
/** The merge key of the YAML view, whose text is often not readable while the user types. */
export const TYPING = 'yaml';

const validOf = (text: string, { topology }: DocumentModel): ValidVersion | null =>
  topology === undefined ? null : { text, topology };

function readWhole(text: string): DocumentModel {
  const model = readModel(text);
  if (model.draft.hosts.length > LARGE) preparePreview(text, model);
  return model;
}

/** Returns the model of a large document at once, with the previous findings and topology until the new ones arrive. */
function readLater(
  { model, shown }: DocumentState,
  text: string,
  typing: boolean,
): DocumentModel | undefined {
  const preview = previewModel(text);
  if (preview === undefined && !typing) return undefined;
  const { topology: _previous, ...unchecked } = model;
  const provisional =
    preview === undefined
      ? { ...unchecked, readable: false }
      : { ...(model.readable ? model : shown), ...preview, readable: true };
  validateLater({ text, whole: preview === undefined }, (result) => {
    const state = useDocument.getState();
    if (state.model !== provisional) return;
    const checked = {
      value: provisional.value,
      draft: provisional.draft,
      ...result,
      findings: reuse(provisional.findings, result.findings),
    };
    if (preview === undefined) preparePreview(text, checked);
    useDocument.setState({
      model: checked,
      shown: checked.readable ? checked : state.shown,
      valid: validOf(text, checked) ?? state.savedValid ?? state.valid,
      savedValid: (text === state.savedText ? validOf(text, checked) : null) ?? state.savedValid,
    });
  });
  return provisional;
}

type Parsed = Pick<DocumentState, 'text' | 'model' | 'shown' | 'valid'>;

function parsed(state: DocumentState, text: string): Parsed {
  const model = readWhole(text);
  return {
    text,
    model,
    shown: model.readable ? model : state.shown,
    valid: validOf(text, model) ?? state.savedValid ?? state.valid,
  };
}

function withText(state: DocumentState, text: string, typing = false): Parsed {
  if (text === state.text) return state;
  const model = state.shown.draft.hosts.length > LARGE ? readLater(state, text, typing) : undefined;
  if (model === undefined) return parsed(state, text);
  return { text, model, shown: model.readable ? model : state.shown, valid: state.valid };
}

function withStep({ past, text, layout }: DocumentState, origin: UndoStep['origin']): readonly UndoStep[] {
  return [...past, { text, layout, origin }].slice(-Math.min(LIMIT, Math.ceil(HISTORY / text.length)));
}

export const useDocument = create<DocumentState & DocumentActions>((set, get) => ({
  ...closed,
  open: ({ path, text, layout, recovered, savedText = null, lastValid }) => {
    lastMerge = null;
    const model = readWhole(text);
    set({
      ...closed,
      key: newTask('doc'),
      path,
      text,
      savedText: path === null || recovered === true ? savedText : text,
      layout,
      model,
      shown: model,
      valid: validOf(text, model),
      savedValid: path === null || recovered === true ? null : validOf(text, model),
    });
    if (lastValid !== undefined) get().restoreValid(lastValid);
  },
  close: () => set(closed),
  change: (next, merge) =>
    set((state) => {
      const text = next.text ?? state.text;
      const layout = next.layout ?? state.layout;
      if (text === state.text && layout === state.layout) return state;
      const now = Date.now();
      const joined =
        merge !== undefined &&
        lastMerge?.word === merge &&
        now - lastMerge.at < MERGE_MS &&
        state.past.length > 0;
      lastMerge = merge === undefined ? null : { word: merge, at: now };
      return {
        ...withText(state, text, merge === TYPING),
        layout,
        past: joined ? state.past : withStep(state, useUi.getState().view),
        future: [],
      };
    }),
  edit: (apply, merge) => get().change({ text: apply(get().text) }, merge),
  undo: () =>
    set((state) => {
      const before = state.past.at(-1);
      if (before === undefined) return state;
      lastMerge = null;
      return {
        ...withText(state, before.text),
        layout: before.layout,
        past: state.past.slice(0, -1),
        future: [{ ...before, text: state.text, layout: state.layout }, ...state.future],
        savedText: before.origin === 'file' ? null : state.savedText,
      };
    }),
  redo: () =>
    set((state) => {
      const [after, ...rest] = state.future;
      if (after === undefined) return state;
      lastMerge = null;
      return {
        ...withText(state, after.text),
        layout: after.layout,
        past: [...state.past, { ...after, text: state.text, layout: state.layout }],
        future: rest,
      };
    }),
  saved: (path, text) =>
    set(({ valid, savedValid }) => ({
      path,
      savedText: text,
      disk: null,
      savedValid: valid?.text === text ? valid : savedValid,
    })),
  reload: (text) => {
    lastMerge = null;
    const state = get();
    set({ ...parsed(state, text), past: withStep(state, 'file'), future: [], savedText: text, disk: null });
    if (state.path !== null) state.saved(state.path, text);
  },
  restoreValid: (text) =>
    set(({ valid }) => {
      const savedValid = validOf(text, readModel(text));
      return { savedValid, valid: valid ?? savedValid };
    }),
}));

/** Returns whether the open document differs from its file, or has none. */
export const isDirty = (state: DocumentState): boolean =>
  state.key !== null && (state.text !== state.savedText || state.disk !== null);

/** Returns the last valid topology. */
export const validTopology = ({ valid }: DocumentState): Topology | undefined => valid?.topology;

/** Returns the text for requests to the cluster that need no plan: the last valid one, if there is any. */
export const validText = ({ valid, text }: DocumentState = useDocument.getState()): string =>
  valid?.text ?? text;

/** Returns the name of the document's file; empty if it has none. */
export const fileName = ({ path }: DocumentState): string => path?.split(/[\\/]/).at(-1) ?? '';

/** Returns the cluster's name, else the file's name, else an empty string. */
export function documentName(state: DocumentState): string {
  const name: unknown = state.shown.value['name'];
  return typeof name === 'string' && name !== '' ? name : fileName(state);
}

/** Returns the label of the document, also while it has errors. */
export function documentLabel({ shown }: Parameters<typeof documentName>[0]): string | undefined {
  const label = writtenAt(shown.value, ['label']);
  return typeof label === 'string' ? label.slice(0, 24) : undefined;
}
