/** Defines `raftyard maintenance`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, DRY_RUN, JSON_OPTION, lazily, vaultOptions, YES } from '../../../cli/program/options.js';

/** Adds `maintenance` to the program. */
export function addMaintenanceCommand(program: Command, act: Act): void {
  vaultOptions(program.command('maintenance'))
    .description(
      msg`Turn maintenance mode on or off for a node or service; while it is on, DNS answers omit that node or service`
        .template,
    )
    .addArgument(documentArgument())
    .requiredOption('--node <node>', msg`Name of a host, or of its node`.template)
    .option('--service <id>', msg`Change the mode of only this service, instead of the whole node`.template)
    .option('--on', msg`Enable maintenance mode`.template)
    .option('--off', msg`Disable maintenance mode`.template)
    .option('--reason <text>', msg`Reason, visible to other operators`.template)
    .option(...DRY_RUN)
    .option(...YES)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).maintenance));
}
