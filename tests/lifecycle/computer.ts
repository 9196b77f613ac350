/** A computer with Raftyard: its own name, data directory and copy of the document. */
import { type ChildProcess, execFile } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { RESOLVED, SERVICE } from './application.js';

const CHECKOUT = fileURLToPath(new URL('../..', import.meta.url));
const COMMAND_MS = 15 * 60_000;
/** `snapshot restore` has no plan, but announces each of its parts. */
const RESTORE_PARTS = 7;

export interface Ended {
  /** null if it was killed. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** What all computers of a cluster share. */
export interface Workplace {
  readonly folder: string;
  readonly passphraseFile: string;
  readonly signal: AbortSignal;
  /** Whether an apply may close ports that are in use. */
  readonly closesPorts?: boolean;
  /** Returns whether the operator has edited a document back to an earlier state. */
  goesBack?(file: string): boolean;
  log(text: string): void;
}

/** Returns a module that gives a process another host name. Raftyard tells computers apart by it. */
const renaming = (name: string): string =>
  `data:text/javascript,import os from 'node:os'; import { syncBuiltinESMExports } from 'node:module'; os.hostname = () => '${name}'; syncBuiltinESMExports();`;

/** Returns a module that gives a process another boot ID, so that Raftyard cannot tell whether the holder of a lock has ended. */
const rebooting = (id: string): string =>
  `data:text/javascript,import fs from 'node:fs'; const read = fs.readFileSync; fs.readFileSync = (path, ...rest) => { if (path === '/proc/sys/kernel/random/boot_id') return '${id}'; return read(path, ...rest); };`;

/** Returns the last lines that a command printed. */
export const tailOf = ({ stdout, stderr }: Ended): string =>
  [stdout, stderr].flatMap((text) => text.trimEnd().split('\n').slice(-15)).join('\n');

/** Returns whether a command that ran with `--json` began to change the cluster. */
export const began = ({ stdout, stderr }: Ended): boolean =>
  /^\{"type":"step"/m.test(stdout) || stderr.includes('The current state is saved');

export class Computer {
  /** Raftyard's data directory: vault, journal and snapshots. */
  readonly home: string;
  /** What the last command that changed the cluster listed as pending. */
  pending: readonly string[] = [];
  /** Unlocks its vault. */
  passphraseFile: string;
  /** Whether it seems to have a kernel of its own. Otherwise it removes the locks of other computers' killed runs by itself. */
  hasOwnKernel = false;
  /** The built checkout whose Raftyard it runs, instead of this one. */
  checkout: string | undefined;

  constructor(
    readonly name: string,
    /** Its copy of the document. */
    readonly file: string,
    private readonly workplace: Workplace,
  ) {
    this.home = join(workplace.folder, name);
    this.passphraseFile = workplace.passphraseFile;
    mkdirSync(this.home, { mode: 0o700, recursive: true });
  }

  async #run(words: readonly string[], watch?: (child: ChildProcess) => void): Promise<Ended> {
    const { passphraseFile } = this;
    const { signal } = this.workplace;
    const kernel = this.hasOwnKernel ? ['--import', rebooting(this.name)] : [];
    const script = join(this.checkout ?? CHECKOUT, 'bin/raftyard.js');
    const program = [...kernel, '--import', renaming(this.name), script, '--lang', 'en'];
    const vault = ['init', 'pull', 'import'].includes(words[0] ?? '')
      ? []
      : ['--vault-passphrase-file', passphraseFile];
    const [command = '', file = ''] = words;
    const consent =
      ['plan', 'apply'].includes(command) && this.workplace.goesBack?.(file) ? ['--overwrite'] : [];
    // The test removes nodes whatever runs on them, and losses.ts requires that the plan has announced the outage.
    if (command === 'apply') consent.push('--lose-service', SERVICE, '--lose-service', RESOLVED);
    if (command === 'apply' && this.workplace.closesPorts) consent.push('--close-port', '*');
    const argv = [...program, ...words, ...consent, ...vault];
    const env = { ...process.env, RAFTYARD_HOME: this.home };
    const started = Date.now();
    const ended = await new Promise<Ended>((resolve) => {
      const options = { env, timeout: COMMAND_MS, signal, maxBuffer: 32e6 };
      const child = execFile(process.execPath, argv, options, (_, stdout, stderr) =>
        resolve({ code: child.exitCode, stdout, stderr }),
      );
      watch?.(child);
    });
    if (ended.code === 0 && (words.includes('--yes') || words.includes('--replace')))
      this.pending =
        `${ended.stdout}${ended.stderr}`.match(/(?<=Still pending: |More is pending on ).*/g) ?? [];
    if (ended.stderr.includes('has a new passphrase'))
      this.passphraseFile = words[words.indexOf('--new-passphrase-file') + 1] ?? passphraseFile;
    const took = Math.round((Date.now() - started) / 1000);
    const end = `${ended.code === null ? 'killed' : `exit ${ended.code}`}, ${took} s`;
    this.workplace.log(
      `${this.name}$ raftyard ${[...words, ...consent].join(' ')}\n${ended.stdout}${ended.stderr}${end}\n`,
    );
    return ended;
  }

  /** Runs a command with the vault's passphrase, and logs it. */
  attempt(...words: readonly string[]): Promise<Ended> {
    return this.#run(words);
  }

  /** Returns the error for a command that did not end as it should. */
  failure(words: readonly string[], what: string, ended: Ended): Error {
    const command = words.filter((word) => !word.startsWith(this.workplace.folder)).join(' ');
    return new Error(`raftyard ${command} on ${this.name} ${what}\n${tailOf(ended)}`);
  }

  /** Like {@link attempt}, and returns the standard output. @throws Error unless the exit code is the given one */
  async expect(code: number, ...words: readonly string[]): Promise<string> {
    const ended = await this.attempt(...words);
    if (ended.code === code) return ended.stdout;
    throw this.failure(words, `exited with ${ended.code}, not ${code}`, ended);
  }

  /** Runs a command, and sends it SIGKILL when it prints a matching JSON event. @param act what to do instead, once */
  killAt(
    words: readonly string[],
    event: RegExp,
    act: (child: ChildProcess) => unknown = (child) => child.kill('SIGKILL'),
  ): Promise<Ended> {
    let hasActed = false;
    return this.#run([...words, '--json'], (child) => {
      if (child.stdout !== null)
        createInterface({ input: child.stdout }).on('line', (line) => {
          if (hasActed || !event.test(line)) return;
          hasActed = true;
          act(child);
        });
    });
  }

  /**
   * Runs a command, and sends it SIGKILL during its run. It can also end before that.
   * @param choose returns how many of the run's steps may end first, and how many milliseconds pass after that
   */
  kill(words: readonly string[], choose: (steps: number) => { steps: number; ms: number }): Promise<Ended> {
    return this.#run([...words, '--json'], (child) => {
      let moment: { steps: number; ms: number } | undefined;
      let ended = 0;
      const onLine = (line: string): void => {
        const planned = /^\{"type":"plan".*"steps":(\d+)/.exec(line)?.[1];
        const isPart = line.startsWith('{"type":"progress"');
        if (moment === undefined && (planned !== undefined || isPart))
          moment = choose(Number(planned ?? RESTORE_PARTS));
        else if (isPart || /^\{"type":"step".*"state":"(done|skipped)"/.test(line)) ended += 1;
        else return;
        if (ended === moment?.steps) setTimeout(() => child.kill('SIGKILL'), moment.ms);
      };
      if (child.stdout !== null) createInterface({ input: child.stdout }).on('line', onLine);
    });
  }
}
