#!/usr/bin/env node
/**
 * npm test: set-up, Biome, the quick unit tests, and one story each on real hosts and in the window. npm run test:all (`--all`): also types,
 * the other lint checks, all unit tests, and those on hosts, in the window and of packages.
 * npm run test:ci (`--ci`): the same within 45 minutes, with only the host and app tests of tests/landing.txt, and no case with the tag `further`.
 *
 *   --part NAME[,NAME…]  runs and sets up only these: lint, unit, story, integration, e2e, packaging, or launch, which starts the package
 *   --area NAME          runs only the host and app tests in the folders of this name
 *   --shard I/N          runs one of N shares of each part's files; lint belongs to the first
 *   --consul FILE…       uses another Consul, given as a binary or a `docker save` archive
 *   --resume             runs only the files that failed, or did not end, in the last run with the same part, area and shard
 *
 * Tests run one part at a time: all practice hosts together get one share of the processor, so busy unit tests would make the stories
 * miss their deadlines. Lint has no deadlines, and runs beside the first parts at a low priority. RAFTYARD_TEST_RETRY=off disables retries,
 * and RAFTYARD_TEST_MINUTES sets the time limit.
 * A run continues after a failed part, and ends with the failed files. The last line is `N passed, N failed`; exits with 1 on any failure.
 *
 * On two cores, more lanes do not help: use `--part` and `--shard` on several machines. `npm run test:unit -- --sequence.seed N` runs the
 * unit files in the shuffled order of that seed; with VITEST_MAX_WORKERS=1, the order is exact.
 *
 * These variables also apply when you call Vitest directly:
 *
 *   RAFTYARD_TEST_CONSUL      the same as `--consul`
 *   RAFTYARD_TEST_WAL=1       tests with the WAL log store, given a binary of Consul 1.15 to 1.19
 *   RAFTYARD_TEST_RANGE       the practice range's name; RAFTYARD_KEEP_RANGE=1 keeps it for the next run
 *   RAFTYARD_TEST_SUITE       the hosts' Debian release; use a separate range
 *   RAFTYARD_TEST_LANES       how many files run at a time, each on its own range
 *   RAFTYARD_GENERATED_RUNS   inputs per property
 *   RAFTYARD_GENERATED_SEED   their seed, or `new`
 *   RAFTYARD_TEST_BUCKET      a real S3 server
 *   RAFTYARD_TEST_CADDY       another Caddy binary
 *   RAFTYARD_TEST_SUDO        another sudo binary for the release that loses its terminal, such as sudo-rs
 *   RAFTYARD_TEST_PROMETHEUS  another Prometheus binary
 *   RAFTYARD_ELECTRON         the Electron executable
 *   VITEST_MAX_WORKERS        how many files of unit tests run at a time; `--maxWorkers` does not override vitest.config.ts
 *
 * The test of the guide's Caddy setup needs micromamba. Without that tool, the upgrade from Consul 1.7.3 is skipped.
 * Adoption with the WAL needs `--consul` 1.15 to 1.19, and its upgrade a second, older file.
 *
 * Without a registry, the tests use a CoreDNS that has no failover (docs/design/practice-hosts.md). With a current `coredns` in `PATH`, they
 * also cover a failing upstream server, and excuse no failed lookup while a server restarts. The resolver's tests and benchmark compile the
 * programs in tests/lookups with gcc, musl-gcc and Go, which they install on Debian.
 */
import { constants } from 'node:os';
import { join } from 'node:path';
import { asVariable } from './lib/consul-files.mjs';
import { has, main, npm, root, Stop } from './lib/run.mjs';
import { needsOf, selectRun, vitestOptions, without } from './lib/test-parts.mjs';
import { temporaryDirectoryEnv, unsupportedUnitTests } from './lib/test-platform.mjs';
import { removeRanges } from './lib/test-ranges.mjs';
import { TestReport } from './lib/test-report.mjs';
import { downloadElectron, setUpTests, together } from './lib/test-setup.mjs';

const rangeName = process.env.RAFTYARD_TEST_RANGE ?? 'test';

/** Reports missing prerequisites of practice hosts once, without a stack trace. */
async function rangeUp(consul) {
  const { rangeUp: raise } = await import('../dist/main/range/index.js');
  let last = '';
  /** @param {import('../src/main/range/types.js').RangeProgress} progress */
  const onProgress = ({ title, detail }) => {
    if (`${title}` !== last) console.log(detail === undefined ? `${title}` : `${title}: ${detail}`);
    last = `${title}`;
  };
  try {
    await raise({ name: rangeName, hosts: 3, consul, pull: false, onProgress });
  } catch (error) {
    if (error.name !== 'RaftyardError') throw error;
    throw new Stop([error.message, error.hint].filter(Boolean).join('\n'));
  }
}

async function runPart(report, part, run) {
  if (part.project === undefined) {
    const script = run.quick ? 'lint:style' : 'lint';
    await npm(`npm run ${script}`, ['run', '--silent', script], {
      priority: constants.priority.PRIORITY_BELOW_NORMAL,
      timeout: report.timeLeft(),
      // The type checker is a Go program. With fewer garbage collections it needs a quarter less processor time.
      env: { GOGC: '400', ...process.env },
    });
    return report.markPassed(part.name);
  }
  const { env, ...options } = vitestOptions(part, run);
  return await report.vitest(part.project, {
    ...options,
    // On a terminal, a live summary would draw over the output of lint.
    live: part.suite !== 'quick' || run.parts.length === 1,
    env: { ...env, ...temporaryDirectoryEnv(process.platform) },
  });
}

async function runParts(report, run, needs) {
  // Only now, because the set-up installs programs.
  const unsupported = unsupportedUnitTests(process.platform, has).filter(({ file }) =>
    run.parts.some(({ files }) => files.includes(file)),
  );
  report.leaveOut(unsupported);
  const parts = without(
    run.parts,
    unsupported.map(({ file }) => file),
  );
  const inOrder = async (some) => {
    for (const part of some) await report.part(part.title, () => runPart(report, part, run));
  };
  const lint = parts.filter(({ project }) => project === undefined);
  const tests = parts.filter((part) => !lint.includes(part));
  const quick = tests.filter(({ suite }) => suite === 'quick');
  const quickTests = async () => {
    if (needs.hosts || needs.window)
      await report.part('Practice hosts and Electron', async () => {
        // A run that was killed leaves its hosts with the faults that its tests had caused.
        if (needs.hosts) await removeRanges(rangeName);
        await together(needs.hosts && rangeUp(run.consul), needs.window && downloadElectron());
      });
    await inOrder(quick);
  };
  await together(inOrder(lint), quickTests());
  await inOrder(tests.filter((part) => !quick.includes(part)));
}

await main(async () => {
  process.env.RAFTYARD_RANGE_STRICT = '1';
  const selected = selectRun(process.argv.slice(2));
  const results = join(root, 'test-results', `${selected.name.replace(/\W+/g, '-')}.jsonl`);
  const report = new TestReport(results, selected);
  const run = { ...selected, parts: without(selected.parts, report.passedFiles) };
  const needs = needsOf(run);
  // Every range of the run gets it, by tests/integration/support/given.ts.
  if (run.consul.length > 0) process.env.RAFTYARD_TEST_CONSUL = asVariable(run.consul);
  if (await report.part('Setup', () => setUpTests(needs))) await runParts(report, run, needs);
  if (needs.hosts) await report.part('Removing the practice hosts', () => removeRanges(rangeName));
  return report.summarize(run.name);
});
