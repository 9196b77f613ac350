import { randomBytes } from 'node:crypto';
import { type FileHandle, mkdir, open, readFile, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { renameWhenFree } from './rename.js';

/** Writes the entries of a directory to the disk. Windows and some network file systems cannot do that for a directory. */
async function syncDirectory(path: string): Promise<void> {
  try {
    const directory = await open(path, 'r');
    await directory.sync().finally(() => directory.close());
  } catch {
    // The file itself is complete either way.
  }
}

async function replaceAtomic<T>(
  path: string,
  mode: number,
  write: (file: FileHandle) => Promise<void>,
  accept: (temporary: string) => Promise<T>,
): Promise<T> {
  await mkdir(dirname(path), { recursive: true });
  const temporary = `${path}.${randomBytes(6).toString('hex')}.tmp`;
  let accepted: T;
  try {
    const file = await open(temporary, 'wx', mode);
    try {
      await write(file);
      await file.sync();
    } finally {
      await file.close();
    }
    accepted = await accept(temporary);
    await renameWhenFree(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await syncDirectory(dirname(path));
  return accepted;
}

/**
 * Writes a file atomically: writes and syncs a temporary file beside it, then renames it. When it returns, the file survives a power
 * failure: hosts receive a key only after it is stored here.
 */
export async function writeFileAtomic(
  path: string,
  content: string | Uint8Array,
  mode = 0o644,
): Promise<void> {
  const write = (file: FileHandle): Promise<void> => file.writeFile(content);
  await replaceAtomic(path, mode, write, () => Promise.resolve());
}

/**
 * Like {@link writeFileAtomic}, for content that is too large to keep in memory.
 * @param accept reads the temporary file; if it throws, `path` stays as it was
 * @returns what `accept` returns
 */
export async function writeStreamAtomic<T>(
  path: string,
  content: AsyncIterable<Uint8Array>,
  mode: number,
  accept: (temporary: string) => Promise<T>,
): Promise<T> {
  const write = async (file: FileHandle): Promise<void> => {
    // Each call continues where the last one ended.
    for await (const chunk of content) await file.writeFile(chunk);
  };
  return await replaceAtomic(path, mode, write, accept);
}

/** Returns the path of the backup that {@link replaceFile} keeps. */
export const previousOf = (path: string): string => `${path}.previous`;

/** Like {@link writeFileAtomic}, but keeps the previous content in a backup beside the file, replacing the last backup. */
export async function replaceFile(path: string, content: string, mode: number): Promise<void> {
  const before = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return null;
    throw error;
  });
  if (before !== null) await writeFileAtomic(previousOf(path), before, mode);
  await writeFileAtomic(path, content, mode);
}
