#!/usr/bin/env node
/** The command line: runs the build. */
import { existsSync, readFileSync } from 'node:fs';

const entry = new URL('../dist/main/bundled/cli.js', import.meta.url);

if (process.argv.length === 3 && process.argv[2] === '--version') {
  // Loading the parser and its commands takes as long as Node's own start.
  console.log(JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')).version);
} else if (existsSync(entry)) {
  if (process.env.RAFTYARD_DEBUG === '1') process.setSourceMapsEnabled(true);
  const { main } = await import(entry.href);
  await main();
} else {
  process.stderr.write('error: Raftyard is not built yet — run: npm install && npm run build\n');
  process.exitCode = 1;
}
