/** Defines `raftyard kv`. */
import { type Command, Option } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  DRY_RUN,
  JSON_LINES,
  JSON_OPTION,
  kitOptions,
  lazily,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';
import type { KvOptions } from './common.js';

const PATH = msg`Key, or folder ending with /`.template;
const PATHS = msg`Keys, or folders ending with /`.template;
const SNAPSHOT = [
  '--snapshot <archive>',
  msg`Snapshot file, or a name that raftyard snapshot list shows`.template,
] as const;
const BUCKET = [
  '--bucket <url>',
  msg`S3-compatible storage for encrypted copies: https://SERVER/BUCKET`.template,
] as const;
const PRUNE = [
  '--prune',
  msg`Also delete the keys under the path that the snapshot or source cluster does not have`.template,
] as const;
const PARTIAL = ['--allow-partial', msg`Continue even if ACLs may hide some of the keys`.template] as const;
const ONLY = ['--only <key...>', msg`Change only these keys of the folder`.template] as const;

const otherVault = (command: Command): Command =>
  command
    .option('--from-vault <file>', msg`Vault of the other cluster (default: the same vault)`.template)
    .option(
      '--from-passphrase-file <file>',
      msg`File containing the passphrase of the other cluster’s vault or secrets file`.template,
    );

const otherCluster = (command: Command): Command =>
  otherVault(
    command
      .option('--from <file>', msg`Document of the cluster to read from (default: this cluster)`.template)
      .option('--from-datacenter <name>', msg`Datacenter to read from`.template)
      .option('--from-path <path>', msg`Path to read from (default: the same path)`.template),
  );

export function addKvCommands(program: Command, act: Act): void {
  const kv = program
    .command('kv')
    .description(msg`Read, search, move, compare and restore keys of the KV store`.template);
  const command = (name: string, document = documentArgument()): Command =>
    vaultOptions(kv.command(name))
      .addArgument(document)
      .option('--datacenter <name>', msg`Datacenter of the keys (default: the first)`.template);
  const reading = (name: string): Command => command(name).option(...JSON_OPTION);
  const writing = (name: string, document = documentArgument()): Command =>
    command(name, document)
      .option(...JSON_LINES)
      .option(...YES)
      .option(...DRY_RUN)
      .option(
        '--anyway',
        msg`With --yes, also confirm risky changes, such as to a key that an application has locked`.template,
      )
      .option('-v, --verbose', msg`Show how the value of each key changes`.template);
  const reads = () => import('./read.js');
  const gets = () => import('./get.js');
  const writes = () => import('./write.js');
  const folder = ['[folder]', msg`Folder (default: all keys)`.template] as const;

  reading('list')
    .description(msg`List a folder of the KV store, with the number of keys in each subfolder`.template)
    .argument(...folder)
    .action(lazily(act, async () => (await reads()).list));
  reading('get')
    .description(msg`Print the value of one KV key, or all keys with a prefix, like consul kv get`.template)
    .argument('<key>', msg`Key, or a prefix with --recurse or --keys; / for all keys`.template)
    .option('--recurse', msg`Print all keys that begin with the prefix`.template)
    .option(
      '--keys',
      msg`Print only the keys’ names; add --recurse to include the keys in subfolders`.template,
    )
    .option('--detailed', msg`Also print the flags, indexes and session`.template)
    .option('--base64', msg`Encode the values as base64`.template)
    .option(...PARTIAL)
    .action(lazily(act, async () => (await gets()).get));
  reading('export')
    .description(msg`Print keys in the format of consul kv export`.template)
    .argument('[prefix]', msg`Export only the keys that begin with this prefix (default: all keys)`.template)
    .option(...PARTIAL)
    .action((file: string, prefix: string | undefined, options: KvOptions) =>
      act(options, async (app) => (await gets()).exportKeys(app, file, prefix ?? '/', options)),
    );
  reading('search')
    .description(msg`Search the names and values of KV keys`.template)
    .argument('<text>', msg`Text to find, ignoring case`.template)
    .argument(...folder)
    .action(lazily(act, async () => (await reads()).search));
  writing('put')
    .description(
      msg`Validate a KV key’s new value, show how it differs from the old value, and write it`.template,
    )
    .argument('<key>', msg`Key to write`.template)
    .argument('<input>', msg`File containing the value, or - for standard input`.template)
    .action(lazily(act, async () => (await writes()).put));
  for (const [kind, description] of [
    ['copy', msg`Copy KV keys and folders`],
    ['move', msg`Move or rename KV keys and folders`],
  ] as const)
    writing(kind)
      .option(...PARTIAL)
      .description(description.template)
      .argument('<path...>', PATHS)
      .addOption(new Option('--to <path>', msg`New name of one key or folder`.template).conflicts('into'))
      .option('--into <folder>', msg`Destination folder; the keys and folders keep their names`.template)
      .action((file: string, paths: string[], options: KvOptions) =>
        act(options, async (app) => (await writes()).copy(app, file, kind, paths, options)),
      );
  writing('delete')
    .option(...PARTIAL)
    .description(msg`Delete KV keys and folders`.template)
    .argument('<path...>', PATHS)
    .action(lazily(act, async () => (await writes()).remove));
  writing('import')
    .description(msg`Review and import the keys in a file from consul kv export`.template)
    .argument('<input>', msg`File of exported keys`.template)
    .action(lazily(act, async () => (await writes()).importKeys));
  kitOptions(reading('history'))
    .description(msg`Show a KV key’s earlier values, as found in the cluster’s snapshots`.template)
    .argument('<key>', msg`Key to look for`.template)
    .option(...BUCKET)
    .action(lazily(act, async () => (await reads()).history));
  otherCluster(kitOptions(reading('diff')))
    .description(
      msg`Compare a KV key or folder with its version in a snapshot or in another cluster`.template,
    )
    .argument('<path>', PATH)
    .addOption(new Option(...SNAPSHOT).conflicts(['from', 'fromDatacenter', 'fromPath']))
    .option(...BUCKET)
    .option('--detailed-exitcode', msg`Exit with code 2 if there are differences`.template)
    .action(lazily(act, async () => (await reads()).diff));
  const restore = kitOptions(writing('restore', documentArgument('<file>')))
    .description(
      msg`Restore one KV key or folder from a snapshot, and leave all other data as it is`.template,
    )
    .requiredOption(...SNAPSHOT)
    .option(...BUCKET);
  const sync = otherCluster(writing('sync')).description(
    msg`Copy a KV key or folder from another cluster into this one; only the keys that differ are written`
      .template,
  );
  for (const command of [restore, sync])
    command
      .argument('<path>', PATH)
      .option(...PRUNE)
      .option(...ONLY)
      .option(...PARTIAL)
      .action(lazily(act, async () => (await writes()).sync));
  otherVault(kitOptions(writing('resume')))
    .description(msg`Review and finish an interrupted change to the KV store`.template)
    .argument('[id]', msg`ID of the change to finish, if several were interrupted`.template)
    .option(...PARTIAL)
    .addOption(
      new Option(
        '--discard',
        msg`Forget the interrupted change and leave the keys as they are`.template,
      ).conflicts('dryRun'),
    )
    .action(lazily(act, async () => (await writes()).resume));
}
