/** Defines `raftyard init`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import {
  type Act,
  FORCE,
  HOSTS_FROM,
  integerOption,
  JSON_OPTION,
  lazily,
} from '../../../cli/program/options.js';

/** Adds `init` to the program. */
export function addInitCommand(program: Command, act: Act): void {
  program
    .command('init')
    .description(msg`Create a document for a secured cluster from a list of hosts`.template)
    .argument(
      '[hosts...]',
      msg`Hosts as [user@]address[:port]; an address may have a range such as 10.0.0.[11:40]`.template,
    )
    .option(...HOSTS_FROM)
    .option(
      '--servers <n>',
      msg`Number of servers in each datacenter, unless the host list assigns roles (default: 3)`.template,
      integerOption('--servers', 1, 99),
    )
    .option('--name <name>', msg`Cluster name (default: the name of the output file)`.template)
    .option('--image <reference>', msg`Consul image (default: the newest known version)`.template)
    .option('--user <name>', msg`SSH user for the hosts that are listed without one`.template)
    .option('--identity <key>', msg`SSH private key file for the hosts that are listed without one`.template)
    .option(
      '--detect-advertise',
      msg`Log in to each host whose IP address the list does not give, to find the address that Consul should advertise`
        .template,
    )
    .option(
      '--private-network',
      msg`Log in to the hosts, and use the private network over which they reach each other (default: offer it in a terminal)`
        .template,
    )
    .option('--no-private-network', msg`Do not look for a private network`.template)
    .option('--no-tunnel', msg`Do not join hosts at public addresses with an encrypted tunnel`.template)
    .option(
      '--service-discovery',
      msg`Let containers register themselves and find each other by name (default: ask in a terminal, otherwise off)`
        .template,
    )
    .option('--no-service-discovery', msg`Do not set up service discovery, and do not ask`.template)
    .option('--out <file>', msg`Output file (default: standard output)`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).init));
}
