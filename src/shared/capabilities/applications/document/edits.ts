/** Edits of `applications`: text in, text out, comments kept. They also work on documents with errors elsewhere. */

import { RaftyardError } from '../../../errors.js';
import { msg } from '../../../text/message.js';
import { type Application, application as shape, writeApplication } from '../../../topology/applications.js';
import { type DocumentValue, edit, type TopologyDocument } from '../../../topology/document.js';
import { fields, list } from '../../../topology/lenient.js';

const KEY = 'applications';

const written = (application: Application) => writeApplication(application) as Record<string, DocumentValue>;

/** @throws RaftyardError usage */
function entryAt(document: TopologyDocument, index: number): unknown {
  const entry = list(document.get([KEY]))[index];
  if (entry === undefined) throw new RaftyardError('usage', msg`the document has no such application`);
  return entry;
}

/** Appends an application. @throws RaftyardError invalid-topology if the text is not readable YAML */
export const addApplication = (text: string, application: Application): string =>
  edit(text, (document) => document.insert([KEY], Number.POSITIVE_INFINITY, written(application)));

/** Sets `hostVariables`, unless it is on by default, or the document has that key or applications whose env files it would change. */
export const withHostVariables = (text: string): string =>
  edit(text, (document) => {
    if (document.defaultAt(['hostVariables']) === true) return;
    if (document.get(['hostVariables']) === undefined && list(document.get([KEY])).length === 0)
      document.set(['hostVariables'], true);
  });

/** Replaces the application at an index; only keys that differ are rewritten. @throws RaftyardError usage, invalid-topology */
export function updateApplication(text: string, index: number, application: Application): string {
  return edit(text, (document) => {
    const [before, after] = [fields(entryAt(document, index)), written(application)];
    for (const key of Object.keys(shape.shape)) {
      const value = after[key];
      if (JSON.stringify(value) === JSON.stringify(before[key])) continue;
      if (value === undefined) document.delete([KEY, index, key]);
      else document.set([KEY, index, key], value);
    }
  });
}

/** Removes the application at an index, and the list with its last entry. @throws RaftyardError usage, invalid-topology */
export function removeApplication(text: string, index: number): string {
  return edit(text, (document) => {
    entryAt(document, index);
    document.delete(list(document.get([KEY])).length === 1 ? [KEY] : [KEY, index]);
  });
}
