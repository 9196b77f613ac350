import { withMutes } from '../../shared/topology/mute-edits.js';
import type { Mute } from '../../shared/values/mutes.js';
import { useDocument } from '../stores/document.js';

/** Adds entries to the document's `mute`, as one step of the undo history. */
export function addMutes(add: readonly Mute[]): void {
  useDocument.getState().edit((text) => withMutes(text, { add }));
}

export function removeMutes(remove: readonly Mute[]): void {
  useDocument.getState().edit((text) => withMutes(text, { remove }));
}
