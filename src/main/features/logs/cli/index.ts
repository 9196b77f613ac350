/** Defines `raftyard logs`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, integerOption, JSON_LINES, lazily } from '../../../cli/program/options.js';

export function addLogsCommand(program: Command, act: Act): void {
  program
    .command('logs')
    .description(msg`Print the logs of agents or of a container`.template)
    .addArgument(documentArgument())
    .argument('[node]', msg`A host or its node, or HOST/CONTAINER (default: all nodes)`.template)
    .option('-f, --follow', msg`Follow the log output, including across restarts`.template)
    .option(
      '-n, --tail <lines>',
      msg`Number of recent lines to show per node`.template,
      integerOption('--tail', 0, 100_000),
      100,
    )
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./commands.js')).logs));
}
