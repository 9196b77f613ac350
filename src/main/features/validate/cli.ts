/** Defines `raftyard validate`. */
import type { Command } from 'commander';
import { msg } from '../../../shared/text/index.js';
import { type Act, JSON_OPTION } from '../../cli/program/options.js';

/** Adds `validate` to the program. */
export function addValidateCommand(program: Command, act: Act): void {
  program
    .command('validate')
    .description(msg`validate a topology document; connects to no host`.template)
    .argument('<file>', msg`topology document (.raftyard)`.template)
    .option(...JSON_OPTION)
    .action((file: string, options: object) =>
      act(options, async (app) => (await import('./cli-commands.js')).validate(app, file)),
    );
}
