/** Converts the document's `privatePorts` to lines such as `5432 from 192.0.2.50, 10.8.0.0/24`, and back. Pure. */

import { edit } from '../../../../shared/topology/document.js';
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

const PATH = ['privatePorts'];

/** Returns a document with these lines as its private ports. The entries before and after the change keep their comments. */
export const withPortLines = (text: string, lines: string): string =>
  edit(text, (document) => {
    const entries = linesToPorts(lines);
    const [before, after] = [list(document.get(PATH)).map(lineOf), entries.map(lineOf)];
    if (entries.length === 0) return document.delete(PATH);
    if (before.length === 0) return document.set(PATH, entries);
    const shared = Math.min(before.length, after.length);
    let end = 0;
    while (end < shared && before.at(-1 - end) === after.at(-1 - end)) end++;
    let start = 0;
    while (start < shared - end && before[start] === after[start]) start++;
    const changed = entries.slice(start, after.length - end);
    const replaced = before.length - end - start;
    for (const [index, entry] of changed.entries())
      if (index < replaced) document.set([...PATH, start + index], entry);
      else document.insert(PATH, start + index, entry);
    for (let left = replaced - changed.length; left > 0; left--)
      document.delete([...PATH, start + changed.length]);
  });
