/** Edits of `publicPorts`. Text in, text out, comments kept. */
import { overlapsPorts, subtractPorts } from '../values/index.js';
import { edit, TopologyDocument } from './document.js';
import { list } from './lenient.js';
import { numberOrRange } from './private-ports.js';
import { YamlEditor } from './yaml-editor.js';

const PATH = ['publicPorts'];

/** Returns a document that has `publicPorts`, even an empty one, and in which these ports are public. */
export const withPublicPorts = (text: string, entries: readonly string[]): string =>
  edit(text, (document) => {
    if (document.get(PATH) === undefined) document.set(PATH, []);
    for (const entry of subtractPorts(entries, list(document.get(PATH)).map(String)))
      document.insert(PATH, Number.MAX_SAFE_INTEGER, numberOrRange(entry));
  });

/** Returns a document in which these ports are not public. A range keeps its other ports, and the key stays. */
export function withoutPublicPorts(text: string, entries: readonly string[]): string {
  const written = list(TopologyDocument.open(text).get(PATH)).map(String);
  const editor = new YamlEditor(text);
  for (const [index, entry] of [...written.entries()].reverse()) {
    if (!overlapsPorts(entry, entries)) continue;
    const kept = subtractPorts([entry], entries).map(numberOrRange);
    const [first, ...others] = kept;
    if (first === undefined) editor.deleteKeepingComments(PATH, index, entry);
    else editor.set([...PATH, index], first);
    for (const part of others.reverse()) editor.insert(PATH, index + 1, part);
  }
  return editor.toString();
}
