#!/usr/bin/env node
/** The command line: runs the build. It is CommonJS, because Node needs half as long again to start an ES module. */
const { existsSync } = require('node:fs');

/** Returns the answer to `--version` or `--help` alone: loading the parser and its commands takes as long as Node's own start. */
function prepared([only, ...more]) {
  if (more.length > 0) return undefined;
  if (only === '--version') return require('../package.json').version;
  if ((only === '--help' || only === '-h') && existsSync(`${__dirname}/../dist/main/help/index.cjs`))
    return require('../dist/main/help/index.cjs').preparedHelp(process.env, process.stdout.columns || 80);
  return undefined;
}

const answer = prepared(process.argv.slice(2));
if (answer !== undefined) {
  console.log(answer);
} else if (existsSync(`${__dirname}/../dist/main/bundled/cli.js`)) {
  if (process.env.RAFTYARD_DEBUG === '1') process.setSourceMapsEnabled(true);
  import('../dist/main/bundled/cli.js').then(({ main }) => main());
} else {
  process.stderr.write('error: Raftyard is not built yet — run: npm install && npm run build\n');
  process.exitCode = 1;
}
