/** Identifies the process that holds a lock, so that others can verify that it has exited. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { hostname, userInfo } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { raftyardHome } from './paths.js';

/** An empty string means that the system does not provide the value. */
export const processIdentity = z.object({
  pid: z.int().positive(),
  /** Clock ticks after boot (Linux), because process ids are reused. */
  started: z.string(),
  /** The kernel's boot id (Linux). */
  boot: z.string(),
  /** PID namespace (Linux): process ids are only comparable within one, not across containers. */
  namespace: z.string(),
  /** Host name plus an id stored by Raftyard, because many computers are called `ubuntu`. */
  computer: z.string(),
});
export type ProcessIdentity = z.infer<typeof processIdentity>;

const readOr = (read: () => string): string => {
  try {
    return read();
  } catch {
    return '';
  }
};

/** Returns the start time of a process; empty if it does not exist or the system does not provide it. */
function startOf(pid: number): string {
  const text = readOr(() => readFileSync(`/proc/${pid}/stat`, 'utf8'));
  // The command name, in parentheses, may contain spaces: count from the last parenthesis.
  return text.slice(text.lastIndexOf(')') + 2).split(' ')[19] ?? '';
}

function computerId(): string {
  const path = join(raftyardHome(), 'computer-id');
  const kept = readOr(() => readFileSync(path, 'utf8').trim());
  if (kept !== '') return kept;
  try {
    mkdirSync(raftyardHome(), { recursive: true, mode: 0o700 });
    writeFileSync(path, `${randomUUID()}\n`, { flag: 'wx', mode: 0o600 });
  } catch {
    // Another process has just written it, or the folder is not writable.
  }
  return readOr(() => readFileSync(path, 'utf8').trim());
}

/** Returns the identity of this process. */
export function thisProcess(): ProcessIdentity {
  const id = computerId();
  return {
    pid: process.pid,
    started: startOf(process.pid),
    boot: readOr(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()),
    namespace: readOr(() => readlinkSync('/proc/self/ns/pid')),
    computer: id === '' ? '' : `${hostname()}/${id}`,
  };
}

/** Returns whether the process has exited: its id is unused, or reused with another start time. */
export function hasEnded({ pid, started }: Pick<ProcessIdentity, 'pid' | 'started'>): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
  const now = startOf(pid);
  return started !== '' && now !== '' && started !== now;
}

/** Returns whether a process has provably exited. This cannot be proven for other computers or other containers. */
export function isProvenDead(other: ProcessIdentity): boolean {
  const self = thisProcess();
  if (other.boot !== '' && other.boot === self.boot)
    return other.namespace === self.namespace && hasEnded(other);
  if (other.computer === '' || other.computer !== self.computer) return false;
  // Same computer: it has rebooted since, or provides no boot id.
  return other.boot !== self.boot || hasEnded(other);
}

/** Returns `user@computer`, shown to other people as the holder of a host lock. */
export function holder(): string {
  let user = 'someone';
  try {
    user = userInfo().username;
  } catch {
    // The user id has no entry in the password file.
  }
  return `${user}@${hostname()}`;
}
