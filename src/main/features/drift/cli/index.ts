/** Defines `raftyard drift`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, JSON_OPTION, lazily, vaultOptions } from '../../../cli/program/options.js';

/** Adds `drift` to the program. */
export function addDriftCommand(program: Command, act: Act): void {
  vaultOptions(program.command('drift'))
    .description(
      msg`Show where the cluster differs from its document; exit code 2 if it differs, 1 if the comparison is incomplete`
        .template,
    )
    .addArgument(documentArgument())
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).drift));
}
