/** Definitions of `raftyard consul`, `token`, `logs` and `restart`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  BREAK_LOCK,
  CONTINUE_PAST,
  DRY_RUN,
  integerOption,
  JSON_LINES,
  JSON_OPTION,
  lazily,
  NO_SNAPSHOT,
  VERBOSE,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';

const commands = () => import('./commands.js');

export function addOperatorToolCommands(program: Command, act: Act): void {
  vaultOptions(program.command('consul'))
    .description(msg`Run the Consul CLI against the cluster; read-only without --write`.template)
    .usage('[options] [file] -- <args...>')
    .addArgument(documentArgument())
    .argument(
      '<args...>',
      msg`Arguments for consul, after --. The command runs in the agent’s container, so paths refer to that container. Pass local files on standard input, as in "kv import - < keys.json"`
        .template,
    )
    .option('--write', msg`Allow changes using a temporary token; recorded in the history`.template)
    .option('--node <node>', msg`Node to query (default: a healthy server)`.template)
    .option(
      '--datacenter <name>',
      msg`Use a server in this datacenter (default: the first datacenter)`.template,
    )
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await commands()).consul));
  vaultOptions(program.command('token'))
    .description(msg`Create and print a temporary management token`.template)
    .addArgument(documentArgument())
    .option('--ttl <duration>', msg`Token lifetime, from 1m to 24h`.template, '1h')
    .option(...YES)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await commands()).token));
  program
    .command('logs')
    .description(msg`Print the logs of one agent or all agents`.template)
    .addArgument(documentArgument())
    .argument('[node]', msg`Node name (default: all nodes)`.template)
    .option('-f, --follow', msg`Follow the log output, including across agent restarts`.template)
    .option(
      '-n, --tail <lines>',
      msg`Number of recent lines to show per node`.template,
      integerOption('--tail', 0, 100_000),
      100,
    )
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await commands()).logs));
  vaultOptions(program.command('restart'))
    .description(
      msg`Restart one agent or all in turn when quorum allows, and verify their applications`.template,
    )
    .addArgument(documentArgument())
    .argument('[node]', msg`Node name`.template)
    .option('--all', msg`Restart every agent: servers first with the leader last, then clients`.template)
    .option('--from-start', msg`With --all, also restart the agents that an unfinished run has done`.template)
    .option(...DRY_RUN)
    .option(
      '--restart-dependents',
      msg`Let systemd stop or restart the units that depend on an agent; --yes does not cover this`.template,
    )
    .option(
      '--anyway',
      msg`Restart a server even if the cluster would lose quorum; --yes does not cover this`.template,
    )
    .option(...NO_SNAPSHOT)
    .option(...YES)
    .option(...CONTINUE_PAST)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option('--json', msg`Print JSON; with --all, one event per line`.template)
    .action(lazily(act, async () => (await import('../../restart/cli/restart.js')).restart));
}
