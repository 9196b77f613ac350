/** Measures start-up of the command line and the window, alternating with a minimal program of the same kind. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { root } from '../../../scripts/lib/run.mjs';
import { electron, painted } from './electron.mjs';
import { output } from './hosts.mjs';
import { atMost, median, row, s, series, within } from './report.mjs';

/** Chromium writes its code cache over the first starts. */
const UNCACHED = 3;
/** Time for the code behind the first screen to load. */
const SETTLE_MS = 1000;
const raftyard = join(root, 'bin', 'raftyard.js');
const example = join(root, 'assets', 'examples', 'three-servers.raftyard');

/** What is started, with its arguments for Node. */
const STARTS = {
  node: { args: ['-e', '0'] },
  version: { args: [raftyard, '--version'] },
  libraries: {
    args: ['--input-type=module', '-e', "import 'zod'; import 'yaml';"],
  },
  validate: { args: [raftyard, 'validate', example] },
};

/** @returns {Promise<Record<keyof STARTS, number[]>>} milliseconds from the start of each to its end */
async function measureCommands(count) {
  // Loading extra certificates takes Node longer than its whole start-up, which would distort every ratio.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
  const times = Object.fromEntries(Object.keys(STARTS).map((name) => [name, []]));
  // The first round warms the file system's cache.
  for (let round = 0; round <= count; round++)
    for (const [name, { args }] of Object.entries(STARTS)) {
      const began = performance.now();
      await output(process.execPath, args, { env });
      if (round > 0) times[name].push(performance.now() - began);
    }
  return times;
}

const WINDOWS = {
  bare: {
    args: [join(root, 'tests', 'bench', 'lib', 'bare-window.mjs')],
    shows: 'main button',
  },
  welcome: { args: [root], shows: 'main button' },
  document: {
    args: [root, example],
    shows: '.react-flow__node',
  },
};

/** @returns for each window, the milliseconds of its first start and of the measured starts, and their memory */
async function measureWindows(withApp, folder, count) {
  const results = Object.fromEntries(Object.keys(WINDOWS).map((name) => [name, { times: [], mb: [] }]));
  for (let round = 0; round < UNCACHED + count; round++)
    for (const [name, { args, shows }] of Object.entries(WINDOWS))
      await withApp(args, join(folder, `start-${name}`), async ({ began, inPage, usage }) => {
        const time = (await inPage(painted, shows)) - began;
        await sleep(SETTLE_MS);
        results[name].first ??= time;
        if (round < UNCACHED) return;
        results[name].times.push(time);
        results[name].mb.push((await usage()).mb);
      });
  return results;
}

/** The part `start` of the bench. */
export async function startPart(folder, rounds) {
  const count = 3 * rounds;
  const commands = await measureCommands(count);
  const { version, withApp } = await electron();
  const windows = await measureWindows(withApp, folder, count);
  const { bare, welcome, document } = windows;
  const verdicts = [
    atMost('`--version` ÷ an empty program', median(commands.version), median(commands.node), 1.5),
    atMost('`validate` ÷ its libraries alone', median(commands.validate), median(commands.libraries), 1.5),
    atMost('first screen ÷ an empty window', median(welcome.times), median(bare.times), 1.5),
    atMost('start with a document ÷ an empty window', median(document.times), median(bare.times), 1.8),
    within('memory over an empty window', median(welcome.mb) - median(bare.mb), 80, 'MB'),
  ];
  for (const [name, { first }] of Object.entries(windows)) console.log(`${name}: first start ${s(first)} s`);
  const ms = (name) => median(commands[name]).toFixed(0);
  const shown = [bare, welcome, document];
  return row('startup', 'Startup', verdicts, {
    result: `\`--version\` ${ms('version')} ms (empty Node: ${ms('node')}); \`validate\` ${ms('validate')} ms (its libraries: ${ms('libraries')}); an empty window / the app / with a document: ${series(shown, ({ times }) => s(median(times)))} s, ${series(shown, ({ mb }) => median(mb).toFixed(0))} MB`,
    method: `Each starts ${count} times with warm caches, the app from a clone on Electron ${version}. \`NODE_EXTRA_CA_CERTS\` is unset, because it more than doubles Node’s startup time.`,
  });
}
