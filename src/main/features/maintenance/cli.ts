/** Defines `raftyard maintenance`. */
import type { Command } from 'commander';
import { msg } from '../../../shared/text/index.js';
import { type Act, JSON_OPTION, vaultOptions, YES } from '../../cli/program/options.js';
import type { MaintenanceOptions } from './cli-commands.js';

/** Adds `maintenance` to the program. */
export function addMaintenanceCommand(program: Command, act: Act): void {
  vaultOptions(program.command('maintenance'))
    .description(
      msg`put a node or one of its services into maintenance mode: DNS and health queries exclude it`
        .template,
    )
    .argument('<file>', msg`topology document`.template)
    .requiredOption('--node <node>', msg`the node`.template)
    .option('--service <id>', msg`only this service of the node`.template)
    .option('--on', msg`enable maintenance mode`.template)
    .option('--off', msg`disable maintenance mode`.template)
    .option('--reason <text>', msg`reason, visible to others`.template)
    .option(...YES)
    .option(...JSON_OPTION)
    .action((file: string, options: MaintenanceOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).maintenance(app, file, options)),
    );
}
