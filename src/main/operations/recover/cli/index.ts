/** Defines `raftyard recover`. */
import { type Command, Option } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  BREAK_LOCK,
  DRY_RUN,
  JSON_LINES,
  lazily,
  NO_SNAPSHOT,
  VERBOSE,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';

/** Adds `recover` to the program. */
export function addRecoverCommand(program: Command, act: Act): void {
  vaultOptions(program.command('recover'))
    .description(
      msg`Restore quorum after half or more of the servers are lost for good. Raftyard first backs up the remaining servers’ data`
        .template,
    )
    .addArgument(documentArgument('<file>'))
    .option(
      '--gone <node...>',
      msg`Confirm that these servers are lost for good, instead of typing each name at a prompt (--yes is not enough)`
        .template,
    )
    .addOption(
      new Option(
        '--abandon',
        msg`Abandon an unfinished recovery: remove its unread peer lists, and start the servers that it stopped`
          .template,
      ).conflicts('gone'),
    )
    .option(...NO_SNAPSHOT)
    .option(...DRY_RUN)
    .option(...YES)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./commands.js')).recover));
}
