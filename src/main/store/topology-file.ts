/** Reads and writes topology documents on disk. */
import { realpath, stat } from 'node:fs/promises';
import { extname } from 'node:path';
import { Readable } from 'node:stream';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { writeStreamAtomic } from './atomic.js';
import { fileError } from './file-error.js';
import { readText } from './input-file.js';

const EXTENSIONS: ReadonlySet<string> = new Set(['.raftyard', '.yaml', '.yml']);

/** Returns whether a path has the extension of a topology document. */
export function isTopologyFile(path: string): boolean {
  return EXTENSIONS.has(extname(path).toLowerCase());
}

/** Reads a topology document. @throws RaftyardError io (also if too large), usage (wrong extension) */
export async function readTopologyFile(path: string): Promise<string> {
  if (!isTopologyFile(path))
    throw new RaftyardError('usage', msg`${path} does not end in .raftyard, .yaml or .yml`, {
      hint: msg`If it is a topology document, rename it.`,
    });
  try {
    const found = await stat(path);
    // Pipes and devices have no end.
    if (!found.isFile() && !found.isDirectory())
      throw new RaftyardError('io', msg`cannot read ${path}: it is not a file`);
    return await readText(path);
  } catch (error) {
    throw fileError(msg`cannot read ${path}`, error);
  }
}

/**
 * Writes a topology document. An existing file keeps its permissions, and a symbolic link stays one.
 * @param check runs just before the file is replaced; if it throws, the file stays as it was
 * @throws RaftyardError io
 */
export async function writeTopologyFile(
  path: string,
  text: string,
  check: () => Promise<void> = () => Promise.resolve(),
): Promise<void> {
  try {
    const mode = await stat(path).then(
      (found) => found.mode & 0o777,
      () => 0o644,
    );
    const target = await realpath(path).catch(() => path);
    await writeStreamAtomic(target, Readable.from([Buffer.from(text)]), mode, check);
  } catch (error) {
    throw fileError(msg`cannot write to ${path}`, error);
  }
}
