/** Reads passphrases from files. */
import { readFileSync, statSync } from 'node:fs';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { fileError } from '../file-error.js';

export const withoutLineEnd = (text: string): string => text.replace(/\r?\n$/, '');

/** Reads a passphrase file; rejects one that others can read. @throws RaftyardError usage, io */
export function readPassphrase(file: string): string {
  try {
    // Windows has no such mode bits; there the folder's permissions apply.
    if (process.platform !== 'win32' && (statSync(file).mode & 0o077) !== 0)
      throw new RaftyardError('usage', msg`other users can read the passphrase file ${file}`, {
        hint: msg`Run chmod 600 on it first.`,
      });
    return withoutLineEnd(readFileSync(file, 'utf8'));
  } catch (error) {
    throw fileError(msg`cannot read the passphrase file ${file}`, error);
  }
}
