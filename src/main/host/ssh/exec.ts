/** Runs programs on a host: argument arrays in, bounded output out; sudo's password is kept apart from the command's input. */
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { oneLine } from '../../../shared/clean.js';
import { RaftyardError } from '../../../shared/errors.js';
import { keepCase, msg } from '../../../shared/text/index.js';
import type { ExecOptions, ExecResult } from '../types.js';
import type { SshChannel, SshClient } from './client.js';
import { accessBy, type Elevation, elevated } from './elevation.js';
import { newMark, Preface } from './marker-stream.js';
import { sessionsOf } from './sessions.js';

/** Printable ASCII without `'`, `\` and `!`: literal inside single quotes in every shell, including csh. */
const EVERYWHERE = /^[ -&(-[\]-~]*$/;
const NOT_IN_DOUBLE_QUOTES = /["$`]/;

/**
 * Converts a POSIX sh command line to one line for any login shell.
 *
 * fish interprets backslashes inside single quotes, csh interprets `!` and rejects line breaks there; if one of these occurs (or anything
 * outside ASCII, which depends on the locale), it is sent as octal numbers that `printf %b` decodes.
 *
 * @param command one simple command from `commandLine`; it replaces the shell, so that signals reach it
 * @param mark written to both outputs before the command runs, see {@link newMark}: earlier output is the login shell's own
 */
export function loginShellSafe(command: string, mark: string): string {
  const say = `printf ${mark}; printf ${mark} >&2;`;
  if (EVERYWHERE.test(command) && !command.includes('!')) return `exec sh -c '${say} exec ${command}'`;
  const encoded = Array.from(Buffer.from(`exec ${command}`, 'utf8'), (byte) => {
    const char = String.fromCharCode(byte);
    return byte < 128 && EVERYWHERE.test(char) && char !== '!' && !NOT_IN_DOUBLE_QUOTES.test(char)
      ? char
      : `\\0${byte.toString(8).padStart(3, '0')}`;
  }).join('');
  return `exec sh -c '${say} eval "$(printf %b "${encoded}")"'`;
}

const DEFAULT_TIMEOUT_MS = 30_000;
const DEFAULT_MAX_BYTES = 4 * 1024 * 1024;

class Collected {
  readonly #chunks: Buffer[] = [];
  #size = 0;
  truncated = false;

  constructor(readonly limit: number) {}

  add(chunk: Buffer): void {
    const room = this.limit - this.#size;
    if (chunk.length > room) this.truncated = true;
    if (room <= 0) return;
    this.#chunks.push(chunk.subarray(0, room));
    this.#size += Math.min(chunk.length, room);
  }

  get text(): string {
    return Buffer.concat(this.#chunks).toString('utf8');
  }
}

/** Removes sudo's prompt marker from stderr and answers it; all other output passes through. */
class PromptWatch {
  #held = '';
  asked = 0;

  constructor(
    readonly marker: string,
    readonly answer: (again: boolean) => void,
  ) {}

  /** Returns the output without markers. */
  pass(chunk: Buffer): Buffer {
    let text = this.#held + chunk.toString('latin1');
    for (let at = text.indexOf(this.marker); at >= 0; at = text.indexOf(this.marker)) {
      text = text.slice(0, at) + text.slice(at + this.marker.length);
      this.asked += 1;
      this.answer(this.asked > 1);
    }
    // The chunk may end with the start of a marker: held until the rest arrives.
    let keep = Math.min(this.marker.length - 1, text.length);
    while (keep > 0 && !this.marker.startsWith(text.slice(text.length - keep))) keep -= 1;
    this.#held = text.slice(text.length - keep);
    return Buffer.from(text.slice(0, text.length - keep), 'latin1');
  }
}

function feed(channel: SshChannel, { stdin, stdinRest }: ExecOptions): void {
  // A command that exits without reading its input closes the channel: not an error.
  channel.stdin.on('error', () => undefined);
  if (stdinRest !== undefined && !(stdin instanceof Readable)) channel.stdin.write(stdin ?? '');
  else if (stdin === undefined) channel.end();
  else if (stdin instanceof Readable) stdin.pipe(channel.stdin);
  else channel.end(stdin);
}

const NOTHING = Buffer.alloc(0);

/** Returns the error for a host that did not run the command. Cloud images print the expected username instead of running the command. */
function notRun(host: string, output: Buffer, code: number | null): RaftyardError {
  const words = oneLine(output.toString('utf8')) || msg`exit code ${code ?? -1}`;
  return new RaftyardError(
    'command-failed',
    msg`the host does not run commands for this user; it responded: ${words}`,
    {
      host,
      hint: msg`Log in as another user (ssh.user), or give this one a POSIX shell.`,
    },
  );
}

/**
 * Runs a program and waits until it exits.
 * @throws RaftyardError connection-lost, timeout, cancelled, sudo-denied; command-failed if the host runs no commands. A non-zero exit code
 * is a result.
 */
export async function runCommand(
  client: SshClient,
  host: string,
  argv: readonly string[],
  options: ExecOptions,
  elevation: Elevation | null,
): Promise<ExecResult> {
  const marks = { prompt: `[raftyard-${randomBytes(9).toString('hex')}]`, started: newMark() };
  const mark = newMark();
  const command = loginShellSafe(elevated(['env', 'LC_ALL=C', ...argv], elevation, marks), mark);
  if (options.signal?.aborted === true) throw new RaftyardError('cancelled', msg`cancelled`, { host });
  const session = await sessionsOf(client).start(host, command, 'command', options);
  const { channel } = session;
  return await new Promise<ExecResult>((resolve, reject) => {
    const stdout = new Collected(options.maxBytes ?? DEFAULT_MAX_BYTES);
    const stderr = new Collected(options.maxBytes ?? DEFAULT_MAX_BYTES);
    let ended = false;
    const timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
    const finish = (error?: RaftyardError): void => {
      if (ended) return;
      ended = true;
      clearTimeout(timer);
      options.signal?.removeEventListener('abort', abort);
      client.removeListener('close', lost);
      if (error === undefined) {
        resolve({
          code: session.exit?.code ?? -1,
          stdout: stdout.text,
          stderr: stderr.text,
          truncated: stdout.truncated || stderr.truncated,
          as: accessBy(elevation),
        });
        return;
      }
      channel.close();
      reject(error);
    };
    const abort = (): void => finish(new RaftyardError('cancelled', msg`cancelled`, { host }));
    const lost = (): void =>
      finish(
        new RaftyardError('connection-lost', msg`the connection was lost while running ${argv[0] ?? ''}`, {
          host,
          retryable: true,
        }),
      );
    const timer = setTimeout(
      () =>
        finish(
          new RaftyardError('timeout', msg`${argv[0] ?? ''} did not finish within ${timeoutMs / 1000} s`, {
            host,
            retryable: true,
          }),
        ),
      timeoutMs,
    );
    options.signal?.addEventListener('abort', abort, { once: true });
    client.once('close', lost);
    // Aborted while the channel was being opened, before the listener was attached.
    if (options.signal?.aborted === true) return abort();

    const watch =
      elevation?.kind === 'password'
        ? new PromptWatch(marks.prompt, (again) => {
            if (again) {
              finish(
                new RaftyardError('sudo-denied', keepCase(msg`sudo did not accept the password`), {
                  host,
                  hint: msg`Check the sudo password.`,
                }),
              );
              return;
            }
            channel.stdin.write(`${elevation.password}\n`);
          })
        : null;
    // With a password, the command's input is sent only after sudo has started it; sent earlier, sudo would read it.
    if (watch === null) feed(channel, options);

    const shell = { stdout: new Preface(mark), stderr: new Preface(mark) };
    const sudo =
      watch === null ? null : { stdout: new Preface(marks.started), stderr: new Preface(marks.started) };
    let rest = options.stdinRest;
    const take = (chunk: Buffer, stream: 'stdout' | 'stderr'): void => {
      if (chunk.length === 0) return;
      if (stream === 'stdout' && rest !== undefined) {
        channel.end(rest());
        rest = undefined;
      }
      (stream === 'stdout' ? stdout : stderr).add(chunk);
      options.onOutput?.(chunk.toString('utf8'), stream);
    };
    channel.on('data', (chunk: Buffer) => {
      const own = shell.stdout.pass(chunk);
      take(sudo === null ? own : sudo.stdout.pass(own), 'stdout');
    });
    channel.stderr.on('data', (chunk: Buffer) => {
      const own = shell.stderr.pass(chunk);
      if (sudo === null || watch === null) return take(own, 'stderr');
      const waiting = !sudo.stderr.ended;
      take(sudo.stderr.pass(watch.pass(own)), 'stderr');
      if (waiting && sudo.stderr.ended) feed(channel, options);
    });
    channel.on('close', () => {
      if (session.exit === undefined) {
        lost();
        return;
      }
      if (!shell.stdout.ended && !shell.stderr.ended) {
        finish(notRun(host, Buffer.concat([shell.stdout.rest(), shell.stderr.rest()]), session.exit.code));
        return;
      }
      for (const preface of [shell, sudo]) {
        take(preface?.stdout.rest() ?? NOTHING, 'stdout');
        take(preface?.stderr.rest() ?? NOTHING, 'stderr');
      }
      finish();
    });
  });
}
