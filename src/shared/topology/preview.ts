/** Reads a large document for display, without validating it. */
import { MAX_DATACENTERS, MAX_HOSTS } from '../values/index.js';
import { expandGroups } from './client-groups.js';
import { expandedDraft } from './draft.js';
import { fields } from './lenient.js';
import type { DocumentModel } from './read.js';
import { joinValues, parsePart, prepareSplit, SPLIT_FROM, splitText } from './split-text.js';

/** Prepares a text that was read whole, so that {@link previewModel} and edits parse only what changes. */
export function preparePreview(text: string, { readable, value, findings }: DocumentModel): void {
  // An alias or a duplicate key is part of the text, but not of the values.
  const complete = !findings.some(({ code }) => code.startsWith('yaml-') || code === 'duplicate-key');
  if (readable) prepareSplit(text, complete ? value : undefined);
}

/** Returns the values and the draft that `readModel` would return; undefined if that requires parsing a large text whole. */
export function previewModel(text: string): Pick<DocumentModel, 'value' | 'draft'> | undefined {
  const split = splitText(text);
  const written =
    split !== undefined ? joinValues(split) : text.length < SPLIT_FROM ? parsePart(text) : undefined;
  if (fields(written) !== written) return undefined;
  const expanded = expandGroups(written);
  const draft = expandedDraft(expanded);
  const nodes = draft.datacenters.reduce((sum, datacenter) => sum + datacenter.nodes.length, 0);
  return nodes > MAX_HOSTS || draft.datacenters.length > MAX_DATACENTERS
    ? undefined
    : { value: fields(expanded.value), draft };
}
