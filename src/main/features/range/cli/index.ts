/** `raftyard range`: practice hosts. */

import { type Command, Option } from 'commander';
import { MAX_PRACTICE_HOSTS } from '../../../../shared/range.js';
import { msg } from '../../../../shared/text/index.js';
import {
  type Act,
  CONSUL,
  CONSUL_IMAGE,
  FORCE,
  integerOption,
  JSON_LINES,
  JSON_OPTION,
  lazily,
  YES,
} from '../../../cli/program/options.js';

const NAME = () =>
  new Option('--name <name>', msg`Name of the range, a set of practice hosts`.template).default('default');

export function addRangeCommands(program: Command, act: Act): void {
  const choice = (flags: string, about: string, ...values: string[]): Option =>
    new Option(flags, about).choices(values);
  const range = program
    .command('range')
    .description(msg`Manage practice hosts: disposable containers on this computer`.template);
  range
    .command('up')
    .description(
      msg`Start practice hosts (local containers that act as Docker hosts), after installing or building what they need`
        .template,
    )
    .addOption(NAME())
    .option(
      '--hosts <n>',
      msg`Number of hosts, 1 to 64 (default: 3)`.template,
      integerOption('--hosts', 1, MAX_PRACTICE_HOSTS),
    )
    .option(...CONSUL)
    .option(...CONSUL_IMAGE)
    .addOption(
      choice(
        '--suite <release>',
        msg`Debian release for the hosts; newest uses Docker, OpenSSH and firewalld from sid`.template,
        'bullseye',
        'bookworm',
        'trixie',
        'newest',
      ),
    )
    .option('--bare', msg`Create the hosts without Docker, to try apply --install-docker`.template)
    .option(...YES)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./commands.js')).rangeUp));
  range
    .command('status')
    .description(
      msg`List the practice hosts (the local containers that range up started) and their SSH logins; exit code 1 if they are not running`
        .template,
    )
    .addOption(NAME())
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).rangeStatus));
  range
    .command('down')
    .description(
      msg`Remove the practice hosts (the local containers that range up started) and everything on them`
        .template,
    )
    .addOption(NAME())
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./commands.js')).rangeDown));
  range
    .command('tidy')
    .description(
      msg`Remove the local containers that an interrupted raftyard rehearse, snapshot drill or lab left behind`
        .template,
    )
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('../../rehearsal/cli/commands.js')).tidy));
  range
    .command('topology')
    .description(
      msg`Write a document for deploying a cluster on the practice hosts (the local containers that range up started)`
        .template,
    )
    .addOption(NAME())
    .option('--out <file>', msg`Output file (default: standard output)`.template)
    .option('--image <reference>', msg`Consul image (default: the first one on the practice hosts)`.template)
    .addOption(
      choice('--bootstrap <style>', msg`How the servers form a cluster`.template, 'robust', 'classic'),
    )
    .addOption(
      choice(
        '--api <exposure>',
        msg`Who can reach the Consul HTTP API`.template,
        'loopback',
        'containers',
        'exposed',
      ),
    )
    .addOption(choice('--firewall <mode>', msg`Firewall mode`.template, 'open', 'disable', 'leave'))
    .addOption(choice('--data <mode>', msg`Data volume type`.template, 'volume', 'anonymous'))
    .addOption(
      choice(
        '--user <user>',
        msg`SSH user; op has sudo without a password, pw has sudo with a password, and nodocker can use neither sudo nor Docker`
          .template,
        'root',
        'op',
        'nodocker',
        'pw',
      ),
    )
    .option(
      '--servers <n>',
      msg`Number of servers (default: 3)`.template,
      integerOption('--servers', 1, MAX_PRACTICE_HOSTS),
    )
    .option(
      '--clients <n>',
      msg`Number of clients (default: 0)`.template,
      integerOption('--clients', 0, MAX_PRACTICE_HOSTS - 1),
    )
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).rangeTopology));
}
