/** Renames that wait for virus scanners and indexers, which briefly hold new files open on Windows. */
import { rename } from 'node:fs/promises';
import { pause } from '../lib/wait.js';

const HELD: ReadonlySet<string | undefined> = new Set(['EPERM', 'EACCES', 'EBUSY']);
/** About 15 seconds in all. The same codes also mean a lack of permission, which must be reported eventually. */
const PAUSES_MS = [20, 50, 100, 250, 500, ...Array<number>(14).fill(1000)];

/** Like `rename` of node:fs, but on Windows retries while another program holds the file. */
export async function renameWhenFree(from: string, to: string): Promise<void> {
  for (const ms of process.platform === 'win32' ? PAUSES_MS : []) {
    try {
      return await rename(from, to);
    } catch (error) {
      if (!HELD.has((error as NodeJS.ErrnoException).code)) throw error;
      await pause(ms);
    }
  }
  await rename(from, to);
}
