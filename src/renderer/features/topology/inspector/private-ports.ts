/** Converts the document's `privatePorts` or `publicPorts` to lines such as `5432 from 192.0.2.50, 10.8.0.0/24`, and back. Pure. */

import { type DocumentPath, edit } from '../../../../shared/topology/document.js';
import { isFields, list } from '../../../../shared/topology/lenient.js';
import { writtenEntry } from '../../../../shared/topology/private-ports.js';
import { asList, asText, linesToList, listToLines } from './fields.js';

const lineOf = (entry: unknown): string =>
  isFields(entry)
    ? `${asText(entry['port'])} from ${asList([entry['from']].flat()).join(', ')}`.trim()
    : asText(entry);

export const portsToLines = (written: unknown): string =>
  listToLines(list(written).map(lineOf).filter(Boolean));

/** A line that is no entry is written as it is, so that the document's check reports it. */
export const linesToPorts = (lines: string) =>
  linesToList(lines).map((line) => {
    const [port = '', word, ...from] = line.split(/[\s,，]+/).filter(Boolean);
    return writtenEntry(word?.toLowerCase() === 'from' ? { port, from } : line);
  });

/** Returns a document with these lines as the ports of a key. The entries before and after the change keep their comments. */
export const withPortLines = (text: string, lines: string, path: DocumentPath): string =>
  edit(text, (document) => {
    const entries = linesToPorts(lines);
    const [before, after] = [list(document.get(path)).map(lineOf), entries.map(lineOf)];
    // An empty list differs from an absent key.
    const hasDefault = list(document.defaultAt(path)).length > 0;
    if (entries.length === 0 && before.length === 0 && !hasDefault) return;
    if (entries.length === 0 || before.length === 0) return document.set(path, entries);
    const shared = Math.min(before.length, after.length);
    let end = 0;
    while (end < shared && before.at(-1 - end) === after.at(-1 - end)) end++;
    let start = 0;
    while (start < shared - end && before[start] === after[start]) start++;
    const changed = entries.slice(start, after.length - end);
    const replaced = before.length - end - start;
    for (const [index, entry] of changed.entries())
      if (index < replaced) document.set([...path, start + index], entry);
      else document.insert(path, start + index, entry);
    for (let left = replaced - changed.length; left > 0; left--)
      document.delete([...path, start + changed.length]);
  });
