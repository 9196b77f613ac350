/** `raftyard range`: practice hosts. */

import { type Command, Option } from 'commander';
import { msg } from '../../../shared/text/index.js';
import {
  type Act,
  CONSUL,
  CONSUL_IMAGE,
  FORCE,
  JSON_LINES,
  JSON_OPTION,
  whole,
  YES,
} from '../../cli/program/options.js';
import type { RangeOptions, RangeTopologyCommandOptions, RangeUpCommandOptions } from './cli-commands.js';

const NAME = () => new Option('--name <name>', msg`name of the range`.template).default('default');

/** Adds the commands to the program. */
export function addRangeCommands(program: Command, act: Act): void {
  const choice = (flags: string, about: string, ...values: string[]): Option =>
    new Option(flags, about).choices(values);
  const range = program
    .command('range')
    .description(msg`practice hosts: disposable containers on this computer`.template);
  range
    .command('up')
    .description(msg`start practice hosts; installs and builds what is missing`.template)
    .addOption(NAME())
    .option('--hosts <n>', msg`how many, 1 to 16 (default: 3)`.template, whole('--hosts', 1, 16))
    .option(...CONSUL)
    .option(...CONSUL_IMAGE)
    .addOption(
      choice(
        '--suite <release>',
        msg`Debian release of the hosts; newest: Docker, OpenSSH and firewalld of sid`.template,
        'bullseye',
        'bookworm',
        'trixie',
        'newest',
      ),
    )
    .option(...YES)
    .option(...JSON_LINES)
    .action((options: RangeUpCommandOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).rangeUp(app, options)),
    );
  range
    .command('status')
    .description(msg`show the hosts and how to log in; exit code 1 if they are not running`.template)
    .addOption(NAME())
    .option(...JSON_OPTION)
    .action((options: RangeOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).rangeStatus(app, options)),
    );
  range
    .command('down')
    .description(msg`remove the hosts and everything on them`.template)
    .addOption(NAME())
    .option(...JSON_LINES)
    .action((options: RangeOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).rangeDown(app, options)),
    );
  range
    .command('tidy')
    .description(msg`remove what a killed rehearsal, drill or lab left behind`.template)
    .option(...JSON_OPTION)
    .action((options: object) =>
      act(options, async (app) => (await import('../rehearsal/cli-commands.js')).tidy(app)),
    );
  range
    .command('topology')
    .description(msg`write a topology document for the running hosts`.template)
    .addOption(NAME())
    .option('--out <file>', msg`document to write (standard output by default)`.template)
    .option('--image <reference>', msg`image to use instead of the range’s first one`.template)
    .addOption(choice('--bootstrap <style>', msg`bootstrap style`.template, 'robust', 'classic'))
    .addOption(
      choice(
        '--api <exposure>',
        msg`who can reach Consul’s HTTP API`.template,
        'loopback',
        'containers',
        'exposed',
      ),
    )
    .addOption(
      choice('--firewall <mode>', msg`how to handle the firewall`.template, 'open', 'disable', 'leave'),
    )
    .addOption(choice('--data <mode>', msg`kind of data volume`.template, 'volume', 'anonymous'))
    .addOption(choice('--user <user>', msg`login user`.template, 'root', 'op', 'nodocker', 'pw'))
    .option('--servers <n>', msg`how many servers (default: 3)`.template, whole('--servers', 1, 16))
    .option('--clients <n>', msg`how many clients (default: none)`.template, whole('--clients', 0, 15))
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action((options: RangeTopologyCommandOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).rangeTopology(app, options)),
    );
}
