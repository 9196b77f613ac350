/** Defines `raftyard history`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, JSON_OPTION, lazily } from '../../../cli/program/options.js';

/** Adds `history` to the program. */
export function addHistoryCommand(program: Command, act: Act): void {
  program
    .command('history')
    .description(msg`Show who changed the cluster, when, with which plan, and with what result`.template)
    .addArgument(documentArgument())
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).history));
}
