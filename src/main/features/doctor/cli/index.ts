/** Defines `raftyard doctor`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { type Act, JSON_OPTION } from '../../../cli/program/options.js';

/** Adds `doctor` to the program. */
export function addDoctorCommand(program: Command, act: Act): void {
  program
    .command('doctor')
    .description(msg`Check this computer for missing prerequisites`.template)
    .option(...JSON_OPTION)
    .action((options: object) => act(options, async (app) => (await import('./commands.js')).doctor(app)));
}
