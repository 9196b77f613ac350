/** Defines `raftyard status`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, JSON_OPTION, vaultOptions } from '../../../cli/program/options.js';
import type { StatusOptions } from './commands.js';

/** Adds `status` to the program. */
export function addStatusCommand(program: Command, act: Act): void {
  vaultOptions(program.command('status'))
    .description(msg`Show cluster status; exit code 1 if the cluster is unhealthy`.template)
    .addArgument(documentArgument())
    .option('--detailed-exitcode', msg`Exit with code 2 if the cluster is healthy but has warnings`.template)
    .option('-v, --verbose', msg`List what Raftyard could not inspect, and why`.template)
    .option(...JSON_OPTION)
    .action((file: string, options: StatusOptions) =>
      act(options, async (app) => (await import('./commands.js')).status(app, file, options)),
    );
}
