/** Defines `raftyard status`. */
import type { Command } from 'commander';
import { msg } from '../../../shared/text/index.js';
import { type Act, JSON_OPTION, vaultOptions } from '../../cli/program/options.js';
import type { StatusOptions } from './cli-commands.js';

/** Adds `status` to the program. */
export function addStatusCommand(program: Command, act: Act): void {
  vaultOptions(program.command('status'))
    .description(msg`show the state that Consul reports; exit code 1 if the cluster is not healthy`.template)
    .argument('<file>', msg`topology document`.template)
    .option(
      '--detailed-exitcode',
      msg`exit with code 2 if the cluster is healthy and there are warnings`.template,
    )
    .option(...JSON_OPTION)
    .action((file: string, options: StatusOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).status(app, file, options)),
    );
}
