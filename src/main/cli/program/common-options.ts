/** Options that every command accepts, so that a wrapper can pass the same ones to all. */
import { Command, type Option } from 'commander';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { Io } from '../io.js';
import { hasVaultPassphrase, type VaultOptions } from '../vault.js';
import { BREAK_LOCK, integerOption, JSON_OPTION, VERBOSE, vaultOptions, YES } from './options.js';

/** A command's help lists only those that it declares, and therefore uses. */
const COMMON = vaultOptions(new Command())
  .option(...YES)
  .option(...VERBOSE)
  .options.map((option) => option.hideHelp());

/** Returns whether many commands have an option. A command's help lists these after its own. */
export const isWidespread = ({ long = '' }: Option): boolean =>
  COMMON.some((option) => option.long === long) ||
  [JSON_OPTION[0], BREAK_LOCK[0], '--help'].includes(long) ||
  long.startsWith('--kit-passphrase');

/** @throws RaftyardError usage */
function passphraseSourceIn(env: Io['env']): VaultOptions {
  const file = env['RAFTYARD_VAULT_PASSPHRASE_FILE'];
  const fd = env['RAFTYARD_VAULT_PASSPHRASE_FD'];
  const command = env['RAFTYARD_VAULT_PASSPHRASE_COMMAND'];
  if ([file, fd, command].filter(Boolean).length > 1)
    throw new RaftyardError(
      'usage',
      msg`set only one of RAFTYARD_VAULT_PASSPHRASE_FILE, RAFTYARD_VAULT_PASSPHRASE_FD and RAFTYARD_VAULT_PASSPHRASE_COMMAND`,
    );
  if (fd) return { vaultPassphraseFd: integerOption('RAFTYARD_VAULT_PASSPHRASE_FD', 0, 9999)(fd) };
  if (file) return { vaultPassphraseFile: file };
  return command ? { vaultPassphraseCommand: command } : {};
}

/** Adds the common options that a command lacks. Vault options that are not given come from the environment. */
export function acceptCommonOptions(command: Command, env: Io['env']): void {
  for (const option of COMMON)
    if (!command.options.some(({ long }) => long === option.long)) command.addOption(option);
  command.hook('preAction', () => {
    const given = command.opts<VaultOptions>();
    const vault = env['RAFTYARD_VAULT'];
    const defaults: VaultOptions = {
      ...(given.vault === undefined && vault ? { vault } : {}),
      ...(hasVaultPassphrase(given) ? {} : passphraseSourceIn(env)),
    };
    for (const [key, value] of Object.entries(defaults)) command.setOptionValueWithSource(key, value, 'env');
  });
}
