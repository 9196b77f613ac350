/** Defines `raftyard export`. */
import { type Command, Option } from 'commander';
import { EXPORT_FORMATS } from '../../../shared/export/types.js';
import { msg } from '../../../shared/text/index.js';
import { type Act, FORCE, JSON_OPTION } from '../../cli/program/options.js';
import type { ExportCommandOptions } from './cli-commands.js';

/** Adds `export` to the program. */
export function addExportCommand(program: Command, act: Act): void {
  program
    .command('export')
    .description(msg`write start scripts or files for other tools; connects to no host`.template)
    .argument('<file>', msg`topology document`.template)
    .requiredOption('--out <dir>', msg`folder to write`.template)
    .addOption(
      new Option('--format <format>', msg`what to write`.template)
        .choices([...EXPORT_FORMATS])
        .default(EXPORT_FORMATS[0]),
    )
    .addOption(
      new Option('--style <style>', msg`bootstrap style to use instead of the document’s`.template).choices([
        'classic',
        'robust',
      ]),
    )
    .option('--zip', msg`also write DIR.zip`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action((file: string, options: ExportCommandOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).exportFiles(app, file, options)),
    );
}
