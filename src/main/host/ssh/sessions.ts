/** Opens the sessions in which commands run, within one budget; on a distant, busy connection ahead of need. */
import { RaftyardError } from '../../../shared/errors.js';
import { oncePer } from '../../../shared/memo.js';
import { keepCase, msg } from '../../../shared/text/index.js';
import { pause } from '../../lib/wait.js';
import type { ExecOptions } from '../types.js';
import { CLOSED_BY_HOST, type SshChannel, type SshClient } from './client.js';
import { closeIfIdle } from './pooled-agent.js';
import { SessionBudget, type SessionUse, type Slot } from './session-budget.js';
import { closeWithoutDelay, reportCloseByHost, stayOpenAfterEnd, streamsEnded } from './ssh2-channel.js';

export interface Session {
  readonly channel: SshChannel;
  /** Set when the command has ended; without a code, by a signal. */
  exit?: { readonly code: number | null };
}

/** Delays before a session that sshd refused (MaxSessions) is queued again. */
const PAUSES_MS = [50, 100, 200, 400, 800, 1600];

/**
 * A spare session runs its first line of input, if that is complete. sshd accepts input only after it has started a program, so a session
 * that is merely open would save only one of three round trips.
 */
const AWAIT_COMMAND = `exec sh -c 'IFS= read -r raftyard && eval "$raftyard"'`;
const MAX_SPARES = 6;
/** Below this round trip time, unused spares would cost more than the others save. */
const DISTANT_MS = 15;
/** A connection is busy after so many commands, until it has none for this time. A status or a plan runs fewer. */
const BUSY_COMMANDS = 3;
const BUSY_MS = 5000;
/** A run has no commands while it waits for Docker and for an election. */
const ANNOUNCED_MS = 30_000;
/** How long an exit status may take after the input and the output have ended. */
const EXIT_STATUS_MS = 5000;

const RAISE_LIMIT = keepCase(msg`sshd allows too few sessions: raise MaxSessions in sshd_config.`);

type StartOptions = Pick<ExecOptions, 'signal' | 'onSend'>;

/** Reasons 2 and 4 of RFC 4254, section 5.1: sshd returns one of them if there are too many sessions. */
function isSessionLimit(error: unknown): boolean {
  return error instanceof Error && 'reason' in error && (error.reason === 2 || error.reason === 4);
}

function cannotRun(host: string, cause: unknown): RaftyardError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  const hint = isSessionLimit(cause) ? { hint: RAISE_LIMIT } : {};
  return new RaftyardError('connection-lost', msg`cannot run a command over the SSH connection: ${reason}`, {
    host,
    retryable: true,
    cause,
    ...hint,
  });
}

function discard(spare: Session | null): void {
  spare?.channel.stderr.resume();
  spare?.channel.resume().end();
}

/**
 * Records a command's exit status, and closes its channel afterwards. A server may send the status after the end of the output (RFC 4254,
 * section 6.10), as Tailscale SSH has done, and need not send it on a channel that the client has closed.
 */
function sessionIn(channel: SshChannel): Session {
  const session: Session = { channel };
  let patience: NodeJS.Timeout | undefined;
  const closeIfDone = (): void => {
    if (!streamsEnded(channel)) return;
    if (session.exit === undefined) patience ??= setTimeout(() => channel.close(), EXIT_STATUS_MS).unref();
    else channel.close();
  };
  stayOpenAfterEnd(channel);
  channel.on('exit', (code: number | null) => {
    session.exit = { code };
    closeIfDone();
  });
  channel.once('end', closeIfDone).once('finish', closeIfDone);
  channel.once('close', () => clearTimeout(patience));
  return session;
}

class Sessions {
  /** Oldest first; null if sshd refused it. */
  readonly #spares: { readonly slot: Slot; readonly session: Promise<Session | null> }[] = [];
  readonly #budget = new SessionBudget();
  readonly #neverOpened = new WeakSet<Slot>();
  #isClosed = false;
  /** Commands since the connection was last idle. */
  #commands = 0;
  #busyMs = BUSY_MS;
  #idle: NodeJS.Timeout | undefined;
  #roundTripMs: number | undefined;
  #refused = false;

  constructor(readonly client: SshClient) {
    client.once('close', () => {
      this.#isClosed = true;
      this.#budget.close();
    });
  }

  /** Records the duration of a round trip. The shortest counts, since others include waiting for a processor. */
  measured(ms: number): void {
    this.#roundTripMs = Math.min(ms, this.#roundTripMs ?? ms);
  }

