/** Defines `raftyard import`. */
import { type Command, Option } from 'commander';
import { msg } from '../../../shared/text/index.js';
import { type Act, FORCE, JSON_OPTION } from '../../cli/program/options.js';
import type { ImportCommandOptions } from './cli-commands.js';

const list = (value: string, before: readonly string[] | undefined): string[] => [...(before ?? []), value];

/** Adds `import` to the program. */
export function addImportCommand(program: Command, act: Act): void {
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
      act(options, async (app) => (await import('./cli-commands.js')).importHosts(app, options)),
    );
}
