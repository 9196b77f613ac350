/** Defines `raftyard containers`. */
import type { Command } from 'commander';
import { msg } from '../../../shared/text/index.js';
import { type Act, JSON_OPTION, vaultOptions, YES } from '../../cli/program/options.js';
import type { ContainersOptions } from './cli-containers.js';

/** Adds the command to the program. */
export function addContainersCommand(program: Command, act: Act): void {
  vaultOptions(program.command('containers'))
    .description(msg`list the containers of every host with their services, or the reason for none`.template)
    .argument('<file>', msg`topology document`.template)
    .option('--node <node>', msg`only the host of this node`.template)
    .option('--deregister <id>', msg`remove this stale instance at the agent of --node`.template)
    .option(...YES)
    .option(...JSON_OPTION)
    .action((file: string, options: ContainersOptions) =>
      act(options, async (app) => (await import('./cli-containers.js')).containers(app, file, options)),
    );
}
