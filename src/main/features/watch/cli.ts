/** Defines `raftyard watch`. */
import type { Command } from 'commander';
import { msg } from '../../../shared/text/index.js';
import { type Act, JSON_LINES, vaultOptions } from '../../cli/program/options.js';
import type { WatchOptions } from './cli-commands.js';

/** Adds `watch` to the program. */
export function addWatchCommand(program: Command, act: Act): void {
  vaultOptions(program.command('watch'))
    .description(msg`watch clusters, and tell each problem when it begins and when it ends`.template)
    .argument('<file...>', msg`topology document`.template)
    .option(
      '--on-change <command>',
      msg`shell command that gets each change as JSON on standard input, and in RAFTYARD_SUMMARY`.template,
    )
    .option('--until-problem', msg`end with exit code 1 at the first problem`.template)
    .option(...JSON_LINES)
    .action((files: string[], options: WatchOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).watch(app, files, options)),
    );
}
