/** Defines `raftyard rotate`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  BREAK_LOCK,
  CONTINUE_PAST,
  DRY_RUN,
  JSON_LINES,
  lazily,
  VERBOSE,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';

export function addRotateCommand(program: Command, act: Act): void {
  vaultOptions(program.command('rotate'))
    .description(
      msg`Replace the gossip key, without restarting agents. With --ca, replace the CA instead; with --all, replace all secrets`
        .template,
    )
    .addArgument(documentArgument())
    .option(...DRY_RUN)
    .option(...YES)
    .option(...CONTINUE_PAST)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .option('--ca', msg`Replace the CA and all certificates, with a rolling restart of the agents`.template)
    .option(
      '--all',
      msg`After a leak, replace all tokens, the gossip key, the CA, the tunnel’s keys, and the passphrase that protects these secrets`
        .template,
    )
    .option(
      '--revoke <token>',
      msg`With --all, also revoke tokens that Raftyard did not create. Give one token’s accessor ID, or a group of tokens: privileged, all or none (repeatable). --yes needs it if any such token is privileged`
        .template,
      (token: string, earlier: readonly string[] = []): string[] => [...earlier, token],
    )
    .option(
      '--new-passphrase-file <file>',
      msg`With --all, a file containing the new passphrase; must be readable only by you`.template,
    )
    .action(lazily(act, async () => (await import('./rotate.js')).rotate));
}
