/** Defines `raftyard abandon`. */
import type { Command } from 'commander';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import {
  type Act,
  BREAK_LOCK,
  DRY_RUN,
  JSON_LINES,
  lazily,
  vaultOptions,
  YES,
} from '../../../cli/program/options.js';

export function addAbandonCommand(program: Command, act: Act): void {
  vaultOptions(program.command('abandon'))
    .description(msg`Give up the newest unfinished change, after showing what remains of it`.template)
    .addArgument(documentArgument())
    .option(...DRY_RUN)
    .option(...YES)
    .option(...BREAK_LOCK)
    .option(...JSON_LINES)
    .action(lazily(act, async () => (await import('./abandon.js')).abandon));
}
