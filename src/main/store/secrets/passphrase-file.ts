/** Reads passphrases from files. */
import { statSync } from 'node:fs';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { decodeText, FILE_KINDS } from '../../../shared/user-files.js';
import { fileError } from '../file-error.js';
import { readBytesSync } from '../input-file.js';

/** The passphrase of a file that is not plain UTF-8. */
interface EncodedPassphrase {
  /** The file's text, which alone seals anything new; or the reason why it has none. */
  readonly decoded: string | RaftyardError;
  /** The bytes as UTF-8, with their byte order mark. Existing vaults, kits and snapshots may be sealed with this form. */
  readonly undecoded: string;
}

export type Passphrase = string | EncodedPassphrase;

/** Returns the forms of a passphrase that may have sealed an existing file. */
export const formsOf = (passphrase: Passphrase): string[] =>
  typeof passphrase === 'string'
    ? [passphrase]
    : [passphrase.decoded, passphrase.undecoded].filter((form) => typeof form === 'string');

const withoutLineEnd = (text: string): string => text.replace(/\r?\n$/, '');

/** @param pick takes the passphrase from the text */
export function passphraseIn(name: string, bytes: Buffer, pick = withoutLineEnd): Passphrase {
  const undecoded = pick(bytes.toString('utf8'));
  try {
    const decoded = pick(decodeText(name, bytes, FILE_KINDS.passphrase));
    return decoded === undecoded ? decoded : { decoded, undecoded };
  } catch (error) {
    return { decoded: error as RaftyardError, undecoded };
  }
}

/** Reads a passphrase file; rejects one that others can read. @throws RaftyardError usage, io */
export function readPassphrase(file: string): Passphrase {
  try {
    // Windows has no such mode bits; there the folder's permissions apply.
    if (process.platform !== 'win32' && (statSync(file).mode & 0o077) !== 0)
      throw new RaftyardError('usage', msg`other users can read the passphrase file ${file}`, {
        hint: msg`Run chmod 600 on it first.`,
      });
    return passphraseIn(file, readBytesSync(file, FILE_KINDS.passphrase));
  } catch (error) {
    throw fileError(msg`cannot read the passphrase file ${file}`, error);
  }
}
