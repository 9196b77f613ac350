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
      msg`Generate a topology document from running Consul agents, without changing the hosts`.template,
    )
    .addOption(hostOption(msg`Host to import; repeat for each host`))
    .addOption(
      new Option(
        '--address [url]',
        msg`Connect to this HTTP API instead of hosts, without SSH (default: CONSUL_HTTP_ADDR)`.template,
      ).conflicts(['host', 'identity']),
    )
    .option(...IDENTITY)
    .option(
      '--token <reference>',
      msg`ACL token, if ACLs are enabled: env:NAME, file:PATH or prompt; the document stores only the reference`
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
