import { open } from 'node:fs/promises';
import { msg } from '../../shared/text/index.js';
import { fileError } from './file-error.js';

/** PEM certificates and keys are small; do not read a wrong file to its end. */
const MAX_BYTES = 65_536;

/** Returns the first 64 KiB of a file that is expected to be small. @throws RaftyardError io */
export async function readSmall(path: string): Promise<string> {
  try {
    const file = await open(path);
    try {
      const buffer = Buffer.alloc(MAX_BYTES);
      const { bytesRead } = await file.read(buffer, 0, MAX_BYTES, 0);
      return buffer.subarray(0, bytesRead).toString('utf8');
    } finally {
      await file.close();
    }
  } catch (error) {
    throw fileError(msg`cannot read ${path}`, error);
  }
}
