/** The command tree. Descriptions are message templates, which help.ts translates. */

import { Argument, Command, Option } from 'commander';
import { type Operation, operationOf } from '../../../shared/availability.js';
import type { Message } from '../../../shared/text/index.js';
import { msg } from '../../../shared/text/index.js';
import { addApplicationCommands } from '../../capabilities/applications/cli/index.js';
import { addContainersCommand } from '../../capabilities/registrar/cli/index.js';
import { addDoctorCommand } from '../../features/doctor/cli/index.js';
import { addDriftCommand } from '../../features/drift/cli/index.js';
import { addExportCommand } from '../../features/export/cli/index.js';
import { addHistoryCommand } from '../../features/history/cli/index.js';
import { addImageCommands } from '../../features/images/cli/index.js';
import { addImportCommand } from '../../features/import/cli/index.js';
import { addInitCommand } from '../../features/init/cli/index.js';
import { addLabCommand } from '../../features/lab/cli/index.js';
import { addLogsCommand } from '../../features/logs/cli/index.js';
import { addLookupCommand } from '../../features/lookup/cli/index.js';
import { addMuteCommand } from '../../features/mute/cli/index.js';
import { addPullCommands } from '../../features/pull/cli/index.js';
import { addRangeCommands } from '../../features/range/cli/index.js';
import { addRehearseCommand } from '../../features/rehearsal/cli/index.js';
import { addStatusCommand } from '../../features/status/cli/index.js';
import { addValidateCommand } from '../../features/validate/cli/index.js';
import { addWatchCommand } from '../../features/watch/cli/index.js';
import { addAbandonCommand } from '../../operations/abandon/cli/index.js';
import { addAclResetCommand } from '../../operations/acl-reset/cli/index.js';
import { addAdoptCommand } from '../../operations/adopt/cli/index.js';
import { addApplyCommands, addMinQuorumCommand } from '../../operations/apply/cli/index.js';
import { addConsulCommand } from '../../operations/consul/cli/index.js';
import { addDestroyCommand } from '../../operations/destroy/cli/index.js';
import { addKvCommands } from '../../operations/kv/cli/index.js';
import { addMaintenanceCommand } from '../../operations/maintenance/cli/index.js';
import { addRecoverCommand } from '../../operations/recover/cli/index.js';
import { addRestartCommand } from '../../operations/restart/cli/index.js';
import { addRotateCommand } from '../../operations/rotate/cli/index.js';
import { addSecretCommands } from '../../operations/secrets/cli/index.js';
import { addSnapshotCommands } from '../../operations/snapshot/cli/index.js';
import { addTokenCommand } from '../../operations/token/cli/index.js';
import { addUpgradeCommand } from '../../operations/upgrade/cli/index.js';
import type { App, CommonOptions } from '../app.js';
import { findDocument } from '../find-document.js';
import { EXIT_CODES, helpIn } from '../help.js';
import type { Io } from '../io.js';
import { LANGUAGES } from '../language.js';
import type { Style } from '../print/style.js';
import { acceptCommonOptions } from './common-options.js';
import { supplyDocument } from './document.js';
import { type Act, JSON_OPTION } from './options.js';

/** Runs the selected command. */
export type Perform = (
  options: CommonOptions,
  work: (app: App) => Promise<number>,
  operation?: Operation,
) => Promise<void>;

const HELP_COMMAND = [
  'help [command]',
  msg`Show help for a command, or list all commands with --all`.template,
] as const;

