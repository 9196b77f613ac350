/** Commands for the keys of clusters. */
import type { Command } from 'commander';
import { type Message, msg } from '../../../shared/text/index.js';
import type { ExecuteOptions } from '../../cli/execute.js';
import {
  type Act,
  BREAK_LOCK,
  FORCE,
  JSON_LINES,
  JSON_OPTION,
  kitOptions,
  VERBOSE,
  vaultOptions,
  YES,
} from '../../cli/program/options.js';
import type { VaultOptions } from '../../cli/vault.js';
import type { CaOptions, CertificatesOptions } from './cli-certificates.js';
import type { KitOptions, RestoreOptions, ScrapeOptions } from './cli-commands.js';

type Change = typeof import('./cli-rotate.js').rotate;

/** Adds the commands to the program. */
export function addSecretCommands(program: Command, act: Act): void {
  const change = (name: string, description: Message, load: () => Promise<Change>): void => {
    vaultOptions(program.command(name))
      .description(description.template)
      .argument('<file>', msg`topology document`.template)
      .option(...YES)
      .option(...BREAK_LOCK)
      .option(...VERBOSE)
      .option(...JSON_LINES)
      .action((file: string, options: ExecuteOptions & VaultOptions) =>
        act(options, async (app) => (await load())(app, file, options)),
      );
  };
  change(
    'rotate',
    msg`change the gossip key of a secured cluster, without a restart`,
    async () => (await import('./cli-rotate.js')).rotate,
  );
  change(
    'acl-reset',
    msg`create new tokens if the management token is lost`,
    async () => (await import('./cli-acl-reset.js')).resetAcl,
  );
  const secrets = program
    .command('secrets')
    .description(msg`manage the keys that Raftyard created for clusters`.template);
  kitOptions(vaultOptions(secrets.command('kit')))
    .description(msg`save a cluster’s keys in a recovery kit`.template)
    .argument('<file>', msg`topology document`.template)
    .requiredOption('--out <kit>', msg`file to write`.template)
    .option(...JSON_OPTION)
    .action((file: string, options: KitOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).exportKit(app, file, options)),
    );
  kitOptions(vaultOptions(secrets.command('restore')))
    .description(msg`restore the keys of a recovery kit to the vault`.template)
    .argument('<kit>', msg`recovery kit`.template)
    .option('--force', msg`replace the keys of this cluster in the vault`.template)
    .option(...JSON_OPTION)
    .action((kit: string, options: RestoreOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).restoreKit(app, kit, options)),
    );
  vaultOptions(secrets.command('prometheus'))
    .description(
      msg`create a token that reads metrics, and write it into a folder with the CA’s certificate`.template,
    )
    .argument('<file>', msg`topology document`.template)
    .requiredOption('--out <folder>', msg`folder to write`.template)
    .option('--renew', msg`revoke the present token, and overwrite its file`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action((file: string, options: ScrapeOptions) =>
      act(options, async (app) =>
        (await import('./cli-commands.js')).writeScrapeCredentials(app, file, options),
      ),
    );
  vaultOptions(secrets.command('ca'))
    .description(
      msg`issue the cluster’s certificates from your own CA, before TLS is applied for the first time`
        .template,
    )
    .argument('<file>', msg`topology document`.template)
    .requiredOption('--cert <pem>', msg`the CA’s certificate`.template)
    .requiredOption('--key <pem>', msg`its key, without a passphrase`.template)
    .option(...JSON_OPTION)
    .action((file: string, options: CaOptions) =>
      act(options, async (app) => (await import('./cli-certificates.js')).importOwnCa(app, file, options)),
    );
  vaultOptions(secrets.command('certificates'))
    .description(
      msg`write each host’s certificates into a folder, for exported scripts and playbooks`.template,
    )
    .argument('<file>', msg`topology document`.template)
    .requiredOption('--out <folder>', msg`folder to write`.template)
    .option('--force', msg`overwrite files of the same names`.template)
    .option(...JSON_OPTION)
    .action((file: string, options: CertificatesOptions) =>
      act(options, async (app) =>
        (await import('./cli-certificates.js')).writeCertificates(app, file, options),
      ),
    );
}
