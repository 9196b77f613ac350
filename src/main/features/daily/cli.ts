/** Definitions of the commands for daily work on a running cluster. */
import type { Command } from 'commander';
import { msg } from '../../../shared/text/index.js';
import { type Act, JSON_LINES, JSON_OPTION, vaultOptions, whole, YES } from '../../cli/program/options.js';
import type { ConsulOptions, LogsOptions, RestartOptions, TokenOptions } from './cli-commands.js';

const commands = () => import('./cli-commands.js');

/** Adds the commands to the program. */
export function addDailyCommands(program: Command, act: Act): void {
  vaultOptions(program.command('consul'))
    .description(msg`run Consul’s own command line against the cluster; read-only without --write`.template)
    .usage('[options] <file> -- <args...>')
    .argument('<file>', msg`topology document`.template)
    .argument(
      '<args...>',
      msg`arguments for consul, after --. It runs in the agent’s container, so file names refer to that container, not to this computer: pass a file on standard input, as in "kv import - < keys.json"`
        .template,
    )
    .option('--write', msg`allow changes, with a temporary token; recorded in the history`.template)
    .option('--node <node>', msg`node whose agent is queried (default: a healthy server)`.template)
    .option('--datacenter <name>', msg`use a server of this datacenter (default: the first)`.template)
    .option(...JSON_OPTION)
    .action((file: string, args: string[], options: ConsulOptions) =>
      act(options, async (app) => (await commands()).consul(app, file, args, options)),
    );
  vaultOptions(program.command('token'))
    .description(msg`create and print a management token that expires`.template)
    .argument('<file>', msg`topology document`.template)
    .option('--ttl <duration>', msg`lifetime, from 1m to 24h`.template, '1h')
    .option(...YES)
    .option(...JSON_OPTION)
    .action((file: string, options: TokenOptions) =>
      act(options, async (app) => (await commands()).token(app, file, options)),
    );
  program
    .command('logs')
    .description(msg`print the log of one agent, or of all`.template)
    .argument('<file>', msg`topology document`.template)
    .argument('[node]', msg`the node (default: all nodes)`.template)
    .option('-f, --follow', msg`keep printing new lines, also after the agent restarts`.template)
    .option(
      '-n, --tail <lines>',
      msg`number of past lines per node`.template,
      whole('--tail', 0, 100_000),
      100,
    )
    .option(...JSON_LINES)
    .action((file: string, node: string | undefined, options: LogsOptions) =>
      act(options, async (app) => (await commands()).logs(app, file, node, options)),
    );
  vaultOptions(program.command('restart'))
    .description(msg`restart a node’s agent once the quorum allows it, and wait until it is back`.template)
    .argument('<file>', msg`topology document`.template)
    .argument('<node>', msg`the node`.template)
    .option('--anyway', msg`restart a server even if the cluster loses its quorum`.template)
    .option(...JSON_OPTION)
    .action((file: string, node: string, options: RestartOptions) =>
      act(options, async (app) => (await commands()).restart(app, file, node, options)),
    );
}
