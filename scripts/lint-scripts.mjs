#!/usr/bin/env node
/**
 * Checks the types of the scripts. Their looser settings also apply to the sources that they import, and would cause false errors there.
 * Those are dropped, because `npm run tsc` checks the sources strictly.
 */
import { spawnSync } from 'node:child_process';
import { main, root, Stop } from './lib/run.mjs';

const TSC = ['node_modules/typescript-7/bin/tsc', '--checkers', '1', '--pretty', 'false'];

await main(() => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [...TSC, '-p', 'tsconfig.scripts.json'], {
    cwd: root,
    encoding: 'utf8',
  });
  // The further lines of an error are indented.
  const errors = stdout.split(/\n(?! )/).filter((error) => error.trim() !== '');
  if (status !== 0 && errors.length === 0) throw new Stop(`The type checker failed. ${stderr}`);
  const own = errors.filter((error) => !error.startsWith('src/'));
  if (own.length > 0) throw new Stop(own.join('\n'));
});
