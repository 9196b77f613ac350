/** Defines `raftyard restart`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  BREAK_LOCK,
  CONTINUE_PAST,
  DRY_RUN,
  lazily,
  NO_SNAPSHOT,
  VERBOSE,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';

export function addRestartCommand(program: Command, act: Act): void {
  vaultOptions(program.command('restart'))
    .description(
      msg`Restart one agent, or all agents in turn. Raftyard keeps quorum, and checks that each agent’s services come back`
        .template,
    )
    .addArgument(documentArgument())
    .argument('[node]', msg`Name of a host, or of its node`.template)
    .option('--all', msg`Restart every agent: servers first with the leader last, then clients`.template)
    .option(
      '--from-start',
      msg`If an earlier restart --all was interrupted, start over instead of continuing where it stopped`
        .template,
    )
    .option(...DRY_RUN)
    .option(
      '--restart-dependents',
      msg`If an agent runs as a systemd unit, let systemd also stop or restart the units that depend on it; --yes alone does not allow this`
        .template,
    )
    .option(
      '--anyway',
      msg`Restart a server even if the cluster would lose quorum (--yes is not enough)`.template,
    )
    .option(...NO_SNAPSHOT)
    .option(...YES)
    .option(...CONTINUE_PAST)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option('--json', msg`Print JSON; with --all, one event per line`.template)
    .action(lazily(act, async () => (await import('./restart.js')).restart));
}
