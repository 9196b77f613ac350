/** Converts document values to inspector field values and back. Pure. */

import type { HostInput } from '../../../../shared/ipc/index.js';
import type { DocumentPath, Finding } from '../../../../shared/topology/index.js';
import { writtenAt } from '../../../../shared/topology/index.js';
import { formatSecretReference, parseSecretReference, quorumOf } from '../../../../shared/values/index.js';

/** Returns the key of a field: its path in the document. */
export const fieldKey = (path: DocumentPath): string => path.join('.');

/** Returns whether `path` is `base` or nested in it. */
const isWithin = (path: DocumentPath, base: DocumentPath): boolean =>
  path.length >= base.length && base.every((step, i) => path[i] === step);

/** Returns the findings about a field and its nested values (e.g. a list entry). */
export function findingsFor(findings: readonly Finding[], path: DocumentPath): Finding[] {
  return findings.filter((finding) => isWithin(finding.path, path));
}

/** Returns the findings about an item that none of its fields shows: an unknown key, a missing mapping. */
export function otherFindings(
  findings: readonly Finding[],
  base: DocumentPath,
  fields: readonly DocumentPath[],
): Finding[] {
  return findingsFor(findings, base).filter(
    (finding) => !fields.some((field) => isWithin(finding.path, field)),
  );
}

/** Returns the field for a path: the one with that key, or else the nearest one above or below it; undefined if there is none. */
export function nearestField(keys: readonly string[], path: string): string | undefined {
  const above = keys.filter((key) => path === key || path.startsWith(`${key}.`));
  return above.toSorted((a, b) => b.length - a.length)[0] ?? keys.find((key) => key.startsWith(`${path}.`));
}

/** Returns a value as text for a text field, including values of the wrong type, e.g. a bare number. */
export function asText(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
    ? String(value)
    : '';
}

/** Returns a list of strings; other entries are omitted. */
export function asList(value: unknown): string[] {
  return Array.isArray(value) ? value.map(asText).filter((entry) => entry !== '') : [];
}

/** Splits text into one entry per line; surrounding whitespace and blank lines are ignored. */
export function linesToList(lines: string): string[] {
  return lines
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
}

export const listToLines = (list: readonly string[]): string => list.join('\n');

/** Formats a mapping as lines of `key=value`. */
export function metaToLines(value: unknown): string {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return '';
  return Object.entries(value)
    .map(([key, entry]) => `${key}=${asText(entry)}`)
    .join('\n');
}

/** Parses lines of `key=value`; a line without `=` has an empty value. */
export function linesToMeta(lines: string): Record<string, string> {
  return Object.fromEntries(
    linesToList(lines).map((line) => {
      const equals = line.indexOf('=');
      return equals < 0 ? [line, ''] : [line.slice(0, equals).trim(), line.slice(equals + 1).trim()];
    }),
  );
}

/** Splits an agent's command into lines with one option and its value each. */
export function commandLines(command: readonly string[]): string[] {
  const lines: string[] = [];
  for (const word of command) {
    const last = lines.at(-1);
    if (word.startsWith('-') || last === undefined || !last.startsWith('-')) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}

interface Tolerance {
  readonly kind: 'none' | 'one' | 'two' | 'more';
  /** Number of servers that can fail while writes continue. */
  readonly count: number;
  /** Number of failed servers that stops writes. */
  readonly next: number;
}

/** Returns how many of a number of servers can fail. */
export function toleranceOf(servers: number): Tolerance {
  const count = quorumOf(servers).tolerates;
  const kind = servers === 0 ? 'none' : servers === 1 ? 'one' : servers === 2 ? 'two' : 'more';
  return { kind, count, next: count + 1 };
}

/** Returns whether a name is not empty and not in use. */
export function isFreeName(name: string, others: readonly (string | undefined)[]): boolean {
  return name !== '' && !others.some((other) => other?.toLowerCase() === name.toLowerCase());
}

/** Returns a host entry as written; undefined if its name or address is missing. */
export function hostInputOf(entry: unknown): HostInput | undefined {
  const at = (...path: string[]): string => asText(writtenAt(entry, path));
  const name = at('name');
  const address = at('address');
  if (name === '' || address === '') return undefined;
  const port = writtenAt(entry, ['ssh', 'port']);
  const jump = asList(writtenAt(entry, ['ssh', 'jump']));
  const hostKeys = asList(writtenAt(entry, ['ssh', 'hostKeys']));
  const agent = writtenAt(entry, ['ssh', 'agent']);
  const client = at('ssh', 'client');
  const texts = Object.fromEntries(
    (['user', 'identity', 'password', 'sudoPassword', 'passphrase'] as const).flatMap((field) => {
      const value = at('ssh', field);
      return value === '' ? [] : [[field, value]];
    }),
  );
  return {
    name,
    address,
    ...texts,
    ...(typeof port === 'number' && Number.isInteger(port) && port > 0 && port < 65_536 ? { port } : {}),
    ...(typeof agent === 'boolean' ? { agent } : {}),
    ...(client === 'builtin' || client === 'openssh' ? { client } : {}),
    ...(hostKeys.length === 0 ? {} : { hostKeys }),
    ...(jump.length === 0 ? {} : { jump }),
  };
}

export const REFERENCE_KINDS = ['none', 'prompt', 'env', 'file'] as const;
export type ReferenceKind = (typeof REFERENCE_KINDS)[number];

export interface Reference {
  /** `unclear`: the value is not a valid reference; its text is not kept here, since it may be a secret. */
  readonly kind: ReferenceKind | 'unclear';
  /** Name of the environment variable, or path of the file. */
  readonly target: string;
}

export function parseReference(written: unknown): Reference {
  if (written === undefined || written === null || written === '') return { kind: 'none', target: '' };
  const reference = typeof written === 'string' ? parseSecretReference(written) : undefined;
  return reference ?? { kind: 'unclear', target: '' };
}

/** Returns the reference as written in the document; undefined: none. */
export function formatReference({ kind, target }: Reference): string | undefined {
  if (kind === 'none' || kind === 'unclear') return undefined;
  return formatSecretReference({ kind, target });
}

export const isReferenceKind = (value: unknown): value is ReferenceKind =>
  REFERENCE_KINDS.some((kind) => kind === value);
