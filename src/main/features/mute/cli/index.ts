/** Defines `raftyard mute`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, DRY_RUN, JSON_OPTION, lazily, vaultOptions, YES } from '../../../cli/program/options.js';

/** Adds `mute` to the program. */
export function addMuteCommand(program: Command, act: Act): void {
  vaultOptions(program.command('mute'))
    .description(
      msg`Accept the instances and nodes that fail now, until they recover. Changes only the document`
        .template,
    )
    .addArgument(documentArgument())
    .option('--prune', msg`Only remove the entries whose subjects have recovered or are gone`.template)
    .option(...DRY_RUN)
    .option(...YES)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).mute));
}
