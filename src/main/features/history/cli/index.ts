/** Defines `raftyard history`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, JSON_OPTION, lazily } from '../../../cli/program/options.js';

/** Adds `history` to the program. */
export function addHistoryCommand(program: Command, act: Act): void {
  program
    .command('history')
    .description(msg`List past changes to the cluster, with the user, time, plan and result of each`.template)
    .addArgument(documentArgument())
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).history));
}
