/** Defines `raftyard containers`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, JSON_OPTION, lazily, vaultOptions, YES } from '../../../cli/program/options.js';

export function addContainersCommand(program: Command, act: Act): void {
  vaultOptions(program.command('containers'))
    .description(
      msg`List each host’s containers, with their Consul services or the reason why they are not registered`
        .template,
    )
    .addArgument(documentArgument())
    .option('--node <node>', msg`List only this host, or this node’s host`.template)
    .option('--all', msg`Also list Raftyard’s own containers`.template)
    .option(
      '--deregister <id>',
      msg`Remove a service instance that no longer runs from Consul; also name its node with --node`.template,
    )
    .option(...YES)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./containers.js')).containers));
}
