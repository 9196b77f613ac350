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
      msg`Import into this document’s shared secrets file instead, if it has one`.template,
    )
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).restoreKit));
  vaultOptions(secrets.command('share'))
    .description(msg`Keep a cluster’s secrets in an encrypted file beside its document, for a team`.template)
    .addArgument(documentArgument())
    .option(
      '--new-passphrase-file <file>',
      msg`File containing the passphrase of the new secrets file; must be readable only by you`.template,
    )
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./sharing.js')).share));
  kitOptions(vaultOptions(secrets.command('merge')))
    .description(
      msg`Merge two versions of the encrypted file that secrets share created, such as after a git conflict`
        .template,
    )
    .addArgument(documentArgument())
    .argument('[other]', msg`Another version of the secrets file, or a recovery kit`.template)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./sharing.js')).merge));
  vaultOptions(secrets.command('reclaim'))
    .description(
      msg`Copy a cluster’s keys and tokens from its hosts, if those on this computer are outdated or lost`
        .template,
    )
    .addArgument(documentArgument())
    .option('--confirm <name>', msg`Confirm in advance with the cluster’s name`.template)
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
      msg`Use your own CA for the cluster’s certificates; if the cluster already has a CA, the next apply replaces it`
        .template,
    )
    .addArgument(documentArgument())
    .requiredOption('--cert <pem>', msg`CA certificate`.template)
    .requiredOption('--key <pem>', msg`CA private key, without a passphrase`.template)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./certificates.js')).importOwnCa));
  vaultOptions(secrets.command('supply'))
    .description(
      msg`Give Raftyard a certificate that you issued for a node, if Raftyard cannot issue one because it lacks the CA’s key`
        .template,
    )
    .addArgument(documentArgument())
    .argument('<node>', msg`Node name`.template)
    .requiredOption('--cert <pem>', msg`Certificate, followed by any intermediates`.template)
    .requiredOption('--key <pem>', msg`Private key, without a passphrase`.template)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./certificates.js')).supplyCertificate));
  vaultOptions(secrets.command('certificates'))
    .description(
      msg`Write each host’s TLS certificates to a directory, for the scripts and playbooks from raftyard export`
        .template,
    )
    .addArgument(documentArgument())
    .requiredOption('--out <folder>', msg`Output directory`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./certificates.js')).writeCertificates));
}