/** The commands of all features, in the groups and the order of the help. */
const GROUPS: readonly (readonly [Message, ...((program: Command, act: Act) => void)[]])[] = [
  [
    msg`Deployment commands`,
    addInitCommand,
    addValidateCommand,
    addApplyCommands,
    addDestroyCommand,
    addRehearseCommand,
    addImportCommand,
    addAdoptCommand,
    addPullCommands,
  ],
  [msg`Application commands`, addContainersCommand, addLookupCommand, addApplicationCommands, addKvCommands],
  [
    msg`Monitoring commands`,
    addStatusCommand,
    addDoctorCommand,
    addLogsCommand,
    addWatchCommand,
    addMuteCommand,
    addDriftCommand,
    addHistoryCommand,
  ],
  [
    msg`Maintenance commands`,
    addConsulCommand,
    addTokenCommand,
    addRestartCommand,
    addMaintenanceCommand,
    addUpgradeCommand,
    addMinQuorumCommand,
  ],
  [msg`Backup and recovery commands`, addSnapshotCommands, addRecoverCommand, addAbandonCommand],
  [msg`Security commands`, addRotateCommand, addAclResetCommand, addSecretCommands],
  [msg`Image and export commands`, addImageCommands, addExportCommand],
  [msg`Practice commands`, addLabCommand, addRangeCommands],
  [msg`Other commands`],
];

/** Adds the commands that describe the command tree itself, to the last group. */
function addReferenceCommands(program: Command, act: Act, { stdout }: Io, style: Style): void {
  const reference = () => import('./reference.js');
  program
    .command('completion')
    .description(msg`Print a shell completion script`.template)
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
    .description(msg`Print the manual page`.template)
    .option(...JSON_OPTION)
    .action((options: object) =>
      act(options, async (app) => (await reference()).man(app, program, style.say(EXIT_CODES))),
    );
  // Declared again to move it into this group.
  program.helpCommand(...HELP_COMMAND);
}

const runnable = (command: Command): Command[] =>
  command.commands.length === 0 ? [command] : command.commands.flatMap(runnable);

/** Returns the command tree; parsing calls `perform`. Parse errors are thrown (exitOverride). */
export function buildProgram(io: Io, style: Style, perform: Perform, version: string): Command {
  const program = new Command('raftyard')
    .description(
      msg`Raftyard lets the containers on your hosts find each other by name. It deploys and operates HashiCorp Consul on Docker hosts over SSH, from one document.`
        .template,
    )
    .version(version, '-V, --version', msg`Show the version`.template)
    .helpOption('-h, --help', msg`Show help`.template)
    .helpCommand(...HELP_COMMAND)
    .option('--accept-new-host-keys', msg`Trust unknown host keys (changed keys are still rejected)`.template)
    .option(
      '--allow-secret-references',
      msg`Do not ask before sending env: and file: secrets to the document’s hosts or address, or the cluster’s secrets to new hosts`
        .template,
    )
    .option(
      '--allow-plain-http',
      msg`Connect to another machine’s http:// address without prompting`.template,
    )
    .option(
      '--allow-unverified-agents',
      msg`Do not ask before sending an ACL token to a proxy, another Linux user’s agent, or a program that cannot be verified as the agent`
        .template,
    )
    .option(
      '--accept-new-cluster',
      msg`Accept that the document’s HTTP address now leads to a different cluster (--yes is not enough)`
        .template,
    )
    .addOption(
      new Option(
        '--ssh-client <client>',
        msg`SSH client for hosts that do not set their own: built-in, or this computer’s ssh with its full configuration`
          .template,
      ).choices(['builtin', 'openssh']),
    )
    .option(
      '--production <name>',
      msg`If the document has label: production, give the cluster’s name to confirm stopping agents, opening ports or destroying data`
        .template,
    )
    .option('--no-color', msg`Disable colored output`.template)
    .addOption(
      new Option('--lang <language>', msg`Output language (default: from the locale)`.template).choices(
        LANGUAGES,
      ),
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
    .showSuggestionAfterError();
  let operation: Operation | undefined;
  program.hook('preAction', (_program, command) => {
    const group = command.parent === program ? '' : `${command.parent?.name()} `;
    operation = operationOf(`${group}${command.name()}`);
  });
  const act: Act = (options, work) =>
    perform({ ...program.opts<CommonOptions>(), ...options }, work, operation);
  for (const [title, ...commands] of GROUPS) {
    program.commandsGroup(title.template);
    for (const add of commands) add(program, act);
  }
  addReferenceCommands(program, act, io, style);
  for (const command of runnable(program)) {
    acceptCommonOptions(command, io.env);
    supplyDocument(command, () => findDocument(io, style));
  }
  return program;
}
