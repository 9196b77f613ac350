/** Local lock files, for files that several Raftyard processes change. */
import { existsSync } from 'node:fs';
import { mkdir, open, readFile, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { pollUntil, stopIfAborted } from '../lib/wait.js';
import { fileError } from './file-error.js';
import { isProvenDead, type ProcessIdentity, processIdentity, thisProcess } from './process-identity.js';

/** Milliseconds after which an incomplete lock file counts as left behind by a dead process. */
const UNFILLED_MS = 10_000;

/** Returns the holder that a lock file names; undefined if the file is incomplete. */
function holderIn(text: string): ProcessIdentity | undefined {
  try {
    return processIdentity.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

async function isHeldByDead(file: string): Promise<boolean> {
  try {
    const holder = holderIn(await readFile(file, 'utf8'));
    // Either just created and not filled yet, or its writer died in between.
    return holder === undefined
      ? Date.now() - (await stat(file)).mtimeMs > UNFILLED_MS
      : isProvenDead(holder);
  } catch {
    return false;
  }
}

/** Returns whether a process that is still running holds a lock. */
export const isLocked = async (file: string): Promise<boolean> =>
  existsSync(file) && !(await isHeldByDead(file));

/**
 * Removes the lock of a dead holder. Another process may have done so and hold the lock by now, so it is checked again under a second lock.
 */
const removeDead = (file: string): Promise<void> =>
  withLock(`${file}.next`, async () => {
    if (await isHeldByDead(file)) await rm(file, { force: true });
  });

/** Creates the lock file; returns false if it exists. @throws RaftyardError io */
async function take(file: string): Promise<boolean> {
  try {
    await mkdir(dirname(file), { recursive: true });
    const handle = await open(file, 'wx', 0o600);
    try {
      await handle.writeFile(JSON.stringify(thisProcess()));
    } catch (error) {
      await rm(file, { force: true });
      throw error;
    } finally {
      await handle.close();
    }
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw fileError(msg`cannot write to ${file}`, error);
  }
}

/**
 * Runs `work` while this process holds the lock file; waits for other holders and takes over from dead ones.
 * @param timeoutMs how long to wait for the lock
 * @throws RaftyardError lock-held, cancelled, io
 */
export async function withLock<T>(
  file: string,
  work: () => Promise<T>,
  options: { signal?: AbortSignal | undefined; timeoutMs?: number; onWait?: () => void } = {},
): Promise<T> {
  const { signal, timeoutMs = 20 * 60_000, onWait } = options;
  stopIfAborted({ signal });
  let notified = false;
  const taken = await pollUntil(
    { everyMs: 20, withinMs: timeoutMs, signal },
    async () => {
      if (await take(file)) return true;
      if (await isHeldByDead(file)) {
        await removeDead(file);
        if (await take(file)) return true;
      }
      if (!notified) onWait?.();
      notified = true;
      return false;
    },
    (ours) => ours,
  );
  if (!taken)
    throw new RaftyardError('lock-held', msg`another Raftyard process has locked ${file}`, {
      hint: msg`Wait for it to finish, or stop it.`,
      retryable: true,
    });
  try {
    return await work();
  } finally {
    await rm(file, { force: true });
  }
}
