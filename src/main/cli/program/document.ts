/** Commands for the document and its image. */
import { type Command, Option } from 'commander';
import { EXPORT_FORMATS } from '../../../shared/export/types.js';
import { msg } from '../../../shared/text/index.js';
import type { ExportCommandOptions } from '../../features/export/cli-commands.js';
import type { FetchImageCommandOptions } from '../../features/images/cli-fetch.js';
import type { PinOptions } from '../../features/images/cli-pin.js';
import { type Act, FORCE, JSON_LINES, JSON_OPTION } from './options.js';

/** Adds the commands to the program. */
export function addDocumentCommands(program: Command, act: Act): void {
  program
    .command('validate')
    .description(msg`validate a topology document; connects to no host`.template)
    .argument('<file>', msg`topology document (.raftyard)`.template)
    .option(...JSON_OPTION)
    .action((file: string, options: object) =>
      act(options, async (app) => (await import('../commands/validate.js')).validate(app, file)),
    );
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
      act(options, async (app) =>
        (await import('../../features/export/cli-commands.js')).exportFiles(app, file, options),
      ),
    );
}

/** Adds the commands to the program. */
export function addImageCommands(program: Command, act: Act): void {
  program
    .command('fetch-image')
    .description(
      msg`pull the image once with Docker on this computer, and save it for --image-archive`.template,
    )
    .argument('<file>', msg`topology document`.template)
    .requiredOption('--out <tar>', msg`archive to write`.template)
    .option(
      '--architecture <name>',
      msg`architecture of the hosts, as Docker names it: amd64, arm64 …`.template,
      process.arch === 'x64' ? 'amd64' : process.arch,
    )
    .option(...FORCE)
    .option(...JSON_LINES)
    .action((file: string, options: FetchImageCommandOptions) =>
      act(options, async (app) =>
        (await import('../../features/images/cli-fetch.js')).fetchImageFile(app, file, options),
      ),
    );
  program
    .command('pin')
    .description(
      msg`pin the image in the document to its current digest, so that every host runs exactly this image; changes no host`
        .template,
    )
    .argument('<file>', msg`topology document`.template)
    .option('--remove', msg`remove the digest from the document`.template)
    .option(...JSON_OPTION)
    .action((file: string, options: PinOptions) =>
      act(options, async (app) => (await import('../../features/images/cli-pin.js')).pin(app, file, options)),
    );
}
