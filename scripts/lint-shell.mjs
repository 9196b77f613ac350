#!/usr/bin/env node
/** npm run lint:shell: runs ShellCheck on the `.sh` files in src. One without a `#!` line only defines functions, and must be POSIX. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { has, main, must, root, Stop } from './lib/run.mjs';

await main(async () => {
  if (!has('shellcheck')) {
    if (process.platform === 'linux')
      throw new Stop('ShellCheck is missing. Install the package shellcheck.');
    console.log('ShellCheck is missing, so the shell files were not checked.');
    return 0;
  }
  const files = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.sh'))
    .map((name) => join(root, 'src', name));
  const programs = files.filter((file) => readFileSync(file, 'utf8').startsWith('#!'));
  const functions = files.filter((file) => !programs.includes(file));
  await must('ShellCheck', 'shellcheck', ['--shell=sh', ...functions]);
  await must('ShellCheck', 'shellcheck', programs);
  console.log(`${files.length} shell files`);
  return 0;
});
