/** Defines `raftyard doctor`. */
import { type Command, Option } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import {
  type Act,
  BREAK_LOCK,
  DRY_RUN,
  FORCE,
  HOSTS_FROM,
  hostOption,
  IDENTITY,
  JSON_OPTION,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';
import type { DoctorOptions } from './commands.js';

/** Adds `doctor` to the program. */
export function addDoctorCommand(program: Command, act: Act): void {
  const command = vaultOptions(program.command('doctor'))
    .description(
      msg`Find the cause of a cluster’s problems; exit code 1 if it has a fault. If you name no cluster, doctor checks this computer’s setup`
        .template,
    )
    // Not a `documentArgument`, which would have a default.
    .argument(
      '[document]',
      msg`The cluster’s document; unlike other commands, doctor does not look for one if you omit it`
        .template,
    )
    .addOption(
      new Option(
        '--address [url]',
        msg`Diagnose through this HTTP API, without SSH (default: CONSUL_HTTP_ADDR)`.template,
      ).conflicts(['host', 'hostsFrom', 'identity']),
    )
    .addOption(hostOption(msg`Host to diagnose over SSH; repeat for each host`))
    .option(...HOSTS_FROM)
    .option(...IDENTITY)
    .option(
      '--token <reference>',
      msg`ACL token, if ACLs are enabled: env:NAME, file:PATH or prompt`.template,
    )
    .option(
      '--load',
      msg`Follow the agents’ logs for ten seconds, and list the programs that send the most requests`
        .template,
    )
    .option(
      '--since <duration>',
      msg`Look back this far, such as 24h, and list the elections, restarts, failed members, failing checks and repeated errors`
        .template,
    )
    .option('--report <file>', msg`Save the findings and the evidence, without secrets or KV values`.template)
    .option(...FORCE)
    .addOption(
      new Option(
        '--from <file>',
        msg`Diagnose from a file that --report saved, without contacting the cluster`.template,
      ).conflicts([
        'address',
        'host',
        'hostsFrom',
        'identity',
        'token',
        'report',
        'load',
        'fix',
        'gone',
        'keep',
        'dryRun',
      ]),
    )
    .option(
      '--fix',
      msg`Repair the problems that Raftyard can fix automatically, then diagnose again`.template,
    )
    .option(
      '--gone <name...>',
      msg`Confirm that these servers, nodes, service instances or sessions will not come back, so that --fix may remove them (--yes is not enough)`
        .template,
    )
    .option(
      '--keep <node>',
      msg`If the cluster has split in two, name a server of the part to keep; --fix prints commands to rejoin the rest`
        .template,
    )
    .option(...DRY_RUN)
    .option(...YES)
    .option(...BREAK_LOCK)
    .option('-v, --verbose', msg`Show all symptoms and evidence, and why any checks were skipped`.template)
    .option(...JSON_OPTION);
  command.action((file: string | undefined, options: DoctorOptions) =>
    act(options, async (app) => (await import('./commands.js')).doctor(app, file, options)),
  );
}
