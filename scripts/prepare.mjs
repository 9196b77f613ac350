#!/usr/bin/env node
/** Builds the command line when npm packs it or installs it from git. */
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { main, npm, root } from './lib/run.mjs';
import { checkNode, dependencies } from './lib/setup.mjs';

/**
 * For `npm install --global GIT-URL`, npm prepares its temporary clone with a second `npm install`, which inherits --global and replaces the
 * package's directory with a link to the clone. npm would then unpack into the clone and delete it. This restores the directory.
 * Source: https://github.com/npm/cli/issues/3692
 */
function restoreGlobalDirectory() {
  const { npm_config_global_prefix: prefix, _PACOTE_NO_PREPARE_: nested } = process.env;
  if (prefix === undefined || nested !== undefined || !basename(root).startsWith('git-clone')) return;
  const installed = join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules', 'raftyard');
  if (!existsSync(installed) || !lstatSync(installed).isSymbolicLink()) return;
  if (realpathSync(installed) !== realpathSync(root)) return;
  unlinkSync(installed);
  mkdirSync(installed);
}

await main(async () => {
  checkNode();
  await dependencies();
  await npm('The build', ['run', '--silent', '--global=false', '--location=project', 'build:main']);
  restoreGlobalDirectory();
});
