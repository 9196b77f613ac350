/** The command tree. Descriptions are message templates, which help.ts translates. */

import { Argument, Command, Option } from 'commander';
import { msg } from '../../../shared/text/index.js';
import { addApplicationCommands } from '../../features/applications/cli.js';
import { addDailyCommands } from '../../features/daily/cli.js';
import { addRangeCommands } from '../../features/range/cli.js';
import { addContainersCommand } from '../../features/registrar/cli.js';
import { addSecretCommands } from '../../features/secrets/cli.js';
import { addSnapshotCommands } from '../../features/snapshots/cli.js';
import type { App, CommonOptions } from '../app.js';
import { helpIn } from '../help.js';
import type { Io } from '../io.js';
import { LANGUAGES } from '../language.js';
import { type Style, wrap } from '../print/style.js';
import { addClusterCommands } from './cluster.js';
import { addDocumentCommands, addImageCommands } from './document.js';
import { addLiveCommands } from './live.js';
import { type Act, JSON_OPTION } from './options.js';
import { addUpkeepCommands } from './upkeep.js';

/** Runs the selected command. */
export type Perform = (options: CommonOptions, work: (app: App) => Promise<number>) => Promise<void>;

const EXIT_CODES = msg`Exit codes: 0 good, 1 failed or partly failed, 2 changes or warnings (drift, --detailed-exitcode), 64 wrong usage, 65 invalid topology, 130 cancelled.`;

/** Adds the commands that concern this computer, and no cluster. */
function addComputerCommands(program: Command, act: Act, { stdout }: Io, style: Style): void {
  const reference = () => import('../commands/reference.js');
  program
    .command('doctor')
    .description(msg`show what this computer lacks, and what to do`.template)
    .option(...JSON_OPTION)
    .action((options: object) =>
      act(options, async (app) => (await import('../commands/doctor.js')).doctor(app)),
    );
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
}

/** Returns the command tree; parsing calls `perform`. Parse errors are thrown (exitOverride). */
export function buildProgram(io: Io, style: Style, perform: Perform, version: string): Command {
  const program = new Command('raftyard')
    .description(
      msg`Deploys HashiCorp Consul clusters to Docker hosts over SSH, from one topology file.`.template,
    )
    .version(version, '-V, --version', msg`show the version`.template)
    .helpOption('-h, --help', msg`show help`.template)
    .helpCommand('help [command]', msg`show help of a command`.template)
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
  addDocumentCommands(program, act);
  addImageCommands(program, act);
  addClusterCommands(program, act);
  addLiveCommands(program, act);
  addDailyCommands(program, act);
  addContainersCommand(program, act);
  addApplicationCommands(program, act);
  addSnapshotCommands(program, act);
  addUpkeepCommands(program, act);
  addSecretCommands(program, act);
  addRangeCommands(program, act);
  addComputerCommands(program, act, io, style);
  return program;
}
