/** The limits of users' files, and the one way to turn such a file into text. docs/limits.md lists the limits. */
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { RaftyardError } from './errors.js';
import { type Message, msg } from './text/message.js';
import { MAX_TEXT } from './values/limits.js';

export interface FileKind {
  readonly maxBytes: number;
  /** What to do about invalid bytes, if saving the file as UTF-8 is not the whole answer. */
  readonly remedy?: Message;
}

const MIB = 1024 * 1024;

export const FILE_KINDS = {
  document: { maxBytes: MAX_TEXT },
  hostList: {
    maxBytes: MAX_TEXT,
    remedy: msg`Save it as UTF-8 text, which is “CSV UTF-8” in Excel, or paste the cells.`,
  },
  savedPlan: { maxBytes: 64 * MIB },
  report: { maxBytes: 32 * MIB },
  kvImport: { maxBytes: 32 * MIB, remedy: msg`Save it as UTF-8. Nothing was imported.` },
  kvValue: { maxBytes: 64 * MIB },
  /** Also a kit, or a secrets file with the three versions of a git conflict. */
  vault: { maxBytes: 16 * MIB },
  /** Generous, because any file may have sealed a vault. Converting such a file in place would lock its owner out. */
  passphrase: {
    maxBytes: 64 * MIB,
    remedy: msg`Write the passphrase to a new file as UTF-8 text. Keep this file if it opens anything.`,
  },
  /** A bundle of all public CAs has a quarter of this. */
  keyOrCertificate: {
    maxBytes: MIB,
    remedy: msg`Save it as PEM text in UTF-8. OpenSSL converts a DER or PKCS #12 file.`,
  },
  sshConfig: { maxBytes: 4 * MIB },
  knownHosts: { maxBytes: 64 * MIB },
  record: { maxBytes: 64 * MIB },
} as const satisfies Record<string, FileKind>;

export const tooLarge = (name: string, { maxBytes }: FileKind): RaftyardError =>
  new RaftyardError('io', msg`${name} is too large: the limit is ${maxBytes / MIB} MiB`);

/** Decodes UTF-8, or the encoding that a byte order mark names. Invalid bytes become U+FFFD. */
export const decodeLeniently = (bytes: Uint8Array): string => legacyHookDecode(bytes);

/** A file may contain U+FFFD itself. This turns its last byte in UTF-8 or UTF-16 into that of U+FFFC, and repairs no invalid sequence. */
const withoutWrittenFffd = (byte: number): number => (byte === 0xbd || byte === 0xfd ? byte - 1 : byte);

/** Returns the text of a user's file. @throws RaftyardError io if it has invalid bytes */
export function decodeText(name: string, bytes: Uint8Array, { remedy }: FileKind): string {
  const text = decodeLeniently(bytes);
  const invalidAt = text.includes('\ufffd')
    ? decodeLeniently(bytes.map(withoutWrittenFffd)).indexOf('\ufffd')
    : -1;
  if (invalidAt < 0) return text;
  const line = text.slice(0, invalidAt).split('\n').length;
  throw new RaftyardError('io', msg`${name} is not UTF-8 text: line ${line} has invalid bytes`, {
    hint: remedy ?? msg`Save it as UTF-8.`,
  });
}

/** Matches a string, or an unclosed one to the end. A repeated group for the escapes would overflow the stack on a long value. */
export const JSON_STRING = /".*?(?:(?<!\\)(?:\\\\)*"|$)/gs;
const MAX_JSON_DEPTH = 100;
const MAX_JSON_COLLECTIONS = 2_000_000;

/** Refuses JSON that would take gigabytes to parse, although its size is within the limit. @throws RaftyardError usage */
export function refuseCostlyJson(name: string, text: string): void {
  let depth = 0;
  let collections = 0;
  for (const character of text.replace(JSON_STRING, '')) {
    if (character === ']' || character === '}') depth--;
    const opens = character === '[' || character === '{';
    if (opens && (++depth > MAX_JSON_DEPTH || ++collections > MAX_JSON_COLLECTIONS))
      throw new RaftyardError(
        'usage',
        msg`${name} has too many lists and objects: the limit is ${MAX_JSON_COLLECTIONS}, on ${MAX_JSON_DEPTH} levels`,
      );
  }
}
