/** Edited values that are not written yet. They outlive a visit to another key or page, but stay in memory: values may be secrets. */
import { create } from 'zustand';
import type { KvValue } from '../../shared/ipc/index.js';
import { useDocument } from './document.js';

export interface KeyDraft {
  readonly datacenter: string;
  readonly key: string;
  readonly text: string;
  /** The value that the edit began with; null for a new key. */
  readonly base: KvValue | null;
}

interface KeyDrafts {
  /** The latest edit last. */
  readonly drafts: readonly KeyDraft[];
  /** What redo brings back, until the next edit. */
  readonly undone: readonly KeyDraft[];
}

const NONE: KeyDrafts = { drafts: [], undone: [] };

export const useKeyDrafts = create<KeyDrafts>(() => NONE);

export const hasKeyDrafts = (): boolean => useKeyDrafts.getState().drafts.length > 0;

export const useKeyDraft = (datacenter: string, key: string | null): KeyDraft | undefined =>
  useKeyDrafts(({ drafts }) => drafts.find((one) => one.datacenter === datacenter && one.key === key));

const others = (datacenter: string, key: string): KeyDraft[] =>
  useKeyDrafts.getState().drafts.filter((draft) => draft.datacenter !== datacenter || draft.key !== key);

export const dropDraft = (datacenter: string, key: string): void =>
  useKeyDrafts.setState({ drafts: others(datacenter, key) });

/** Keeps an edit, unless it leads back to the value that it began with. */
export const keepDraft = (draft: KeyDraft): void =>
  useKeyDrafts.setState({
    drafts: others(draft.datacenter, draft.key).concat(draft.text === draft.base?.text ? [] : draft),
    undone: [],
  });

/** Takes back the latest draft of a datacenter, or brings it back. Returns it; undefined if there is none. */
export function stepDraft(direction: 'undo' | 'redo', datacenter: string): KeyDraft | undefined {
  const state = useKeyDrafts.getState();
  const [from, to] = direction === 'undo' ? (['drafts', 'undone'] as const) : (['undone', 'drafts'] as const);
  const draft = state[from].findLast((one) => one.datacenter === datacenter);
  if (draft !== undefined)
    useKeyDrafts.setState({
      [from]: state[from].filter((one) => one !== draft),
      [to]: [...state[to], draft],
    });
  return draft;
}

useDocument.subscribe((state, before) => {
  if (state.key !== before.key) useKeyDrafts.setState(NONE);
});
