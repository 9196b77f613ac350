/** `raftyard snapshot`: snapshots of Consul's state. */
import type { Command } from 'commander';
import { msg } from '../../../shared/text/index.js';
import {
  type Act,
  BREAK_LOCK,
  CONSUL,
  CONSUL_IMAGE,
  JSON_LINES,
  JSON_OPTION,
  kitOptions,
  vaultOptions,
  whole,
  YES,
} from '../../cli/program/options.js';
import type { DrillOptions } from '../rehearsal/cli-commands.js';
import type { DeleteOptions, DownloadOptions, SaveOptions, WhereOptions } from './cli-commands.js';
import type { RestoreSnapshotOptions } from './cli-restore.js';

/** Adds the commands to the program. */
export function addSnapshotCommands(program: Command, act: Act): void {
  const snapshot = program
    .command('snapshot')
    .description(
      msg`save, check and restore snapshots of Consul’s state: keys, services, ACLs, sessions`.template,
    );
  const archive = msg`path of a snapshot, or its name in the list`.template;
  const encrypt = ['--encrypt', msg`encrypt it for the cluster’s recovery kit`.template] as const;
  const bucket = [
    '--bucket <url>',
    msg`S3-compatible storage for encrypted copies: https://SERVER/BUCKET`.template,
  ] as const;
  const of = ['--of <file>', msg`topology document, for snapshots on its hosts`.template] as const;
  vaultOptions(snapshot.command('save'))
    .description(msg`save a verified snapshot on this computer`.template)
    .argument('<file>', msg`topology document`.template)
    .option('--out <file>', msg`archive to write (default: in Raftyard’s own folder)`.template)
    .option('--datacenter <name>', msg`datacenter to save (default: the first one)`.template)
    .option(...encrypt)
    .option(
      '--keep <n>',
      msg`then delete older snapshots of the datacenter, except the latest ones`.template,
      whole('--keep', 1, 9999),
    )
    .option(...bucket)
    .option('--stale', msg`without a leader: save the state of the server that is furthest`.template)
    .option(...JSON_OPTION)
    .action((file: string, options: SaveOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).saveSnapshot(app, file, options)),
    );
  vaultOptions(snapshot.command('list'))
    .description(msg`show the snapshots of a cluster, on this computer and on its hosts`.template)
    .argument('<file>', msg`topology document`.template)
    .option(...bucket)
    .option(...JSON_OPTION)
    .action((file: string, options: DownloadOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).listOfSnapshots(app, file, options)),
    );
  kitOptions(vaultOptions(snapshot.command('upload')))
    .description(msg`copy a snapshot to a bucket, encrypted for the cluster’s recovery kit`.template)
    .argument('<file>', msg`topology document`.template)
    .argument('<archive>', archive)
    .requiredOption(...bucket)
    .option(...JSON_OPTION)
    .action((file: string, wanted: string, options: { readonly bucket: string }) =>
      act(options, async (app) =>
        (await import('./cli-commands.js')).uploadSnapshot(app, file, wanted, options.bucket),
      ),
    );
  kitOptions(vaultOptions(snapshot.command('download')))
    .description(msg`copy a snapshot from a host or a bucket to this computer, and verify it`.template)
    .argument('<file>', msg`topology document`.template)
    .argument('<name>', msg`its name in the list`.template)
    .option('--out <file>', msg`archive to write (default: in Raftyard’s own folder)`.template)
    .option(...encrypt)
    .option(...bucket)
    .option(...JSON_OPTION)
    .action((file: string, wanted: string, options: DownloadOptions) =>
      act(options, async (app) =>
        (await import('./cli-commands.js')).downloadSnapshot(app, file, wanted, options),
      ),
    );
  kitOptions(vaultOptions(snapshot.command('inspect')))
    .description(msg`verify a snapshot and show what it contains`.template)
    .argument('<archive>', archive)
    .option(...of)
    .option(...JSON_OPTION)
    .action((wanted: string, options: WhereOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).inspectSnapshot(app, wanted, options)),
    );
  kitOptions(vaultOptions(snapshot.command('verify')))
    .description(msg`verify the checksums of snapshots; exit code 1 if one is damaged`.template)
    .argument('<archive...>', archive)
    .option(...of)
    .option(...JSON_OPTION)
    .action((wanted: string[], options: WhereOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).verifySnapshots(app, wanted, options)),
    );
  kitOptions(vaultOptions(snapshot.command('restore')))
    .description(msg`replace the state of a running cluster with that of a snapshot`.template)
    .argument('<file>', msg`topology document`.template)
    .argument('<archive>', archive)
    .option('--datacenter <name>', msg`datacenter to restore (default: that of the snapshot)`.template)
    .option(
      '--replace <name>',
      msg`name of the cluster, to confirm without a terminal; there is no --yes`.template,
    )
    .option(...BREAK_LOCK)
    .option(...JSON_LINES)
    .action((file: string, wanted: string, options: RestoreSnapshotOptions) =>
      act(options, async (app) =>
        (await import('./cli-restore.js')).restoreSnapshot(app, file, wanted, options),
      ),
    );
  kitOptions(vaultOptions(snapshot.command('drill')))
    .description(
      msg`restore a snapshot on practice hosts, and compare what came back; exit code 1 if anything is missing`
        .template,
    )
    .argument('<file>', msg`topology document`.template)
    .option('--snapshot <archive>', msg`snapshot to restore (default: the latest one)`.template)
    .option(...CONSUL)
    .option(...CONSUL_IMAGE)
    .option(...YES)
    .option(...JSON_LINES)
    .action((file: string, options: DrillOptions) =>
      act(options, async (app) =>
        (await import('../rehearsal/cli-commands.js')).drillSnapshot(app, file, options),
      ),
    );
  snapshot
    .command('delete')
    .description(msg`delete snapshots`.template)
    .argument('<archive...>', archive)
    .option(...of)
    .option(...YES)
    .option(...JSON_OPTION)
    .action((wanted: string[], options: DeleteOptions) =>
      act(options, async (app) => (await import('./cli-commands.js')).deleteSnapshots(app, wanted, options)),
    );
}
