/** The command tree. Descriptions are message templates, which help.ts translates. */

import { Argument, Command, Option } from 'commander';
import type { Message } from '../../../shared/text/index.js';
import { msg } from '../../../shared/text/index.js';
import { addApplicationCommands } from '../../features/applications/cli.js';
import { addDailyCommands } from '../../features/daily/cli.js';
import { addDeployCommands, addMinQuorumCommand } from '../../features/deploy/cli.js';
import { addDoctorCommand } from '../../features/doctor/cli.js';
import { addDriftCommand } from '../../features/drift/cli.js';
import { addExportCommand } from '../../features/export/cli.js';
import { addHistoryCommand } from '../../features/history/cli.js';
import { addImageCommands } from '../../features/images/cli.js';
import { addImportCommand } from '../../features/import/cli.js';
import { addLabCommand } from '../../features/lab/cli.js';
import { addLookupCommand } from '../../features/lookup/cli.js';
import { addMaintenanceCommand } from '../../features/maintenance/cli.js';
import { addRangeCommands } from '../../features/range/cli.js';
import { addRecoverCommand } from '../../features/recovery/cli.js';
import { addContainersCommand } from '../../features/registrar/cli.js';
import { addRehearseCommand } from '../../features/rehearsal/cli.js';
import { addSecretCommands } from '../../features/secrets/cli.js';
import { addSnapshotCommands } from '../../features/snapshots/cli.js';
import { addStatusCommand } from '../../features/status/cli.js';
import { addUpgradeCommand } from '../../features/upgrade/cli.js';
import { addValidateCommand } from '../../features/validate/cli.js';
import { addWatchCommand } from '../../features/watch/cli.js';
import type { App, CommonOptions } from '../app.js';
import { helpIn } from '../help.js';
import type { Io } from '../io.js';
import { LANGUAGES } from '../language.js';
import { type Style, wrap } from '../print/style.js';
import { type Act, JSON_OPTION } from './options.js';

/** Runs the selected command. */
export type Perform = (options: CommonOptions, work: (app: App) => Promise<number>) => Promise<void>;

const EXIT_CODES = msg`Exit codes: 0 good, 1 failed or partly failed, 2 changes or warnings (drift, --detailed-exitcode), 64 wrong usage, 65 invalid topology, 130 cancelled.`;

const HELP_COMMAND = ['help [command]', msg`show help of a command`.template] as const;

/** The commands of all features, in the groups and the order of the help. */
const GROUPS: readonly (readonly [Message, ...((program: Command, act: Act) => void)[]])[] = [
  [msg`Deployment commands`, addValidateCommand, addDeployCommands, addRehearseCommand, addImportCommand],
  [
    msg`Monitoring commands`,
    addStatusCommand,
    addWatchCommand,
    addDriftCommand,
    addHistoryCommand,
    addLookupCommand,
    addContainersCommand,
  ],
  [
    msg`Maintenance commands`,
    addDailyCommands,
    addMaintenanceCommand,
    addUpgradeCommand,
    addMinQuorumCommand,
  ],
  [msg`Backup and recovery commands`, addSnapshotCommands, addRecoverCommand],
  [msg`Security commands`, addApplicationCommands, addSecretCommands],
  [msg`Image and export commands`, addImageCommands, addExportCommand],
  [msg`Practice commands`, addLabCommand, addRangeCommands],
  [msg`Other commands`, addDoctorCommand],
];

/** Adds the commands that describe the command tree itself, to the last group. */
function addReferenceCommands(program: Command, act: Act, { stdout }: Io, style: Style): void {
  const reference = () => import('./reference.js');
  program
    .command('completion')
    .description(msg`print the script that completes commands and options in a shell`.template)
    .addArgument(new Argument('<shell>', 'bash, zsh, fish').choices(['bash', 'zsh', 'fish']))
    .option(...JSON_OPTION)
    .action((shell: 'bash' | 'zsh' | 'fish', options: object) =>
      act(options, async (app) => (await reference()).completion(app, shell)),
    );
  program
    .command('complete', { hidden: true })
    .argument('[words...]')
    .action(async (words: string[]) => {
      for (const line of (await reference()).candidates(program, words)) stdout.write(`${line}\n`);
    });
  program
    .command('man')
    .description(msg`print the manual page`.template)
    .option(...JSON_OPTION)
    .action((options: object) =>
      act(options, async (app) => (await reference()).man(app, program, style.say(EXIT_CODES))),
    );
  // Declared again to move it into this group.
  program.helpCommand(...HELP_COMMAND);
}

/** Returns the command tree; parsing calls `perform`. Parse errors are thrown (exitOverride). */
export function buildProgram(io: Io, style: Style, perform: Perform, version: string): Command {
  const program = new Command('raftyard')
    .description(
      msg`Deploys HashiCorp Consul clusters to Docker hosts over SSH, from one topology file.`.template,
    )
    .version(version, '-V, --version', msg`show the version`.template)
    .helpOption('-h, --help', msg`show help`.template)
    .helpCommand(...HELP_COMMAND)
    .option(
      '--accept-new-host-keys',
      msg`trust host keys that are not known yet (changed keys are still refused)`.template,
    )
    .option(
      '--allow-secret-references',
      msg`send the secrets that the document refers to (env:, file:) to its hosts, and the keys of a cluster to new hosts, without asking`
        .template,
    )
    .addOption(
      new Option(
        '--ssh-client <client>',
        msg`SSH client for hosts whose document names none: the built-in one, or this computer’s ssh with its whole configuration`
          .template,
      ).choices(['builtin', 'openssh']),
    )
    .option(
      '--production <name>',
      msg`name of a cluster with the label production: stop its agents, open ports or destroy without asking for it`
        .template,
    )
    .option('--no-color', msg`print without colours`.template)
    .addOption(
      new Option(
        '--lang <language>',
        msg`language of the output, by default that of the locale`.template,
      ).choices(LANGUAGES),
    )
    .exitOverride()
    .configureOutput({
      writeOut: (text) => io.stdout.write(text),
      writeErr: (text) => io.stderr.write(text),
      // The caller prints errors, translated.
      outputError: () => undefined,
      getOutHelpWidth: () => io.stdout.columns,
      getErrHelpWidth: () => io.stderr.columns,
      getOutHasColors: () => false,
      getErrHasColors: () => false,
    })
    .configureHelp(helpIn(style))
    .showSuggestionAfterError()
    .addHelpText('after', () => `\n${wrap(style.say(EXIT_CODES), io.stdout.columns)}`);
  const act: Act = (options, work) => perform({ ...program.opts<CommonOptions>(), ...options }, work);
  for (const [title, ...commands] of GROUPS) {
    program.commandsGroup(title.template);
    for (const add of commands) add(program, act);
  }
  addReferenceCommands(program, act, io, style);
  return program;
}
