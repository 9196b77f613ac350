/** The `app` commands. */
import type { Command } from 'commander';
import { type Message, msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  BREAK_LOCK,
  DRY_RUN,
  JSON_LINES,
  JSON_OPTION,
  lazily,
  VERBOSE,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';

const commands = () => import('./commands.js');

export function addApplicationCommands(program: Command, act: Act): void {
  const group = program.command('app').description(msg`Manage application access to the cluster`.template);
  const command = (name: string, description: Message): Command =>
    vaultOptions(group.command(name))
      .description(description.template)
      .addArgument(documentArgument())
      .argument('<name>', msg`Application name`.template);
  command(
    'env',
    msg`Print the env file (Consul’s address and an ACL token) that Raftyard writes for an application listed in the document`,
  )
    .option(
      '--host <host>',
      msg`Host whose env file to print (default: the application’s first host)`.template,
    )
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await commands()).printEnv));
  command(
    'check',
    msg`Test from a container that an application listed in the document has its ACL permissions`,
  )
    .option('--host <host>', msg`Host to test on (default: all of the application’s hosts)`.template)
    .option('--network <name>', msg`Docker network to test from (default: the default bridge)`.template)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await commands()).checkAccess));
  command(
    'rotate',
    msg`Issue a new ACL token for an application listed in the document; the old token stays valid until you run this command with --finish`,
  )
    .option('--finish', msg`Revoke the previous token`.template)
    .option(...DRY_RUN)
    .option(...YES)
    .option(...BREAK_LOCK)
    .option(...VERBOSE)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await commands()).rotateToken));
}
