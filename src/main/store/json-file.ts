/** Reads Raftyard's own small JSON files and validates them with a schema. */
import { existsSync, renameSync } from 'node:fs';
import type { z } from 'zod';
import { RaftyardError } from '../../shared/errors.js';
import { type Message, msg } from '../../shared/text/index.js';
import { decodeLeniently, FILE_KINDS } from '../../shared/user-files.js';
import { previousOf } from './atomic.js';
import { fileError } from './file-error.js';
import { readBytesSync } from './input-file.js';

/**
 * Returns the content of a file that cannot be recreated; null if it does not exist.
 * @throws RaftyardError io if it cannot be read or is damaged: it must not be treated as empty and overwritten
 */
export function readPersistentFile<T>(path: string, schema: z.ZodType<T>): T | null {
  let text: string;
  try {
    text = decodeLeniently(readBytesSync(path, FILE_KINDS.record));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw fileError(msg`cannot read ${path}`, error);
  }
  try {
    return schema.parse(JSON.parse(text));
  } catch (cause) {
    throw damaged(msg`${path} is damaged`, path, cause);
  }
}

/** Returns the error for a damaged file, with a hint on how to restore it. */
export function damaged(what: Message, path: string, cause: unknown): RaftyardError {
  const previous = previousOf(path);
  return new RaftyardError('io', what, {
    hint: existsSync(previous)
      ? msg`${previous} is the version before the last change: copy it over ${path}, or use a recovery kit.`
      : msg`Use a backup of ${path}, or a recovery kit.`,
    cause,
  });
}

/** Renames a file to the first free `.broken` name. */
function putAside(path: string): void {
  for (let number = 1; number < 100; number += 1) {
    const aside = `${path}.broken${number === 1 ? '' : `-${number}`}`;
    if (existsSync(aside)) continue;
    renameSync(path, aside);
    return;
  }
}

/**
 * Returns the content of a settings file, or `fallback` if it is missing or unreadable. An unreadable file is renamed first, because the
 * next change overwrites it.
 */
export function readJson<T>(path: string, schema: z.ZodType<T>, fallback: T): T {
  try {
    return readPersistentFile(path, schema) ?? fallback;
  } catch {
    try {
      putAside(path);
    } catch {
      // Read-only disk: the file stays, and the fallback is used.
    }
    return fallback;
  }
}
