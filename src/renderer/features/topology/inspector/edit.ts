/** Writes inspector fields to the document; continuous typing in a field is one undo step. */

import { useEffect, useState } from 'react';
import {
  type DocumentPath,
  type DocumentValue,
  setField,
  writtenAt,
} from '../../../../shared/topology/index.js';
import { attempt } from '../../../commands/notify.js';
import { useDocument } from '../../../stores/document.js';
import { fieldKey } from './fields.js';

const mergeWord = (path: DocumentPath): string => `field:${fieldKey(path)}`;

/** Edits the document; if the edit throws, shows the error and leaves the document unchanged. */
export function change(apply: (text: string) => string, merge?: string): void {
  attempt(() => useDocument.getState().edit(apply, merge));
}

/** Writes a field; undefined removes it, so that the default applies. */
export function write(path: DocumentPath, value: DocumentValue | undefined): void {
  // Removing an entry whose parent mapping is missing would throw.
  if (value === undefined && writtenAt(useDocument.getState().model.value, path) === undefined) return;
  change((text) => setField(text, path, value), mergeWord(path));
}

/** Runs an edit that affects more than the field itself, merged into the undo step of typing in that field. */
export function rename(path: DocumentPath, apply: (text: string) => string): void {
  change(apply, mergeWord(path));
}

interface DraftField {
  readonly value: string;
  onChange(value: string): void;
  onFocus(): void;
  onBlur(): void;
}

/**
 * Keeps the text as typed while the field has focus: the document may format it differently or not contain it yet, and the caret must not
 * jump. Changes from elsewhere (undo, the YAML view) are applied immediately.
 *
 * @param normalise returns the document's form of a draft, if it differs from the draft
 */
export function useDraft(
  value: string,
  commit: (draft: string) => void,
  normalise: (draft: string) => string = (draft) => draft,
): DraftField {
  const [draft, setDraft] = useState<string | null>(null);
  useEffect(() => {
    setDraft((now) => (now === null || normalise(now) === value ? now : value));
  }, [value]);
  return {
    value: draft ?? value,
    onChange: (next) => {
      setDraft(next);
      commit(next);
    },
    onFocus: () => setDraft(value),
    onBlur: () => setDraft(null),
  };
}
