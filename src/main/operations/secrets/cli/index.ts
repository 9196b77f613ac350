/** Defines the commands under `raftyard secrets`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  DRY_RUN,
  FORCE,
  JSON_OPTION,
  kitOptions,
  lazily,
  vaultOptions,
} from '../../../cli/program/options.js';

export function addSecretCommands(program: Command, act: Act): void {
  const secrets = program
    .command('secrets')
    .description(msg`Manage the cluster secrets that Raftyard created`.template);
  kitOptions(vaultOptions(secrets.command('kit')))
    .description(msg`Export a cluster’s secrets to a recovery kit`.template)
    .addArgument(documentArgument())
    .requiredOption('--out <kit>', msg`Output file`.template)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).exportKit));
  kitOptions(vaultOptions(secrets.command('restore')))
    .description(msg`Import secrets from a recovery kit into the vault`.template)
    .argument('<kit>', msg`Recovery kit`.template)
    .option('--force', msg`Replace this cluster’s secrets in the vault`.template)
    .option(
      '--into <file>',
      msg`Document of the cluster; if you ran raftyard secrets share for it, import into the shared file instead of the vault`
        .template,
    )
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).restoreKit));
  vaultOptions(secrets.command('share'))
    .description(
      msg`Store a cluster’s secrets in an encrypted file next to its document, so that your team can share them`
        .template,
    )
    .addArgument(documentArgument())
    .option(
      '--new-passphrase-file <file>',
      msg`File containing the passphrase of the new secrets file; must be readable only by you`.template,
    )
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./sharing.js')).share));
  kitOptions(vaultOptions(secrets.command('merge')))
    .description(
      msg`Merge two versions of your team’s encrypted secrets file (see raftyard secrets share), for example after a git conflict`
        .template,
    )
    .addArgument(documentArgument())
    .argument('[other]', msg`Another version of the secrets file, or a recovery kit`.template)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./sharing.js')).merge));
  vaultOptions(secrets.command('reclaim'))
    .description(
      msg`Copy a cluster’s secrets from its hosts to this computer, if your own copy is outdated or lost`
        .template,
    )
    .addArgument(documentArgument())
    .option('--confirm <name>', msg`Confirm with the cluster’s name, instead of at a prompt`.template)
    .option(...DRY_RUN)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./reclaim.js')).reclaim));
  vaultOptions(secrets.command('prometheus'))
    .description(
      msg`Create an ACL token for Prometheus, and write it and the CA certificate to a directory`.template,
    )
    .addArgument(documentArgument())
    .requiredOption('--out <folder>', msg`Output directory`.template)
    .option('--renew', msg`Revoke the current token and overwrite its file`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).writeScrapeCredentials));
  vaultOptions(secrets.command('ca'))
    .description(
      msg`Use your own CA for the cluster’s certificates; a running cluster switches to your CA at the next apply`
        .template,
    )
    .addArgument(documentArgument())
    .requiredOption('--cert <pem>', msg`CA certificate`.template)
    .requiredOption('--key <pem>', msg`CA private key, without a passphrase`.template)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./certificates.js')).importOwnCa));
  vaultOptions(secrets.command('supply'))
    .description(
      msg`Import a TLS certificate that you issued for a node. You need this if Raftyard does not have your CA’s private key`
        .template,
    )
    .addArgument(documentArgument())
    .argument('<node>', msg`Name of a host, or of its node`.template)
    .requiredOption('--cert <pem>', msg`Certificate, followed by any intermediates`.template)
    .requiredOption('--key <pem>', msg`Private key, without a passphrase`.template)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./certificates.js')).supplyCertificate));
  vaultOptions(secrets.command('hosts'))
    .description(
      msg`Write each host’s secrets to a directory; you need them to deploy with the files that raftyard export writes`
        .template,
    )
    .addArgument(documentArgument())
    .requiredOption('--out <folder>', msg`Output directory`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./for-export.js')).hosts));
  vaultOptions(secrets.command('certificates'))
    .description(msg`Write only each host’s TLS certificates to a directory`.template)
    .addArgument(documentArgument())
    .requiredOption('--out <folder>', msg`Output directory`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./for-export.js')).certificates));
}
