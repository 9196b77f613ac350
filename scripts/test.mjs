#!/usr/bin/env node
/**
 * npm test: set-up, lint and types, unit tests, and one story each on real hosts and in the window. npm run test:all (`--all`): also all
 * tests on hosts, in the window and of packages. npm run test:more (`--more`): also the repetitions and combinations that CI omits. `--
 * --consul FILE…`: uses another Consul, given as a binary or a `docker save` archive. The first failed part ends the run. The last line is
 * `N passed, N failed`; exits with 1 on any failure.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { asVariable, filesOf } from './lib/consul-files.mjs';
import { main, root, Stop } from './lib/run.mjs';
import { TestReport } from './lib/test-report.mjs';
import { setUpTests } from './lib/test-setup.mjs';

const more = process.argv.includes('--more');
const all = more || process.argv.includes('--all');
const name = more ? 'npm run test:more' : all ? 'npm run test:all' : 'npm test';
/** Keeps the ranges between parts; they are removed at the end. */
const ranges = { RAFTYARD_KEEP_RANGE: '1' };
/**
 * Number of parallel files, each on its own range. Tuned for two cores: host tests wait a third of the time, window tests are CPU-bound.
 */
const lanes = (count) => ({ RAFTYARD_TEST_LANES: process.env.RAFTYARD_TEST_LANES ?? String(count) });
/** tests/integration/steps.ts says which tests these are. */
const extra = more ? { RAFTYARD_TEST_MORE: '1' } : {};

/** Programs of the tests and the Debian packages that bring them. */
const PROGRAMS = {
  ssh: 'openssh-client',
  shellcheck: 'shellcheck',
  fish: 'fish',
  tcsh: 'tcsh',
  'docker-compose': 'docker-compose',
  'ansible-playbook': 'ansible-core',
  'dbus-daemon': 'dbus',
  dunst: 'dunst',
  // Also installs the library that Electron uses for notifications.
  'notify-send': 'libnotify-bin',
  'gnome-keyring-daemon': 'gnome-keyring',
};

const rangeName = process.env.RAFTYARD_TEST_RANGE ?? 'test';

/** Reports missing prerequisites of practice hosts once, without a stack trace. */
async function rangeUp(consul) {
  const { rangeUp: raise } = await import('../dist/main/range/index.js');
  let last = '';
  const onProgress = ({ title, detail }) => {
    if (`${title}` !== last) console.log(detail === undefined ? `${title}` : `${title}: ${detail}`);
    last = `${title}`;
  };
  try {
    await raise({ name: rangeName, hosts: 3, consul, onProgress });
  } catch (error) {
    if (error.name !== 'RaftyardError') throw error;
    throw new Stop([error.message, error.hint].filter(Boolean).join('\n'));
  }
}

/** Removes the ranges of this run, unless asked to keep them. */
async function rangesDown() {
  if (process.env.RAFTYARD_KEEP_RANGE === '1' || !existsSync(join(root, 'dist'))) return true;
  const { rangeDown, rangeNames } = await import('../dist/main/range/index.js');
  for (const each of await rangeNames())
    if (each === rangeName || each.startsWith(`${rangeName}-`)) await rangeDown(each);
  return true;
}

await main(async () => {
  const consul = filesOf(process.argv, '--consul') ?? [];
  // Every range of the run gets it, by tests/integration/given.ts.
  if (consul.length > 0) process.env.RAFTYARD_TEST_CONSUL = asVariable(consul);
  const report = new TestReport();
  return await report.run(name, async () => {
    try {
      await report.part('Setup', async () => {
        await setUpTests(PROGRAMS, () => rangeUp(consul));
        return true;
      });
      await report.program('Lint and types', 'npm', 'run', '--silent', 'lint');
      await report.part('Unit tests', () => report.vitest('unit'));
      await report.part('Stories', () => report.vitest('story', { env: { ...ranges, ...lanes(2) } }));
      if (!all) return;
      await report.part('Integration tests', () =>
        report.vitest('integration', { env: { ...ranges, ...lanes(3), ...extra } }),
      );
      await report.part('End-to-end tests', () => report.vitest('e2e', { env: { ...ranges, ...lanes(2) } }));
      await report.part('Packages', () => report.vitest('packaging', { env: extra }));
    } finally {
      await report.part('Removing the practice hosts', rangesDown);
    }
  });
});
