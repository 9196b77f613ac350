/** Edited values that are not written yet. They outlive a visit to another key or page, but stay in memory: values may be secrets. */
import { create } from 'zustand';
import type { KvValue } from '../../shared/ipc/index.js';
import { useDocument } from './document.js';

interface KeyDraft {
  readonly datacenter: string;
  readonly key: string;
  readonly text: string;
  /** The value that the edit began with; null for a new key. */
  readonly base: KvValue | null;
}

export const useKeyDrafts = create<{ readonly drafts: readonly KeyDraft[] }>(() => ({ drafts: [] }));

export const hasKeyDrafts = (): boolean => useKeyDrafts.getState().drafts.length > 0;

const others = (datacenter: string, key: string): KeyDraft[] =>
  useKeyDrafts.getState().drafts.filter((draft) => draft.datacenter !== datacenter || draft.key !== key);

export const dropDraft = (datacenter: string, key: string): void =>
  useKeyDrafts.setState({ drafts: others(datacenter, key) });

/** Keeps an edit, unless it leads back to the value that it began with. */
export const keepDraft = (draft: KeyDraft): void =>
  useKeyDrafts.setState({
    drafts: others(draft.datacenter, draft.key).concat(draft.text === draft.base?.text ? [] : draft),
  });

useDocument.subscribe((state, before) => {
  if (state.key !== before.key) useKeyDrafts.setState({ drafts: [] });
});
