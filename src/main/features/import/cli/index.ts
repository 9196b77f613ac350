/** Defines `raftyard import`. */
import { type Command, Option } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { type Act, FORCE, hostOption, IDENTITY, JSON_OPTION } from '../../../cli/program/options.js';
import type { ImportCommandOptions } from './commands.js';

/** Adds `import` to the program. */
export function addImportCommand(program: Command, act: Act): void {
  program
    .command('import')
    .description(
      msg`Write a document for a Consul cluster that you already run, without changing its hosts`.template,
    )
    .addOption(hostOption(msg`Host to import; repeat for each host`))
    .addOption(
      new Option(
        '--address [url]',
        msg`Connect to Consul’s HTTP API at this URL instead of using SSH (default: CONSUL_HTTP_ADDR)`
          .template,
      ).conflicts(['host', 'identity']),
    )
    .option(...IDENTITY)
    .option(
      '--token <reference>',
      msg`Where to get the ACL token: env:NAME, file:PATH or prompt. The token itself is not written into the document`
        .template,
    )
    .option('--out <file>', msg`Output file (default: standard output)`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action((options: ImportCommandOptions & { readonly address?: string | true }) =>
      act(options, async (app) =>
        options.address !== undefined ||
        (options.host === undefined && options.identity === undefined && app.io.env['CONSUL_HTTP_ADDR'])
          ? (await import('../../connect/cli/commands.js')).importAddress(app, options)
          : (await import('./commands.js')).importHosts(app, options),
      ),
    );
}
