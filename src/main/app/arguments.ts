/** Parses the arguments that the app was started with. Pure. */
import { isAbsolute, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface StartArguments {
  /** Absolute path of a document. */
  readonly file: string | null;
  /** Apply the document's plan immediately. */
  readonly apply: boolean;
  /** Connect to the document's cluster immediately, and show its graph. */
  readonly connect: boolean;
  /** Absolute path of a file with the vault's passphrase. With it, the app leaves the system's keyring alone. */
  readonly passphraseFile: string | null;
}

const PASSPHRASE_FILE = '--vault-passphrase-file=';

/**
 * Parses the process arguments.
 * @param argv arguments of the process, program first
 * @param packaged false if the first argument is the app's folder (`electron <folder> …`)
 */
export function parseArguments(argv: readonly string[], packaged: boolean, cwd: string): StartArguments {
  const words = argv.slice(1).filter((word) => !word.startsWith('-'));
  const [given] = packaged ? words : words.slice(1);
  const passphraseFile = argv.find((word) => word.startsWith(PASSPHRASE_FILE))?.slice(PASSPHRASE_FILE.length);
  return {
    file: given === undefined ? null : pathOf(given, cwd),
    apply: argv.includes('--apply'),
    connect: argv.includes('--connect'),
    passphraseFile: passphraseFile === undefined ? null : resolve(cwd, passphraseFile),
  };
}

/**
 * Returns the arguments for the command line; null if the app was started for a window. The launchers in assets/packaging put them after
 * `--command-line --`, where Chromium no longer takes options for its own.
 */
export function commandOf(argv: readonly string[]): readonly string[] | null {
  const end = argv.indexOf('--');
  return argv[end - 1] === '--command-line' ? argv.slice(end + 1) : null;
}

/** Returns an absolute path. AppImages and some desktops pass files as URLs. */
function pathOf(word: string, cwd: string): string {
  if (word.startsWith('file:')) {
    try {
      return fileURLToPath(word);
    } catch {
      return word;
    }
  }
  return isAbsolute(word) ? word : resolve(cwd, word);
}
