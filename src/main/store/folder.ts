/** Writes a folder of files and a zip of it, completely or not at all. */
import { randomBytes } from 'node:crypto';
import { chmod, lstat, mkdir, readdir, rm, rmdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { type Zippable, zipSync } from 'fflate';
import { RaftyardError } from '../../shared/errors.js';
import type { ExportedFile } from '../../shared/export/index.js';
import { msg } from '../../shared/text/index.js';
import { writeFileAtomic } from './atomic.js';
import { fileError } from './file-error.js';
import { renameWhenFree } from './rename.js';

/** "made by Unix" in a zip's central directory; the upper half of the attributes then holds the file mode. */
const UNIX = 3;
const REGULAR_FILE = 0o100000;

/** Returns a zip with Unix modes, with all paths below one folder. */
export function zipOf(folder: string, files: readonly ExportedFile[]): Uint8Array {
  const entries: Zippable = {};
  for (const { path, mode, content } of files)
    entries[`${folder}/${path}`] = [
      new TextEncoder().encode(content),
      { os: UNIX, attrs: ((REGULAR_FILE | mode) << 16) >>> 0 },
    ];
  return zipSync(entries, { level: 9 });
}

type State = 'absent' | 'empty' | 'filled';

async function stateOf(path: string): Promise<State> {
  try {
    if (!(await lstat(path)).isDirectory())
      throw new RaftyardError('conflict', msg`${path} already exists and is not a directory`, {
        hint: msg`Choose another --out.`,
      });
    return (await readdir(path)).length === 0 ? 'empty' : 'filled';
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 'absent';
    throw error;
  }
}

async function writeInto(directory: string, files: readonly ExportedFile[]): Promise<void> {
  for (const { path, mode, content } of files) {
    const target = join(directory, path);
    await mkdir(dirname(target), { recursive: true });
    // With the mode from the start: private keys are among these files.
    await writeFile(target, content, { flag: 'wx', mode });
    await chmod(target, mode); // regardless of the umask
  }
}

export interface FolderOptions {
  /** Overwrite files of the same names in a folder that is not empty; other files in it stay. */
  readonly force: boolean;
  readonly zip: boolean;
}

export interface Written {
  readonly directory: string;
  readonly zip?: string;
}

/** Writes the files, and a zip if set. @throws RaftyardError conflict if either exists and `force` is not set, io */
export async function writeFolder(
  out: string,
  files: readonly ExportedFile[],
  options: FolderOptions,
): Promise<Written> {
  const directory = resolve(out);
  const zip = `${directory}.zip`;
  try {
    const state = await stateOf(directory);
    const taken = options.zip && (await lstat(zip).catch(() => null)) !== null;
    if (!options.force && (state === 'filled' || taken))
      throw new RaftyardError('conflict', msg`${state === 'filled' ? directory : zip} already exists`, {
        hint: msg`Choose another --out, or use --force to overwrite existing files.`,
      });
    if (state === 'filled') {
      for (const { path, mode, content } of files) {
        await writeFileAtomic(join(directory, path), content, mode);
        await chmod(join(directory, path), mode);
      }
    } else {
      await writeWhole(directory, state, files);
    }
    if (options.zip) await writeFileAtomic(zip, zipOf(basename(directory) || 'consul', files));
  } catch (error) {
    throw fileError(msg`cannot write to ${directory}`, error);
  }
  return { directory, ...(options.zip ? { zip } : {}) };
}

/** Checks that {@link writeFolder} would succeed, before a step that cannot be undone. @throws as it does */
export async function probeFolder(out: string, force: boolean): Promise<void> {
  const isNew = (await lstat(out).catch(() => null)) === null;
  const path = `${randomBytes(6).toString('hex')}.tmp`;
  const { directory } = await writeFolder(out, [{ path, mode: 0o600, content: '\n' }], { force, zip: false });
  await rm(join(directory, path));
  if (isNew) await rmdir(directory);
}

/** Writes into a temporary folder beside the target, then renames it. */
async function writeWhole(directory: string, state: State, files: readonly ExportedFile[]): Promise<void> {
  const temporary = `${directory}.${randomBytes(6).toString('hex')}.tmp`;
  await mkdir(dirname(directory), { recursive: true });
  try {
    await mkdir(temporary);
    await writeInto(temporary, files);
    if (state === 'empty') await rmdir(directory);
    await renameWhenFree(temporary, directory);
  } catch (error) {
    await rm(temporary, { recursive: true, force: true });
    throw error;
  }
}
