/** Defines `raftyard acl-reset`. */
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

export function addAclResetCommand(program: Command, act: Act): void {
  vaultOptions(program.command('acl-reset'))
    .description(msg`Replace all ACL tokens that Raftyard created, if they are lost or have leaked`.template)
    .addArgument(documentArgument('<file>'))
    .option(...DRY_RUN)
    .option(...YES)
    .option(...CONTINUE_PAST)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./acl-reset.js')).resetAcl));
}
