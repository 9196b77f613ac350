/**
 * The registrar's end of the connection to `redeploy`, which is also its lease. Both ends send lines.
 *
 * The program sends its arguments as JSON, then `renew` every second, `ready PID MACHINE` when asked, and `ended CODE` after the command.
 * The registrar sends `say TEXT`, `warn TEXT`, `ready`, `run tell-pid`, `log ID`, `remove ID…` and `exit CODE`.
 *
 * Either end may be of an earlier release, because users copy the program. An earlier registrar ignores the words after `ready`, and takes
 * any line after `run` for the command's end. So the program sends `started PID` only after `tell-pid`, which an earlier one ignores.
 */
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { machineIn, pidIn, type RedeployProcesses } from '../../shared/values/turn-report.js';

export const LEASE_MS = 15_000;

export class Caller {
  readonly #gone = new AbortController();
  readonly #lines: string[] = [];
  #onLine: (() => void) | undefined;

  constructor(private readonly socket: Duplex) {
    const lease = setTimeout(() => {
      this.warn(
        'The lease has expired, because this program did not renew it. Its instances are back in DNS.',
      );
      this.exit(1);
    }, LEASE_MS);
    this.signal.addEventListener('abort', () => {
      clearTimeout(lease);
      this.#onLine?.();
    });
    const end = () => this.#gone.abort();
    socket.on('close', end);
    createInterface({ input: socket })
      .on('error', end)
      .on('close', end)
      .on('line', (line) => {
        if (this.signal.aborted) return;
        lease.refresh();
        if (line !== 'renew') this.#lines.push(line);
        this.#onLine?.();
      });
  }

  /** Is aborted when the program has gone, or was told to exit. */
  get signal(): AbortSignal {
    return this.#gone.signal;
  }

  /** @throws if the program has gone */
  async next(): Promise<string> {
    for (;;) {
      this.signal.throwIfAborted();
      const line = this.#lines.shift();
      if (line !== undefined) return line;
      await new Promise<void>((resolve) => {
        this.#onLine = resolve;
      });
    }
  }

  /** A check's output may have any characters, and must not become a line of its own. */
  #send(line: string): void {
    if (this.socket.writable) this.socket.write(`${line.replace(/[\p{Cc}\p{Cf}]+/gu, ' ')}\n`);
  }

  say(text: string): void {
    this.#send(`say ${text}`);
  }

  warn(text: string): void {
    this.#send(`warn ${text}`);
  }

  /** Waits until the program has printed everything. One that is suspended must not find `run` after its lease has expired. */
  async ready(): Promise<RedeployProcesses> {
    this.#send('ready');
    const [, pid, machine] = (await this.next()).split(' ');
    return { programPid: pidIn(pid), machine: machineIn(machine) };
  }

  /** Lets the program run the command, and returns its exit code. */
  async run(onStart: (pid: number | undefined) => void): Promise<string> {
    this.#send('run tell-pid');
    for (;;) {
      const [word, value = ''] = (await this.next()).split(' ');
      if (word !== 'started') return value;
      onStart(pidIn(value));
    }
  }

  async showLog(id: string): Promise<void> {
    this.#send(`log ${id}`);
    await this.ready();
  }

  /** Lets the program stop and remove containers, so that the registrar only ever reads Docker. */
  async remove(ids: readonly string[]): Promise<void> {
    this.#send(`remove ${ids.join(' ')}`);
    await this.ready();
  }

  exit(code: number): void {
    this.#send(`exit ${code}`);
    this.socket.end();
    this.#gone.abort();
  }
}