  /** Makes the connection busy from its next command on, and for longer. */
  expectMore(): void {
    this.#commands = BUSY_COMMANDS;
    this.#busyMs = ANNOUNCED_MS;
  }

  /** Opens spares at once for the commands that are about to follow, and returns the budget that they share. */
  expectBurst(): SessionBudget {
    this.#commands = Math.max(this.#commands, BUSY_COMMANDS);
    this.#postponeRest();
    this.#refill();
    return this.#budget;
  }

  /**
   * Starts a command, which is one line for any login shell, as soon as a session is free.
   * @throws RaftyardError connection-lost, timeout, cancelled
   */
  async start(host: string, command: string, use: SessionUse, options: StartOptions = {}): Promise<Session> {
    this.#commands += 1;
    this.#postponeRest();
    for (let attempt = 0; ; attempt += 1) {
      try {
        const session = await this.#startOnce(command, use, options);
        if (session !== undefined) return session;
        break;
      } catch (cause) {
        const ms = PAUSES_MS[attempt];
        if (!isSessionLimit(cause) || ms === undefined) throw cannotRun(host, cause);
        await pause(ms);
      }
    }
    if (options.signal?.aborted === true) throw new RaftyardError('cancelled', msg`cancelled`, { host });
    if (this.#isClosed) throw cannotRun(host, 'Not connected');
    throw new RaftyardError('timeout', msg`all SSH sessions have been in use for a minute`, {
      host,
      retryable: true,
      hint: RAISE_LIMIT,
    });
  }

  /** Spares are always used first, so they never keep a command from getting a session. Returns undefined if the wait for one fails. */
  async #startOnce(command: string, use: SessionUse, { signal, onSend }: StartOptions) {
    while (this.#budget.allows(use)) {
      const next = this.#spares.shift();
      if (next === undefined) break;
      next.slot.use = use;
      this.#refill();
      const spare = await next.session;
      if (spare !== null && spare.exit === undefined && spare.channel.writable) {
        onSend?.();
        spare.channel.write(`${command}\n`);
        return spare;
      }
      this.#refused = true;
      discard(spare);
    }
    const slot = await this.#budget.take(use, signal);
    if (slot === undefined) return undefined;
    onSend?.();
    const started = this.#exec(command, slot);
    this.#refill();
    return await started;
  }

  #exec(command: string, slot: Slot): Promise<Session> {
    const began = performance.now();
    const { taken } = this.#budget;
    const earlier = taken.slice(0, taken.indexOf(slot));
    const noteAnswer = this.#budget.noteRequest();
    return new Promise<Session>((resolve, reject) => {
      // Throws synchronously if the connection is already closed; that rejects too.
      this.client.exec(command, (error, channel) => {
        if (error !== undefined && error !== null) return reject(error);
        this.measured((performance.now() - began) / 2);
        closeWithoutDelay(channel);
        reportCloseByHost(channel);
        // At once, not after an await: the exit status can arrive in the same packet as the channel opening.
        const session = sessionIn(channel);
        channel.on('error', () => undefined);
        channel.once(CLOSED_BY_HOST, () => this.#budget.releaseSoon(slot, () => this.#refill()));
        slot.giveUp = () => (slot.use === 'reusable' ? closeIfIdle(channel) : Boolean(channel.destroy()));
        resolve(session);
        noteAnswer();
        // The first session has only now shown that the host is distant.
        this.#refill();
      });
    }).catch((error: unknown) => {
      this.#refused = true;
      this.#neverOpened.add(slot);
      if (isSessionLimit(error))
        this.#budget.lowerTo(earlier.filter((one) => !this.#neverOpened.has(one)).length);
      this.#budget.release(slot);
      throw error;
    });
  }

  #refill(): void {
    if (this.#refused || this.#commands < BUSY_COMMANDS || (this.#roundTripMs ?? 0) < DISTANT_MS) return;
    while (this.#spares.length < MAX_SPARES) {
      const slot = this.#budget.takeUnwanted();
      if (slot === undefined) return;
      this.#spares.push({ slot, session: this.#exec(AWAIT_COMMAND, slot).catch(() => null) });
    }
  }

  #postponeRest(): void {
    clearTimeout(this.#idle);
    this.#idle = setTimeout(() => this.#rest(), this.#busyMs).unref();
  }

  #rest(): void {
    this.#busyMs = BUSY_MS;
    this.#commands = 0;
    for (const { session } of this.#spares.splice(0)) void session.then(discard);
  }
}

/** Returns the sessions of a connection. */
export const sessionsOf = oncePer((client: SshClient) => new Sessions(client));
