/** Defines `raftyard destroy`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  BREAK_LOCK,
  DRY_RUN,
  JSON_LINES,
  lazily,
  NO_SNAPSHOT,
  OVERWRITE,
  VERBOSE,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';

export function addDestroyCommand(program: Command, act: Act): void {
  vaultOptions(program.command('destroy'))
    .description(msg`Remove everything that Raftyard created on the hosts`.template)
    .addArgument(documentArgument('<file>'))
    .option('--keep-data', msg`Keep the data volumes`.template)
    .option(...OVERWRITE)
    .option(...NO_SNAPSHOT)
    .option(...DRY_RUN)
    .option(...YES)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./destroy.js')).destroy));
}
