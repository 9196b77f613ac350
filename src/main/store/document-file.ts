/** Compares the app's open document with its file, which editors, git and the command line also write. */
import { stat } from 'node:fs/promises';
import { RaftyardError, toEnvelope } from '../../shared/errors.js';
import type { FileReading } from '../../shared/ipc/documents.js';
import { msg } from '../../shared/text/index.js';
import { sha256 } from '../lib/sha256.js';
import { pause } from '../lib/wait.js';
import { readTopologyFile } from './topology-file.js';

const MISSING = 'ENOENT';
/** Editors and git delete, truncate or rename a file while they replace it. A state counts once it has lasted this long. */
const SETTLE_MS = 200;
const MAX_SETTLE_ROUNDS = 5;

/** Returns a value that changes when the file is written or replaced; the error code if there is no file. */
const stampOf = (path: string): Promise<string> =>
  stat(path, { bigint: true }).then(
    ({ ino, size, mtimeNs, ctimeNs }) => [ino, size, mtimeNs, ctimeNs].join('/'),
    (error: NodeJS.ErrnoException) => error.code ?? 'unknown',
  );

async function read(path: string, digest: string | null): Promise<FileReading> {
  const stamp = await stampOf(path);
  if (stamp === MISSING) return { kind: 'missing', stamp };
  try {
    const text = await readTopologyFile(path);
    return hasDigest(text, digest) ? { kind: 'same', stamp } : { kind: 'changed', stamp, text };
  } catch (error) {
    return { kind: 'unreadable', stamp, error: toEnvelope(error) };
  }
}

/**
 * Compares a file with the text that was last read from it or written to it.
 *
 * @param digest of that text; null if it is unknown
 * @param stamp of an earlier result
 * @returns null if the file still has that stamp
 */
export async function compareFile(
  path: string,
  digest: string | null,
  stamp?: string,
): Promise<FileReading | null> {
  if (stamp !== undefined && stamp === (await stampOf(path))) return null;
  let found = await read(path, digest);
  for (let round = 0; round < MAX_SETTLE_ROUNDS && found.kind !== 'same'; round++) {
    await pause(SETTLE_MS);
    if (found.stamp === (await stampOf(path))) break;
    found = await read(path, digest);
  }
  return found;
}

/**
 * Refuses to replace a file whose content is neither the text with this digest nor the new text.
 * @throws RaftyardError conflict; io if the file cannot be read
 */
export async function refuseChangedFile(path: string, digest: string | null, next: string): Promise<void> {
  const found = await compareFile(path, digest);
  if (found?.kind === 'unreadable')
    throw new RaftyardError('io', found.error.message, {
      hint: msg`The file was not overwritten. Use Save As to keep your version.`,
    });
  if (found?.kind === 'changed' && found.text !== next)
    throw new RaftyardError('conflict', msg`${path} was changed by another program, and was not overwritten`);
}

export const hasDigest = (text: string, digest: string | null | undefined): boolean =>
  sha256(text) === digest;
