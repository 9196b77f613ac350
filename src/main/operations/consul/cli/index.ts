/** Defines `raftyard consul`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, JSON_OPTION, lazily, vaultOptions } from '../../../cli/program/options.js';

export function addConsulCommand(program: Command, act: Act): void {
  vaultOptions(program.command('consul'))
    .description(
      msg`Run the Consul CLI against the cluster; commands that change something need --write`.template,
    )
    .usage('[options] [file] -- <args...>')
    .addArgument(documentArgument())
    .argument(
      '<args...>',
      msg`Arguments for consul, after --. The command runs in the agent’s container. Local files that it reads, such as @app.yml, are copied there`
        .template,
    )
    .option(
      '--write',
      msg`Allow changes, using a temporary ACL token; raftyard history records the command`.template,
    )
    .option('--node <node>', msg`Host or node to query (default: a healthy server)`.template)
    .option(
      '--datacenter <name>',
      msg`Use a server in this datacenter (default: the first datacenter)`.template,
    )
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).consul));
}
