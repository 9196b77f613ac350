/** Defines `raftyard lab`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { type Act, CONSUL, CONSUL_IMAGE, JSON_LINES, lazily, YES } from '../../../cli/program/options.js';

/** Adds `lab` to the program. */
export function addLabCommand(program: Command, act: Act): void {
  program
    .command('lab')
    .description(msg`Learn Consul by breaking a temporary cluster in local containers`.template)
    .argument('[experiments...]', msg`Experiments to run; omit to list them`.template)
    .option(
      '--by-hand',
      msg`Print the experiment’s commands and SSH logins, so that you can run the commands yourself`.template,
    )
    .option(...CONSUL)
    .option(...CONSUL_IMAGE)
    .option(...YES)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./commands.js')).lab));
}
