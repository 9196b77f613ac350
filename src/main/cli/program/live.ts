/** Commands for a running cluster that need no plan. */
import type { Command } from 'commander';
import { msg } from '../../../shared/text/index.js';
import type { LookupCommandOptions } from '../../features/lookup/cli-commands.js';
import type { MaintenanceOptions } from '../../features/maintenance/cli-commands.js';
import type { WatchOptions } from '../../features/watch/cli-commands.js';
import { type Act, JSON_LINES, JSON_OPTION, vaultOptions, YES } from './options.js';

/** Adds the commands to the program. */
export function addLiveCommands(program: Command, act: Act): void {
  vaultOptions(program.command('watch'))
    .description(msg`watch clusters, and tell each problem when it begins and when it ends`.template)
    .argument('<file...>', msg`topology document`.template)
    .option(
      '--on-change <command>',
      msg`shell command that gets each change as JSON on standard input, and in RAFTYARD_SUMMARY`.template,
    )
    .option('--until-problem', msg`end with exit code 1 at the first problem`.template)
    .option(...JSON_LINES)
    .action((files: string[], options: WatchOptions) =>
      act(options, async (app) =>
        (await import('../../features/watch/cli-commands.js')).watch(app, files, options),
      ),
    );
  vaultOptions(program.command('lookup'))
    .description(
      msg`show which instances a name resolves to, over DNS and HTTP, and why others are excluded`.template,
    )
    .argument('<file>', msg`topology document`.template)
    .argument(
      '<name>',
      'web, v1.web.service.east.consul, _web._tcp.service.consul, node2.node.consul, nearest.query.consul',
    )
    .option('--node <node>', msg`node whose agent is queried (default: a healthy server)`.template)
    .option('--datacenter <name>', msg`datacenter to query if the name does not contain one`.template)
    .option(...JSON_OPTION)
    .action((file: string, name: string, options: LookupCommandOptions) =>
      act(options, async (app) =>
        (await import('../../features/lookup/cli-commands.js')).lookup(app, file, name, options),
      ),
    );
  vaultOptions(program.command('maintenance'))
    .description(
      msg`put a node or one of its services into maintenance mode: DNS and health queries exclude it`
        .template,
    )
    .argument('<file>', msg`topology document`.template)
    .requiredOption('--node <node>', msg`the node`.template)
    .option('--service <id>', msg`only this service of the node`.template)
    .option('--on', msg`enable maintenance mode`.template)
    .option('--off', msg`disable maintenance mode`.template)
    .option('--reason <text>', msg`reason, visible to others`.template)
    .option(...YES)
    .option(...JSON_OPTION)
    .action((file: string, options: MaintenanceOptions) =>
      act(options, async (app) =>
        (await import('../../features/maintenance/cli-commands.js')).maintenance(app, file, options),
      ),
    );
}
