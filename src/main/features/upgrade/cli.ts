/** Defines `raftyard upgrade`. */
import type { Command } from 'commander';
import { msg } from '../../../shared/text/index.js';
import {
  type Act,
  ARCHIVE,
  BREAK_LOCK,
  JSON_LINES,
  NO_SNAPSHOT,
  VERBOSE,
  vaultOptions,
  YES,
} from '../../cli/program/options.js';
import type { UpgradeOptions } from './cli-commands.js';

/** Adds `upgrade` to the program. */
export function addUpgradeCommand(program: Command, act: Act): void {
  vaultOptions(program.command('upgrade'))
    .description(
      msg`upgrade Consul through every version that the way needs; writes each into the document`.template,
    )
    .argument('<file>', msg`topology document`.template)
    .requiredOption('--to <version>', msg`version to reach, as in 1.18.2`.template)
    .option('--plan', msg`only show the way`.template)
    .option(...NO_SNAPSHOT)
    .option(...YES)
    .option(...ARCHIVE)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action((file: string, options: UpgradeOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).upgrade(app, file, options)),
    );
}
