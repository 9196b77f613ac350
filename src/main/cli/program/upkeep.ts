/** Commands for the years after the first apply. */
import type { Command } from 'commander';
import { msg } from '../../../shared/text/index.js';
import type { UpgradeOptions } from '../../features/upgrade/cli-commands.js';
import type { VaultOptions } from '../vault.js';
import {
  type Act,
  ARCHIVE,
  BREAK_LOCK,
  JSON_LINES,
  JSON_OPTION,
  NO_SNAPSHOT,
  VERBOSE,
  vaultOptions,
  YES,
} from './options.js';

/** Adds the commands to the program. */
export function addUpkeepCommands(program: Command, act: Act): void {
  vaultOptions(program.command('drift'))
    .description(
      msg`show what on the hosts and in Consul is not as the document says; exit code 2 if anything, 1 if unknown`
        .template,
    )
    .argument('<file>', msg`topology document`.template)
    .option(...JSON_OPTION)
    .action((file: string, options: VaultOptions) =>
      act(options, async (app) => (await import('../../features/drift/cli-commands.js')).drift(app, file)),
    );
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
      act(options, async (app) =>
        (await import('../../features/upgrade/cli-commands.js')).upgrade(app, file, options),
      ),
    );
  program
    .command('history')
    .description(msg`show who changed the cluster, when, by which plan, and how that ended`.template)
    .argument('<file>', msg`topology document`.template)
    .option(...JSON_OPTION)
    .action((file: string, options: object) =>
      act(options, async (app) =>
        (await import('../../features/history/cli-commands.js')).history(app, file),
      ),
    );
}
