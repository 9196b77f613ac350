/** Defines `raftyard token`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, JSON_OPTION, lazily, vaultOptions, YES } from '../../../cli/program/options.js';

export function addTokenCommand(program: Command, act: Act): void {
  vaultOptions(program.command('token'))
    .description(msg`Create and print a temporary management token`.template)
    .addArgument(documentArgument())
    .option('--ttl <duration>', msg`Token lifetime, from 1m to 24h`.template, '1h')
    .option(...YES)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).token));
}
