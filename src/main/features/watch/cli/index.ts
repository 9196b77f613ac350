/** Defines `raftyard watch`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, JSON_LINES, vaultOptions } from '../../../cli/program/options.js';
import type { WatchOptions } from './commands.js';

/** Adds `watch` to the program. */
export function addWatchCommand(program: Command, act: Act): void {
  vaultOptions(program.command('watch'))
    .description(msg`Watch clusters and report problems as they occur and resolve`.template)
    .addArgument(documentArgument('[file...]'))
    .option(
      '--on-change <command>',
      msg`Shell command to run on each change; receives JSON on standard input and a summary in RAFTYARD_SUMMARY`
        .template,
    )
    .option('--until-problem', msg`Exit with code 1 at the first problem`.template)
    .option('-v, --verbose', msg`Show why something was not checked`.template)
    .option(...JSON_LINES)
    .action((files: string[], options: WatchOptions) =>
      act(options, async (app) => (await import('./commands.js')).watch(app, files, options)),
    );
}
