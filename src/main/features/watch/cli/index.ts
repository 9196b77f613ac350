/** Defines `raftyard watch`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, JSON_LINES, vaultOptions } from '../../../cli/program/options.js';
import type { WatchOptions } from './commands.js';

/** Adds `watch` to the program. */
export function addWatchCommand(program: Command, act: Act): void {
  vaultOptions(program.command('watch'))
    .description(msg`Watch clusters, and report when a problem begins or ends`.template)
    .addArgument(documentArgument('[file...]'))
    .option(
      '--on-change <command>',
      msg`Shell command to run when a problem begins or ends; it gets JSON on standard input, and a summary in the variable RAFTYARD_SUMMARY`
        .template,
    )
    .option('--until-problem', msg`Exit with code 1 at the first problem`.template)
    .option('-v, --verbose', msg`List what Raftyard could not inspect, and why`.template)
    .option(...JSON_LINES)
    .action((files: string[], options: WatchOptions) =>
      act(options, async (app) => (await import('./commands.js')).watch(app, files, options)),
    );
}
