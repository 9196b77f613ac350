/** Commands that compare a cluster with its document, and change it. */
import { type Command, Option } from 'commander';
import { msg } from '../../../shared/text/index.js';
import type { ImportCommandOptions } from '../../features/import/cli-commands.js';
import type { RecoverCommandOptions } from '../../features/recovery/cli-commands.js';
import type { StatusOptions } from '../../features/status/cli-commands.js';
import type { ApplyCommandOptions } from '../commands/apply.js';
import type { DestroyCommandOptions } from '../commands/destroy.js';
import type { PlanCommandOptions } from '../commands/plan.js';
import {
  type Act,
  ADOPT,
  ARCHIVE,
  BREAK_LOCK,
  CONSUL,
  CONSUL_IMAGE,
  EXPOSE,
  FORCE,
  JSON_LINES,
  JSON_OPTION,
  KEEP_DATA,
  NO_SNAPSHOT,
  VERBOSE,
  vaultOptions,
  WITHOUT_LEADER,
  YES,
} from './options.js';

const list = (value: string, before: readonly string[] | undefined): string[] => [...(before ?? []), value];

/** Adds the commands to the program. */
export function addClusterCommands(program: Command, act: Act): void {
  vaultOptions(program.command('plan'))
    .description(msg`check the hosts and show what apply would change`.template)
    .argument('<file>', msg`topology document`.template)
    .option('--out <plan>', msg`save the plan, for raftyard apply PLAN`.template)
    .option('--host <name>', msg`show only the steps of this host`.template)
    .option('--detailed-exitcode', msg`exit with code 2 if there are changes`.template)
    .option(...ADOPT)
    .option(...KEEP_DATA)
    .option(...WITHOUT_LEADER)
    .option(...NO_SNAPSHOT)
    .option(...ARCHIVE)
    .option(...VERBOSE)
    .option(...JSON_OPTION)
    .action((file: string, options: PlanCommandOptions) =>
      act(options, async (app) => (await import('../commands/plan.js')).plan(app, file, options)),
    );
  vaultOptions(program.command('rehearse'))
    .description(
      msg`run the plan on a twin of the cluster first; exit code 1 if it does not end well`.template,
    )
    .argument('<file>', msg`topology document`.template)
    .option(...CONSUL)
    .option(...CONSUL_IMAGE)
    .option(...YES)
    .option(...JSON_LINES)
    .action((file: string, options: object) =>
      act(options, async (app) =>
        (await import('../../features/rehearsal/cli-commands.js')).rehearsePlan(app, file, options),
      ),
    );
  vaultOptions(program.command('apply'))
    .description(msg`change the hosts to match the document`.template)
    .argument('<file>', msg`topology document, or a plan saved by raftyard plan --out`.template)
    .option(...YES)
    .option(...ADOPT)
    .option(...KEEP_DATA)
    .option(...WITHOUT_LEADER)
    .option(...NO_SNAPSHOT)
    .option(...EXPOSE)
    .option(...ARCHIVE)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action((file: string, options: ApplyCommandOptions) =>
      act(options, async (app) => (await import('../commands/apply.js')).apply(app, file, options)),
    );
  vaultOptions(program.command('status'))
    .description(msg`show the state that Consul reports; exit code 1 if the cluster is not healthy`.template)
    .argument('<file>', msg`topology document`.template)
    .option(
      '--detailed-exitcode',
      msg`exit with code 2 if the cluster is healthy and there are warnings`.template,
    )
    .option(...JSON_OPTION)
    .action((file: string, options: StatusOptions) =>
      act(options, async (app) =>
        (await import('../../features/status/cli-commands.js')).status(app, file, options),
      ),
    );
  vaultOptions(program.command('destroy'))
    .description(msg`remove everything that Raftyard created on the hosts`.template)
    .argument('<file>', msg`topology document`.template)
    .option('--keep-data', msg`keep the data volumes`.template)
    .option(...NO_SNAPSHOT)
    .option(...YES)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action((file: string, options: DestroyCommandOptions) =>
      act(options, async (app) => (await import('../commands/destroy.js')).destroy(app, file, options)),
    );
  vaultOptions(program.command('recover'))
    .description(
      msg`let the remaining servers continue after most servers were lost for good; keeps a copy of their data`
        .template,
    )
    .argument('<file>', msg`topology document`.template)
    .option(
      '--gone <node...>',
      msg`servers that are gone for good; on a terminal, Raftyard asks for each. --yes does not cover this`
        .template,
    )
    .option(...NO_SNAPSHOT)
    .option(...YES)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action((file: string, options: RecoverCommandOptions) =>
      act(options, async (app) =>
        (await import('../../features/recovery/cli-commands.js')).recover(app, file, options),
      ),
    );
  program
    .command('import')
    .description(msg`write a topology document from running Consul containers; changes no host`.template)
    .addOption(
      new Option('--host <[name=]user@address[:port]>', msg`a host; repeat the option for each one`.template)
        .argParser(list)
        .makeOptionMandatory(),
    )
    .option('--identity <key>', msg`private key file for all of them`.template)
    .option(
      '--token <reference>',
      msg`ACL token, if the cluster has ACLs: env:NAME, file:PATH or prompt; the document keeps the reference`
        .template,
    )
    .option('--out <file>', msg`document to write (standard output by default)`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action((options: ImportCommandOptions) =>
      act(options, async (app) =>
        (await import('../../features/import/cli-commands.js')).importHosts(app, options),
      ),
    );
}
