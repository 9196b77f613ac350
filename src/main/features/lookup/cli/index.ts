/** Defines `raftyard lookup`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, integerOption, JSON_OPTION, lazily, vaultOptions } from '../../../cli/program/options.js';

/** Adds `lookup` to the program. */
export function addLookupCommand(program: Command, act: Act): void {
  vaultOptions(program.command('lookup'))
    .description(
      msg`Look up a service or node through Consul’s DNS and HTTP API, and explain why an instance is missing from the answer`
        .template,
    )
    .addArgument(documentArgument())
    .argument(
      '<name>',
      'web, http://web.service.consul:8080, v1.web.service.east.consul, _web._tcp.service.consul, node2.node.consul, nearest.query.consul',
    )
    .option(
      '--from <host[/container]>',
      msg`Test from this host or container: resolve the name there and connect to each instance; exit code 1 if either fails`
        .template,
    )
    .option('--node <node>', msg`Host or node to query (default: a healthy server)`.template)
    .option('--datacenter <name>', msg`Datacenter to query if the name does not include one`.template)
    .option(
      '--min-healthy <n>',
      msg`Wait until this many instances are healthy; exit code 1 if the time runs out`.template,
      integerOption('--min-healthy', 1, 100_000),
    )
    .option('--timeout <duration>', msg`How long --min-healthy waits, up to 24h (default: 1m)`.template)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).lookup));
}
