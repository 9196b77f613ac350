/** Defines `raftyard adopt`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  ARCHIVE,
  BREAK_LOCK,
  CONTINUE_PAST,
  DRY_RUN,
  JSON_LINES,
  lazily,
  VERBOSE,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';

export function addAdoptCommand(program: Command, act: Act): void {
  vaultOptions(program.command('adopt'))
    .description(
      msg`Replace the agents that raftyard import found with containers that Raftyard manages, one at a time`
        .template,
    )
    .addArgument(documentArgument('[file]', msg`Topology document; updated when all agents are replaced`))
    .option(
      '--token <reference>',
      msg`Management token: env:NAME, file:PATH or prompt (default: the document’s)`.template,
    )
    .option(
      '--ca-key <file>',
      msg`Private key of the cluster’s CA, so that Raftyard can issue certificates`.template,
    )
    .option(
      '--undo',
      msg`Undo the adoption: run the original agents again, with the cluster’s current data`.template,
    )
    .option(...DRY_RUN)
    .option(...YES)
    .option(
      '--accept-loss <name>',
      msg`Accept that one item in the plan, such as check:disk, will stop working; can be repeated`.template,
      (name, earlier: string[] = []) => [...earlier, name],
    )
    .option(
      '--accept-losses',
      msg`Go on although checks, watches or services would stop working; --yes does not cover this`.template,
    )
    .option('--no-snapshot', msg`Skip the snapshot before the first agent is stopped`.template)
    .option('--install-docker', msg`Install Docker on hosts that have none, then plan again`.template)
    .option(...ARCHIVE)
    .option(...CONTINUE_PAST)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./commands.js')).adopt));
}
