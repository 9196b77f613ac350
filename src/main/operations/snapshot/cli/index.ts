/** `raftyard snapshot`: snapshots of Consul's state. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  BREAK_LOCK,
  CONSUL,
  CONSUL_IMAGE,
  DRY_RUN,
  integerOption,
  JSON_LINES,
  JSON_OPTION,
  kitOptions,
  lazily,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';

export function addSnapshotCommands(program: Command, act: Act): void {
  const snapshot = program
    .command('snapshot')
    .description(
      msg`Save, verify and restore snapshots of Consul’s state: keys, services, ACLs and sessions`.template,
    );
  const archive = msg`Snapshot file, or a name that raftyard snapshot list shows`.template;
  const encrypt = [
    '--encrypt',
    msg`Encrypt the snapshot; the cluster’s recovery kit decrypts it. If Raftyard stores no secrets for the cluster, you choose a passphrase`
      .template,
  ] as const;
  const bucket = [
    '--bucket <url>',
    msg`S3-compatible storage for encrypted copies: https://SERVER/BUCKET`.template,
  ] as const;
  const of = [
    '--of <file>',
    msg`Document of the cluster, if you give a snapshot’s name instead of a file`.template,
  ] as const;
  kitOptions(vaultOptions(snapshot.command('save')))
    .description(msg`Take a snapshot of the cluster, save it on this computer and verify it`.template)
    .addArgument(documentArgument())
    .option('--out <file>', msg`Output archive (default: in the Raftyard data directory)`.template)
    .option('--datacenter <name>', msg`Datacenter to save (default: the first)`.template)
    .option(...encrypt)
    .option(
      '--keep <n>',
      msg`Keep only this many of the datacenter’s latest snapshots, and delete older ones`.template,
      integerOption('--keep', 1, 9999),
    )
    .option(...bucket)
    .option(
      '--stale',
      msg`If the cluster has no leader, take the snapshot from the server that has the newest data`.template,
    )
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).saveSnapshot));
  vaultOptions(snapshot.command('list'))
    .description(msg`List a cluster’s snapshots on this computer and on its hosts`.template)
    .addArgument(documentArgument())
    .option(...bucket)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).listOfSnapshots));
  kitOptions(vaultOptions(snapshot.command('upload')))
    .description(msg`Upload an encrypted copy of a snapshot to an S3-compatible bucket`.template)
    .addArgument(documentArgument())
    .argument('<archive>', archive)
    .requiredOption(...bucket)
    .option(...JSON_OPTION)
    .action((file: string, wanted: string, options: { readonly bucket: string }) =>
      act(options, async (app) =>
        (await import('./commands.js')).uploadSnapshot(app, file, wanted, options.bucket),
      ),
    );
  kitOptions(vaultOptions(snapshot.command('download')))
    .description(msg`Download a snapshot from a host or bucket and verify it`.template)
    .addArgument(documentArgument())
    .argument('<name>', msg`Name that raftyard snapshot list shows`.template)
    .option('--out <file>', msg`Output archive (default: in the Raftyard data directory)`.template)
    .option(...encrypt)
    .option(...bucket)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).downloadSnapshot));
  kitOptions(vaultOptions(snapshot.command('inspect')))
    .description(msg`Verify a snapshot and show its contents`.template)
    .argument('<archive>', archive)
    .option(...of)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).inspectSnapshot));
  kitOptions(vaultOptions(snapshot.command('verify')))
    .description(msg`Verify snapshot checksums; exit code 1 if any snapshot is damaged`.template)
    .argument('<archive...>', archive)
    .option(...of)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).verifySnapshots));
  kitOptions(vaultOptions(snapshot.command('restore')))
    .description(msg`Replace the state of a running cluster with a snapshot`.template)
    .addArgument(documentArgument('<file>'))
    .argument('<archive>', archive)
    .option('--datacenter <name>', msg`Datacenter to restore (default: the snapshot’s datacenter)`.template)
    .option(
      '--replace <name>',
      msg`In a script, give the cluster’s name to confirm that its data will be replaced (--yes is not enough)`
        .template,
    )
    .option(
      '--keep-deleted-tokens',
      msg`Also bring back the ACL tokens that were deleted after the snapshot`.template,
    )
    .option(...DRY_RUN)
    .option(...BREAK_LOCK)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./restore.js')).restoreSnapshot));
  kitOptions(vaultOptions(snapshot.command('drill')))
    .description(
      msg`Test a snapshot by restoring it in a temporary cluster in local containers; exit code 1 if any data is missing`
        .template,
    )
    .addArgument(documentArgument())
    .option('--snapshot <archive>', msg`Snapshot to restore (default: the latest)`.template)
    .option(...CONSUL)
    .option(...CONSUL_IMAGE)
    .option(...YES)
    .option(...JSON_LINES)
    .action(
      lazily(act, async () => (await import('../../../features/rehearsal/cli/commands.js')).drillSnapshot),
    );
  snapshot
    .command('delete')
    .description(msg`Delete snapshots`.template)
    .argument('<archive...>', archive)
    .option(...of)
    .option(...DRY_RUN)
    .option(...YES)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).deleteSnapshots));
}
