/** Defines `raftyard fetch-image`, `raftyard pin`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, FORCE, JSON_LINES, JSON_OPTION, lazily } from '../../../cli/program/options.js';

/** Adds `fetch-image`, `pin` to the program. */
export function addImageCommands(program: Command, act: Act): void {
  program
    .command('fetch-image')
    .description(
      msg`Pull the document’s Consul image on this computer, and save it as a file for apply --image-archive`
        .template,
    )
    .addArgument(documentArgument())
    .requiredOption('--out <tar>', msg`Output archive`.template)
    .option(
      '--architecture <name>',
      msg`Docker architecture of the hosts: amd64, arm64  …`.template,
      process.arch === 'x64' ? 'amd64' : process.arch,
    )
    .option(...FORCE)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./fetch.js')).fetchImageFile));
  program
    .command('pin')
    .description(
      msg`Write the Consul image’s current digest into the document, so that the next apply uses exactly that image on every host`
        .template,
    )
    .addArgument(documentArgument())
    .option('--remove', msg`Remove the digest from the document`.template)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./pin.js')).pin));
}
