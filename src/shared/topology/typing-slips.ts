/** Documents as people type and paste them: spellings that are accepted, and invisible causes of errors. */
import { z } from 'zod';
import { type Message, msg } from '../text/message.js';
import { type Fields, fields, list } from './lenient.js';
import type { Finding } from './report.js';
import { SETTINGS } from './settings.js';

const CHOICES = Object.entries(SETTINGS).flatMap(([key, { schema }]) =>
  schema instanceof z.ZodEnum ? [[key, schema.options] as const] : [],
);

function chooseCase(mapping: Fields, key: string, choices: readonly unknown[]): void {
  const written = mapping[key];
  if (typeof written === 'string' && choices.includes(written.toLowerCase()))
    Object.assign(mapping, { [key]: written.toLowerCase() });
}

function unquote(mapping: Fields, key: string): void {
  const written = mapping[key];
  if (typeof written === 'string' && /^[1-9]\d{0,4}$/.test(written))
    Object.assign(mapping, { [key]: Number(written) });
}

/** Corrects freshly parsed values in place: the case of choices (`role: Server`), and quoted numbers (`raftyard: "1"`). */
export function acceptSpellings(value: unknown): unknown {
  const top = fields(value);
  unquote(top, 'raftyard');
  for (const [key, choices] of CHOICES) chooseCase(top, key, choices);
  const datacenters = list(top['datacenters']).map(fields);
  for (const { nodes } of datacenters)
    for (const node of list(nodes)) chooseCase(fields(node), 'role', ['server', 'client']);
  for (const owner of [top, ...list(top['hosts']), ...datacenters.flatMap(({ clients }) => list(clients))])
    unquote(fields(fields(owner)['ssh']), 'port');
  return value;
}

/** Each pattern ends at the character to blame. */
const CAUSES: readonly (readonly [RegExp, Message])[] = [
  [/^ *(?=```|~~~)./, msg`this line is a Markdown code fence; delete it`],
  [
    /^[ -]*(?:[\w-]+: *)?[\u00a0\u2000-\u200b\u202f]/,
    msg`this is a non-breaking or invisible space, as web pages use; replace it with an ordinary space`,
  ],
  [/^[ -]*(?:[\w-]+: *)?\u3000/, msg`this is a full-width space; replace it with ordinary spaces`],
  [/^ *(?:- +)?[\w-]+\uff1a/, msg`this is a full-width colon; replace it with : and a space`],
];

const MAX_CAUSES = 20;

/** Puts the characters that probably caused the errors of a document before those errors. */
export function withTypingCauses(text: string, findings: readonly Finding[]): readonly Finding[] {
  if (!/```|~~~|[\u00a0\u2000-\u200b\u202f\u3000\uff1a]/.test(text)) return findings;
  const failed = new Set(findings.flatMap(({ severity, line }) => (severity === 'error' ? [line] : [])));
  if (failed.size === 0) return findings;
  const unparsed = findings.some(({ code }) => code === 'yaml-syntax' || code === 'not-a-topology');
  const causes: Finding[] = [];
  for (const [index, content] of text.split(/\r\n|\r|\n/).entries()) {
    const line = index + 1;
    if (causes.length === MAX_CAUSES) break;
    if (!unparsed && !failed.has(line)) continue;
    for (const [pattern, message] of CAUSES) {
      const column = pattern.exec(content.slice(0, 200))?.[0].length;
      if (column !== undefined)
        causes.push({ code: 'yaml-syntax', severity: 'error', message, path: [], line, column });
    }
  }
  // After a syntax error, the parser's own findings only describe its confusion.
  return causes.length === 0 ? findings : [...causes, ...(unparsed ? [] : findings)];
}
