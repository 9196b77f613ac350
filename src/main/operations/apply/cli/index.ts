/** Defines `raftyard plan`, `raftyard apply` and `raftyard min-quorum`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  ADOPT,
  ARCHIVE,
  BREAK_LOCK,
  CLOSE_PORT,
  CONTINUE_PAST,
  DRY_RUN,
  EXPOSE,
  JSON_LINES,
  JSON_OPTION,
  KEEP_DATA,
  LOSE_SERVICE,
  lazily,
  NO_SNAPSHOT,
  OVERWRITE,
  VERBOSE,
  vaultOptions,
  WITHOUT_LEADER,
  YES,
} from '../../../cli/program/options.js';

const LIMIT = [
  '--limit <host...>',
  msg`Skip the hosts of all clients, except the hosts that you name here`.template,
] as const;

const START_EMPTY = [
  '--start-empty <datacenter>',
  msg`Start this datacenter without its data, if that is lost or its former hosts are gone for good (repeatable)`
    .template,
  (name: string, names: readonly string[] = []): string[] => [...names, name],
] as const;

/** Adds `plan` and `apply` to the program. */
export function addApplyCommands(program: Command, act: Act): void {
  vaultOptions(program.command('plan'))
    .description(msg`Check the hosts and show what apply would change`.template)
    .addArgument(documentArgument())
    .option('--out <plan>', msg`Save the plan to a file that you can pass to raftyard apply`.template)
    .option('--host <name>', msg`Show only the steps for this host`.template)
    .option('--detailed-exitcode', msg`Exit with code 2 if there are changes`.template)
    .option(...LIMIT)
    .option(...ADOPT)
    .option(...KEEP_DATA)
    .option(...WITHOUT_LEADER)
    .option(...OVERWRITE)
    .option(...START_EMPTY)
    .option(...NO_SNAPSHOT)
    .option(...ARCHIVE)
    .option(...VERBOSE)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./plan.js')).plan));
  vaultOptions(program.command('apply'))
    .description(msg`Apply the document to the hosts`.template)
    .addArgument(documentArgument('[file]', msg`Topology document, or a plan saved by raftyard plan --out`))
    .option(...DRY_RUN)
    .option(...YES)
    .option(...LIMIT)
    .option(...ADOPT)
    .option(...KEEP_DATA)
    .option(...WITHOUT_LEADER)
    .option(...OVERWRITE)
    .option(...START_EMPTY)
    .option(...NO_SNAPSHOT)
    .option(...EXPOSE)
    .option(...LOSE_SERVICE)
    .option(...CLOSE_PORT)
    .option(
      '--install-docker',
      msg`First install Docker on the hosts that do not have it; implies --install-wireguard`.template,
    )
    .option(
      '--install-wireguard',
      msg`Install wireguard-tools on the hosts whose tunnel needs it (--yes is not enough)`.template,
    )
    .option(...ARCHIVE)
    .option(...CONTINUE_PAST)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./apply.js')).apply));
}

/** Adds `min-quorum` to the program. */
export function addMinQuorumCommand(program: Command, act: Act): void {
  vaultOptions(program.command('min-quorum'))
    .description(
      msg`Keep Consul’s autopilot from removing failed servers. Raftyard sets autopilot’s MinQuorum to the number of servers, and updates it on every apply`
        .template,
    )
    .addArgument(documentArgument())
    .option(...DRY_RUN)
    .option(...YES)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./min-quorum.js')).minQuorum));
}
