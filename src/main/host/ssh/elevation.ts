/** Runs commands as root: directly, through sudo, or through sudo with a password; with a terminal if sudo requires one. */
import type { RootAccess } from '../../../shared/plan/facts.js';
import { commandLine } from '../../../shared/shell/quote.js';

/** How to become root on this host; detected once per connection. */
export type Elevation =
  | { readonly kind: 'root' }
  | { readonly kind: 'sudo'; readonly terminal?: boolean }
  | { readonly kind: 'password'; readonly password: string; readonly terminal?: boolean };

/** Returns how a command ran, for the facts of a host. */
export function accessBy(elevation: Elevation | null): RootAccess {
  if (elevation === null) return 'none';
  return elevation.kind === 'password' ? 'sudo-password' : elevation.kind;
}

/**
 * Detects how to become root and runs the command that way, in one channel: the first output line is the method (`root`, `sudo`), or
 * `denied` and sudo's message. The command's input is not touched.
 */
const FIND = `if [ "$(id -u)" = 0 ]; then echo root; exec "$@"; fi
said=$(sudo -n -- env LC_ALL=C true 2>&1 >/dev/null </dev/null) && { echo sudo; exec sudo -n -- "$@"; }
printf 'denied %s\\n' "$(printf %s "$said" | tr '\\n' ' ')"`;

/** Returns the command that detects how to become root and then runs `argv` as root. */
export function rootDetectionCommand(argv: readonly string[]): string[] {
  return ['sh', '-c', FIND, 'raftyard', 'env', 'LC_ALL=C', ...argv];
}

/** Maximum length of that line that is kept: a host may send anything instead. */
const LINE_LENGTH = 4096;

/** Removes the first line, written by {@link rootDetectionCommand}, from an output; the rest passes through. */
export class RootMarkerFilter {
  #held = '';
  #said = false;

  /** @param onLine called once, with the line's first 4 KB */
  constructor(readonly onLine: (line: string) => void) {}

  pass(text: string): string {
    if (this.#said) return text;
    const at = text.indexOf('\n');
    this.#held += text.slice(0, at < 0 ? undefined : at).slice(0, LINE_LENGTH - this.#held.length);
    if (at < 0) return '';
    this.#said = true;
    this.onLine(this.#held);
    return text.slice(at + 1);
  }
}

/** Whether sudo wants a password, from its error message: sudo's `a password is required`, sudo-rs's `interactive authentication is required`. */
export const wantsPassword = (stderr: string): boolean => /password|terminal|authentication/i.test(stderr);

/** Whether sudo requires a terminal (`Defaults requiretty`), from its error message. */
export const wantsTerminal = (stderr: string): boolean =>
  /must have a tty|requires? a (tty|terminal)/i.test(stderr);

/**
 * `script` provides sudo with a controlling terminal; input and outputs remain those of the channel, so that nothing is echoed and no byte
 * is changed. The terminal's own output is discarded.
 */
const WITH_TERMINAL =
  'exec 3<&0 4>&1 5>&2; SHELL=/bin/sh; export SHELL; exec script -qec "$1 <&3 >&4 2>&5 3<&- 4>&- 5>&-" /dev/null </dev/null >/dev/null 2>&1';

/** Markers that separate sudo's output and prompt from the command's output. */
export interface SudoMarks {
  /** sudo's password prompt, on standard error; the answer is the first line of the input. */
  readonly prompt: string;
  /** Written to both outputs by the program that sudo starts. Earlier output is sudo's own, and the input must wait for this marker. */
  readonly started: string;
}

/** sudo-rs reads more than the line with the password, so that input which came with it would be lost. */
const SAY_STARTED = 'printf %s "$0"; printf %s "$0" >&2; exec "$@"';

/** Returns the command line that runs a program as root. */
export function elevated(
  argv: readonly string[],
  elevation: Elevation | null,
  { prompt, started }: SudoMarks,
): string {
  if (elevation === null || elevation.kind === 'root') return commandLine(argv);
  const how =
    elevation.kind === 'sudo'
      ? ['-n', '--']
      : // `env` first, as in every other command: sudoers may treat other programs differently.
        ['-k', '-S', '-p', prompt, '--', 'env', 'sh', '-c', SAY_STARTED, started];
  // sudo's messages in English too, because they are parsed.
  const command = commandLine(['env', 'LC_ALL=C', 'sudo', ...how, ...argv]);
  return elevation.terminal === true
    ? commandLine(['sh', '-c', WITH_TERMINAL, 'raftyard', command])
    : command;
}
