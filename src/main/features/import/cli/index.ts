/** Defines `raftyard import`. */
import { type Command, Option } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { type Act, FORCE, JSON_OPTION } from '../../../cli/program/options.js';
import type { ImportCommandOptions } from './commands.js';

const list = (value: string, before: readonly string[] | undefined): string[] => [...(before ?? []), value];

/** Adds `import` to the program. */
export function addImportCommand(program: Command, act: Act): void {
  program
    .command('import')
    .description(
      msg`Generate a topology document from running Consul agents, without changing the hosts`.template,
    )
    .addOption(
      new Option('--host <[name=]user@address[:port]>', msg`Host to import; repeat for each host`.template)
        .argParser(list)
        .makeOptionMandatory(),
    )
    .option('--identity <key>', msg`Private key file for all hosts`.template)
    .option(
      '--token <reference>',
      msg`ACL token, if ACLs are enabled: env:NAME, file:PATH or prompt; the document stores only the reference`
        .template,
    )
    .option('--out <file>', msg`Output file (default: standard output)`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action((options: ImportCommandOptions) =>
      act(options, async (app) => (await import('./commands.js')).importHosts(app, options)),
    );
}
