/** Reads and appends to Raftyard's own line-based files. */
import { mkdir, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { msg } from '../../shared/text/index.js';
import { FILE_KINDS } from '../../shared/user-files.js';
import { fileError } from './file-error.js';
import { withLock } from './file-lock.js';
import { readBytesSync } from './input-file.js';

/** Errors on which ssh skips a file as well. */
const HOLDS_NOTHING: ReadonlySet<string | undefined> = new Set([
  'ENOENT',
  'ENOTDIR',
  'EISDIR',
  'EACCES',
  'EPERM',
]);

/** Returns a file's text. @throws RaftyardError io on temporary errors: a changed key would otherwise look like an unknown one */
export function textOf(file: string): string {
  try {
    // Like ssh, this ignores a byte order mark: ssh appends UTF-8 to a known_hosts file, however the file begins.
    return readBytesSync(file, FILE_KINDS.knownHosts).toString('utf8');
  } catch (error) {
    if (HOLDS_NOTHING.has((error as NodeJS.ErrnoException).code)) return '';
    throw fileError(msg`cannot read ${file}`, error);
  }
}

/** Appends the lines that a file does not have yet, in one write under a lock, so that concurrent Raftyard processes lose nothing. */
export async function addLines(file: string, lines: readonly string[]): Promise<void> {
  await withLock(`${file}.lock`, async () => {
    const before = textOf(file);
    const there = new Set(before.split(/\r?\n/));
    const missing = [...new Set(lines)].filter((line) => !there.has(line));
    if (missing.length === 0) return;
    await mkdir(dirname(file), { recursive: true });
    const handle = await open(file, 'a', 0o600);
    try {
      const begin = before === '' || before.endsWith('\n') ? '' : '\n';
      await handle.appendFile(`${begin}${missing.join('\n')}\n`);
      await handle.sync();
    } finally {
      await handle.close();
    }
  });
}
