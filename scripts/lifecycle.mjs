#!/usr/bin/env node
/**
 * npm run lifecycle -- --seed S --minutes N [--consul FILE]: random sequences of operations on a secured cluster (tests/lifecycle).
 * `--no-build` uses the command line as it is built. docs/development/testing.md has the other options. Any failure gives exit code 1.
 */
import { join } from 'node:path';
import { main, root, Stop } from './lib/run.mjs';
import { setUp } from './lib/setup.mjs';

await main(async () => {
  process.env.RAFTYARD_RANGE_STRICT = '1';
  const args = process.argv.slice(2);
  if (!args.includes('--no-build')) await setUp();
  // Imported late: the set-up installs Vite, which loads TypeScript on every supported Node.
  const { runnerImport } = await import('vite');
  const { module } = await runnerImport(join(root, 'tests/lifecycle/main.ts'));
  return await module.lifecycle(
    args.filter((arg) => arg !== '--no-build'),
    (message) => new Stop(message),
  );
});
