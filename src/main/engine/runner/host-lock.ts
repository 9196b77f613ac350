/** The locks of one run on one host: they keep other runs from changing the same cluster or host. */

import { randomUUID } from 'node:crypto';
import { RaftyardError } from '../../../shared/errors.js';
import { HOST_LOCK, lockPath } from '../../../shared/plan/index.js';
import { msg, suggest } from '../../../shared/text/index.js';
import { sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import { thisProcess } from '../../store/process-identity.js';
import { type Holder, heldLocks, isOver, parseHolder } from '../state/lock-holder.js';
import { deleteWork, parseWork, printWork, type StoredWork } from '../state/work-files.js';

/**
 * Arguments: $1 `take` or `free`, $2 our holder, $3 the holder that may be replaced (`any` for every holder), then the locks. A lock is a
 * directory, as in earlier versions of Raftyard. The mkdir of uutils can report success to two callers, so the winner is the shell that
 * creates a file exclusively. Reading the holder and acting on it is guarded by a second file, where earlier versions create a directory:
 * either excludes the other. It exists for milliseconds: if it persists for five seconds, the shell that created it was killed.
 */
const SCRIPT = `
wanted=$1; ours=$2; old=$3; shift 3
inner=
trap '[ -z "$inner" ] || rm -f "$inner"' EXIT
trap 'exit 1' HUP INT PIPE TERM
create() { (set -C; : > "$1"); }
claim() { mkdir "$1" && { create "$1/holder" || { rmdir "$1"; false; }; }; }
for lock; do
  tries=0
  until create "$lock.next" 2>/dev/null; do
    tries=$((tries + 1))
    if [ $tries -gt 50 ]; then
      rm -rf "$lock.next"
      create "$lock.next" || exit 1
      break
    fi
    sleep 0.1 2>/dev/null || sleep 1
  done
  inner=$lock.next
  now=$(cat "$lock/holder" 2>/dev/null)
  if [ "$wanted" = free ]; then
    if [ "$now" = "$ours" ]; then rm -rf "$lock"; fi
  elif claim "$lock" 2>/dev/null || [ "$old" = any ] || { [ -n "$now" ] && [ "$now" = "$old" ]; }; then
    printf '%s' "$ours" > "$lock/holder" || { rm -rf "$lock"; exit 1; }
  elif [ "$now" != "$ours" ]; then
    printf 'held\\n%s' "$now"
    exit 0
  fi
  rm -f "$inner"
  inner=
done
echo taken`;

/** Arguments: the locks. */
const SEEN = `for lock; do
  if [ -d "$lock" ]; then echo held; cat "$lock/holder" 2>/dev/null; exit 0; fi
done`;

function lockHeld(host: string, holder: Holder | null): RaftyardError {
  return new RaftyardError(
    'lock-held',
    holder === null
      ? msg`this host is locked by another run`
      : holder.why === undefined
        ? msg`${holder.who} has been changing this host since ${holder.since}`
        : msg`${holder.who} has been changing this host since ${holder.since} (${holder.why})`,
    {
      host,
      hint: msg`Wait until that run has finished. If it no longer exists, remove its lock${suggest('break-lock')}.`,
      retryable: true,
    },
  );
}

/** Attempts per request: a lost connection is re-established by the next attempt, and the script is idempotent. */
const TRIES = 3;

/** The locks of one run on one host; never removes locks of other runs. */
export class HostLock {
  readonly #nonce = randomUUID();
  readonly #paths: readonly string[];
  readonly #holder: string;
  #work: readonly StoredWork[] = [];
  #closed: readonly string[] = [];

  /** @param who name of the holder, shown to other users @param why the command, such as `apply shop` */
  constructor(
    readonly connection: HostConnection,
    private readonly clusterId: string,
    who: string,
    why?: string,
  ) {
    this.#paths = [lockPath(clusterId), HOST_LOCK];
    const since = new Date().toISOString();
    this.#holder = JSON.stringify({ who, since, why, nonce: this.#nonce, process: thisProcess() });
  }

  /** The host's records of unfinished changes, which were read when the locks were taken. */
  get work(): readonly StoredWork[] {
    return this.#work;
  }

  /** Deletes these closed records in the request that releases the locks. */
  deleteAtRelease(runs: readonly string[]): void {
    this.#closed = runs;
  }

  /**
   * Takes the locks of the cluster and the host. Replaces a lock whose run has verifiably ended.
   * @param force replaces the locks of any holder
   * @throws RaftyardError lock-held, naming the holder
   */
  async take(force: boolean): Promise<void> {
    heldLocks.add(this.#nonce);
    try {
      await this.#take(force ? 'any' : '');
    } catch (error) {
      await this.release().catch(() => undefined);
      throw error;
    }
  }

  /** Removes only the locks of this run. @throws errors of the connection */
  async release(): Promise<void> {
    heldLocks.delete(this.#nonce);
    await this.#ask('free', '');
  }

  /** Checks, without root privileges, that no other run holds the locks. @throws RaftyardError lock-held */
  async refuseHeld(): Promise<void> {
    const { stdout } = await this.connection.script(SEEN, this.#paths);
    if (stdout.startsWith('held')) throw lockHeld(this.connection.host.name, parseHolder(stdout.slice(4)));
  }

  /** @param replaceable holder whose run has ended; each lock may have a different one */
  async #take(replaceable: string): Promise<void> {
    const answer = await this.#ask('take', replaceable);
    if (answer.startsWith('taken')) {
      this.#work = parseWork(sections(answer));
      return;
    }
    const found = answer.slice('held'.length).trim();
    const holder = parseHolder(found);
    if (found === replaceable || holder === null || !isOver(holder))
      throw lockHeld(this.connection.host.name, holder);
    await this.#take(found);
  }

  async #ask(wanted: 'take' | 'free', replaceable: string): Promise<string> {
    const args = [wanted, this.#holder, replaceable, ...this.#paths];
    const options = { root: true, moreFollow: wanted === 'take' };
    const records = wanted === 'take' ? printWork(this.clusterId) : deleteWork(this.clusterId, this.#closed);
    for (let attempt = 1; ; attempt += 1) {
      try {
        const { code, stdout, stderr } = await this.connection.script(`${SCRIPT}\n${records}`, args, options);
        if (code === 0) return stdout;
        const [path] = this.#paths;
        throw new RaftyardError(
          'command-failed',
          msg`cannot acquire the lock ${path ?? ''}: ${stderr.trim()}`,
          {
            host: this.connection.host.name,
          },
        );
      } catch (error) {
        const lost = error instanceof RaftyardError && error.code === 'connection-lost';
        if (!lost || attempt === TRIES) throw error;
      }
    }
  }
}
