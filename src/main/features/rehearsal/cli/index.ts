/** Defines `raftyard rehearse`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  CONSUL,
  CONSUL_IMAGE,
  JSON_LINES,
  lazily,
  VERBOSE,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';

/** Adds `rehearse` to the program. */
export function addRehearseCommand(program: Command, act: Act): void {
  vaultOptions(program.command('rehearse'))
    .description(
      msg`Try the plan on a temporary copy of the cluster in local containers; exit code 1 if it fails there`
        .template,
    )
    .addArgument(documentArgument())
    .option(...CONSUL)
    .option(...CONSUL_IMAGE)
    .option(...YES)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./commands.js')).rehearsePlan));
}
