/** Obtains passphrases of vaults, secrets files and recovery kits: from a file, a file descriptor, a command or a prompt. */
import { join } from 'node:path';
import { type Message, msg, type Text } from '../../shared/text/index.js';
import { FILE_KINDS } from '../../shared/user-files.js';
import type { SecretOptions } from '../engine/types.js';
import { fileError } from '../store/file-error.js';
import { readBytesSync } from '../store/input-file.js';
import { raftyardHome } from '../store/paths.js';
import { NoPassphrase } from '../store/secrets/no-passphrase.js';
import { type Passphrase, passphraseIn, readPassphrase } from '../store/secrets/passphrase-file.js';

export interface VaultOptions {
  readonly vault?: string;
  readonly vaultPassphraseFile?: string;
  readonly vaultPassphraseFd?: number;
  readonly vaultPassphraseCommand?: string;
  /** For a new secrets file or a change of passphrase, while the options above unlock the store. */
  readonly newPassphraseFile?: string;
  /** A recovery kit has its own passphrase. */
  readonly kitPassphraseFile?: string;
  readonly kitPassphraseFd?: number;
}

/** Terminal functions for passphrase prompts. */
interface Terminal {
  readonly interactive: boolean;
  readonly signal?: AbortSignal;
  askSecret(question: Message): Promise<string | null>;
  /** Prints a line, also with `--json`. */
  line(text: Message): void;
  /** Prints a line, except with `--json`. */
  notify(text: Message): void;
}

const TRIES = 3;

export const vaultPath = (options: VaultOptions): string =>
  options.vault ?? join(raftyardHome(), 'vault.json');

/** Returns whether an option supplies the passphrase of the vault or secrets file. */
export const hasVaultPassphrase = (options: VaultOptions): boolean =>
  (options.vaultPassphraseFile ?? options.vaultPassphraseFd ?? options.vaultPassphraseCommand) !== undefined;

/** Reads a passphrase from a file descriptor. @throws RaftyardError io */
function readDescriptor(fd: number): Passphrase {
  try {
    const name = `/dev/fd/${fd}`;
    return passphraseIn(name, readBytesSync(name, FILE_KINDS.passphrase, fd));
  } catch (error) {
    throw fileError(msg`cannot read file descriptor ${fd}`, error);
  }
}

/** Prompts for a new passphrase, twice; null if none was entered. */
async function typeTwice(terminal: Terminal, path: Text): Promise<string | null> {
  const { passphraseProblem } = await import('../store/secrets/vault.js');
  for (let attempt = 1; attempt <= TRIES; attempt += 1) {
    const typed = await terminal.askSecret(msg`New passphrase for ${path}:`);
    if (typed === null) return null;
    const problem = passphraseProblem(typed);
    if (problem !== null) {
      terminal.line(msg`${problem}.`);
      continue;
    }
    if ((await terminal.askSecret(msg`Repeat the passphrase:`)) === typed) return typed;
    terminal.line(msg`The passphrases do not match.`);
  }
  return null;
}

/** Where options say that a passphrase comes from. */
interface Source {
  readonly file?: string | undefined;
  readonly fd?: number | undefined;
  readonly command?: string | undefined;
  /** Names these options. */
  readonly hint: Message;
}

/** Returns the function that obtains the passphrase of a vault, a secrets file or a kit. @throws RaftyardError usage, io, secrets-needed */
export function passphrases(options: VaultOptions, terminal: Terminal): SecretOptions['passphrase'] {
  const vault: Source = {
    file: options.vaultPassphraseFile,
    fd: options.vaultPassphraseFd,
    command: options.vaultPassphraseCommand,
    hint: msg`Use --vault-passphrase-file, --vault-passphrase-fd or --vault-passphrase-command.`,
  };
  const kit: Source = {
    file: options.kitPassphraseFile,
    fd: options.kitPassphraseFd,
    hint: msg`Use --kit-passphrase-file or --kit-passphrase-fd.`,
  };
  const newShared: Source = { file: options.newPassphraseFile, hint: msg`Use --new-passphrase-file.` };
  // A descriptor can be read only once, and a password manager should ask only once.
  const supplied = new Map<Source, Promise<Passphrase>>();
  const supply = async ({ file = '', fd, command }: Source): Promise<Passphrase> => {
    if (command === undefined) return fd === undefined ? readPassphrase(file) : readDescriptor(fd);
    const { passphraseFrom } = await import('./passphrase-command.js');
    return await passphraseFrom(command, terminal.interactive, terminal.signal);
  };
  let triedNew = false;
  return async (of, path, wrong) => {
    const source = /^new-(for|shared)/.test(of)
      ? newShared
      : /kit|snapshot|other-shared/.test(of)
        ? kit
        : vault;
    // A command that changed the passphrase can be repeated as it is.
    if (source === vault && wrong !== null && newShared.file !== undefined && !triedNew) {
      triedNew = true;
      return readPassphrase(newShared.file);
    }
    const given = (source.file ?? source.fd ?? source.command) !== undefined;
    // Retrying with the same option would not help.
    if (given && wrong !== null) throw wrong;
    const subject =
      of === 'other-shared'
        ? msg`the other version in ${path}`
        : of === 'new-for-copies'
          ? msg`new snapshots`
          : path;
    if (!given && !terminal.interactive)
      throw new NoPassphrase(
        of.startsWith('new-for')
          ? msg`the new secrets need a new passphrase, but no terminal is attached`
          : msg`${subject} requires a passphrase, but no terminal is attached`,
        {
          hint: source.hint,
        },
      );
    if (of === 'new-vault') terminal.notify(msg`Cluster secrets are stored in the new vault ${path}.`);
    if (given && !supplied.has(source)) supplied.set(source, supply(source));
    const passphrase = await (supplied.get(source) ??
      (of.startsWith('new-') ? typeTwice(terminal, subject) : typeOnce(terminal, subject, wrong !== null)));
    if (of === 'new-vault' && passphrase !== null)
      terminal.notify(
        msg`If you lose the vault or its passphrase, the secrets are lost. Create a recovery kit with raftyard secrets kit.`,
      );
    return passphrase;
  };
}

async function typeOnce(terminal: Terminal, subject: Text, again: boolean): Promise<string | null> {
  if (again) terminal.line(msg`Wrong passphrase.`);
  return await terminal.askSecret(msg`Passphrase for ${subject}:`);
}
