/** Defines `raftyard pull` and `raftyard new-id`. */
import { type Command, Option } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, DRY_RUN, FORCE, JSON_OPTION, lazily, YES } from '../../../cli/program/options.js';

const list = (value: string, before: readonly string[] | undefined): string[] => [...(before ?? []), value];

/** Adds `pull` and `new-id` to the program. */
export function addPullCommands(program: Command, act: Act): void {
  program
    .command('pull')
    .description(
      msg`Fetch the last applied document from the hosts, and merge it into your copy. With --host, recover a lost document`
        .template,
    )
    .argument('[file]', msg`Topology document`.template)
    .addOption(new Option('--ours', msg`Keep your value in every conflict`.template).conflicts('theirs'))
    .option('--theirs', msg`Take the applied document’s value in every conflict`.template)
    .option(
      '--resolve <key=side>',
      msg`Decide one conflict: KEY=ours or KEY=theirs; can be repeated`.template,
      list,
    )
    .option(
      '--host <user@address[:port]>',
      msg`Recover the document from this host, which must run one of the cluster’s servers`.template,
    )
    .option('--identity <key>', msg`Private key file for --host`.template)
    .option('--out <file>', msg`File to write the recovered document to`.template)
    .option('--cluster <name>', msg`Name or ID of the cluster to recover, if the host has several`.template)
    .option(
      '--workdir <path>',
      msg`The cluster’s directory on that host (default: detected from its containers)`.template,
    )
    .option(...FORCE)
    .option(...DRY_RUN)
    .option(...YES)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).pull));
  program
    .command('new-id')
    .description(
      msg`Give a copied document a new ID, so that Raftyard treats it as a separate cluster`.template,
    )
    .addArgument(documentArgument())
    .option(...YES)
    .option(...JSON_OPTION)
    .action((file: string, options: { readonly yes?: boolean }) =>
      act(options, async (app) => (await import('./new-id.js')).newId(app, file, options.yes === true)),
    );
}
