/** Reads the input of `consul kv import`, with the leniency of Go's JSON and base64 decoders that Consul has. */
import { posix } from 'node:path';
import { RaftyardError } from '../../shared/errors.js';
import type { KeyContent } from '../../shared/live/index.js';
import { type Message, msg, nameList } from '../../shared/text/index.js';
import { refuseCostlyJson } from '../../shared/user-files.js';
import { integers, parseJson } from './schemas.js';

const MAX_FLAGS = 2n ** 64n - 1n;
const SHOWN = 80;

const unreadable = (problem: Message): RaftyardError =>
  new RaftyardError('usage', problem, {
    hint: msg`The file must be a JSON list of entries with a key and a base64 value, as Consul exports it. Nothing was imported.`,
  });

/** Returns the line of a syntax error. V8 gives no position for an unexpected token; it quotes the text, which can be a secret. */
function lineOf(text: string, { message }: SyntaxError): number {
  const token = /\s+|"[^\n]*?(?<!\\)(?:\\\\)*"|-?\d[\d.eE+-]*|true|false|null|[[\]{}:]|,(?!\s*[\]}])/y;
  let valid = 0;
  while (token.test(text)) valid = token.lastIndex;
  const reported = Number(/ JSON at position (\d+)/.exec(message)?.[1] ?? valid);
  return text.slice(0, Math.min(valid, reported)).split('\n').length;
}

function entriesOf(text: string): readonly unknown[] {
  if (text.trim() === '') throw unreadable(msg`the file is empty`);
  let value: unknown;
  try {
    value = parseJson(text) ?? [];
  } catch (error) {
    throw unreadable(msg`the file is not valid JSON at line ${lineOf(text, error as SyntaxError)}`);
  }
  if (!Array.isArray(value)) throw unreadable(msg`the file is not a list of keys`);
  return value;
}

/** Returns an entry's key, its name in the file, and its content. @param position counted from 1 */
function readEntry(entry: unknown, position: number): KeyContent & Record<'key' | 'written', string> {
  // Field names match in any case, so the response of /v1/kv/?recurse is valid input, too. null is the same as absent.
  const fields = new Map(
    Object.entries(entry ?? {})
      .filter(([, value]) => value !== null)
      .map(([name, value]): [string, unknown] => [name.toUpperCase().toLowerCase(), value]),
  );
  const written = fields.get('key');
  if (typeof written !== 'string' || written === '') throw unreadable(msg`entry ${position} has no key`);
  const name = JSON.stringify(written.length > SHOWN ? `${written.slice(0, SHOWN)}…` : written);
  const refuse = (reason: Message): RaftyardError => unreadable(msg`entry ${position} (${name}): ${reason}`);
  // Consul cleans the key like a path: `a//b` is `a/b`. The buffer replaces unpaired surrogates.
  const key = posix.normalize(Buffer.from(written).toString());
  if (key.startsWith('/')) throw refuse(msg`a key must not begin with /`);
  if (/^\.\.?(\/|$)|\p{Cc}/u.test(key)) throw refuse(msg`Consul does not accept this key`);
  if (!['', 'default'].includes(String(fields.get('namespace') ?? '')))
    throw refuse(msg`namespaces require Consul Enterprise`);
  const flags = integers.safeParse(fields.get('flags') ?? 0).data;
  if (flags === undefined || BigInt(flags) > MAX_FLAGS)
    throw refuse(msg`flags must be an unsigned 64-bit integer`);
  const value = fields.get('value') ?? '';
  const base64 = typeof value === 'string' ? value.replace(/[\r\n]/g, '') : null;
  if (base64 === null || base64.length % 4 !== 0 || !/^[A-Za-z\d+/]*={0,2}$/.test(base64))
    throw refuse(msg`the value is not base64`);
  // Both in canonical form, because they are compared with the stored ones as text.
  return {
    key,
    written,
    flags: String(BigInt(flags)),
    base64: Buffer.from(base64, 'base64').toString('base64'),
  };
}

/**
 * Returns the keys of a file. Of entries with the same name the later one wins, as in Consul.
 * @throws RaftyardError usage, which names the first entry that cannot be read, or two names that would become one
 */
export function importedKeys(
  file: string,
  text: string,
): {
  readonly keys: ReadonlyMap<string, KeyContent>;
  readonly warnings: readonly Message[];
} {
  refuseCostlyJson(file, text);
  const keys = new Map<string, KeyContent>();
  const names = new Map<string, string>();
  const repeated = new Set<string>();
  for (const [index, entry] of entriesOf(text).entries()) {
    const { key, written, ...content } = readEntry(entry, index + 1);
    const earlier = names.get(key);
    // Garbled names that are equal may once have been different.
    if (earlier !== undefined && (earlier !== written || key.includes('\ufffd')))
      throw new RaftyardError(
        'usage',
        msg`${earlier} and ${written} (entry ${index + 1}) would both be imported as ${key}`,
        {
          hint: msg`Rename or remove one of them. Nothing was imported.`,
        },
      );
    if (earlier !== undefined) repeated.add(key);
    names.set(key, written);
    keys.set(key, content);
  }
  const renamed = [...names].flatMap(([key, written]) => (key === written ? [] : `${written} → ${key}`));
  const warnings: Message[] = [];
  if (renamed.length > 0)
    warnings.push(msg`These names change, as with consul kv import: ${nameList(renamed)}`);
  if (repeated.size > 0)
    warnings.push(
      msg`These keys have several entries, of which the last is used: ${nameList([...repeated])}`,
    );
  return { keys, warnings };
}
