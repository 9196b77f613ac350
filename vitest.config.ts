import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, relative } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { hasDisplay } from './scripts/lib/display.mjs';
import { usesRange } from './scripts/lib/test-areas.mjs';
import { retriesAreOn } from './scripts/lib/test-parts.mjs';
import { isRendererTest } from './tests/support/renderer-tests.js';

/** Files on practice hosts that run at a time, each on a range of its own; they wait more than they compute. */
const LANES = Number(process.env['RAFTYARD_TEST_LANES'] ?? '1');

/** Each lane of window tests has its own virtual display; a real display allows only one lane. */
const WINDOW_LANES = hasDisplay() ? 1 : LANES;

/** Vitest starts with the largest files. These are small but take over a minute, and would leave one lane running alone at the end. */
const LONG =
  /\/(a11y|adoption|adoption-container|adoption-container-failures|application-access|busy-host|default-cluster|drill|exports-ansible|whole-cluster|firewall|front-door|install|keyring|lab|leaderless|leaving|lost-data|lost-laptop|lying-host|migration|names-and-roles|operator-commands|pinned-image|plan-reads|plan-safety|production-cluster|recover|recover-cases|recreate-interrupted|rented|replace-all|replace-all-client|secure-wan|server-files|snapshot-new-machines|split-servers|sudo-sessions|team|three-ways|tokens|try|twin|unfinished-work|upgrade)\.test\.ts$/;

/** These files start further hosts, and keep them under constant lookups. Side by side they would slow each other down. */
const APART: Readonly<Record<string, number>> = { 'lifecycle.test.ts': -1, 'resolver.test.ts': 2.5 };

const WITH_FIREWALLD = /^withFirewalld\(\);/m;

/** It comes before every set-up file with hooks, so that its check runs last. */
const NO_WARNINGS = 'tests/support/node-warnings.ts';

const LESS_COMPILING = {
  // The parts of a run import the same sources, and each would otherwise compile them again.
  fsModuleCache: true,
  // Tests run much code only briefly. By default, V8 spends a quarter of their time on optimizing it and collecting young garbage.
  execArgv: [
    '--no-turbo-inlining',
    '--no-flush-bytecode',
    '--min-semi-space-size=64',
    '--max-semi-space-size=64',
  ],
};

/** The time limit of `expect.poll` also ends a single slow attempt, such as one that waits for an element or a host. */
const PATIENT = { expect: { poll: { timeout: 30_000 } } };

/** Loading the product's modules takes seconds, so a worker keeps them between files. */
const SHARED_MODULES = {
  ...PATIENT,
  ...LESS_COMPILING,
  isolate: false,
  setupFiles: [NO_WARNINGS, 'tests/support/each-file.ts'],
};

const WITH_SHORTCUTS = {
  ...PATIENT,
  ...LESS_COMPILING,
  isolate: false,
  setupFiles: [NO_WARNINGS, 'tests/support/each-file.ts', 'tests/support/take-shortcuts.ts'],
};

/**
 * Hosts boot with firewalld, and starting it again is slow, so the files that need it come first. Integration tests without hosts are
 * short, and keep the other lanes busy while the last files on hosts finish. The renderer's tests discard the modules that a worker has
 * loaded, so they come last.
 */
function rankOf({ moduleId, project }: TestSpecification): number {
  if (isRendererTest(moduleId)) return 5;
  if (project.name === 'integration' && !usesRange([moduleId])) return 4;
  const own = APART[basename(moduleId)];
  if (own !== undefined) return own;
  return (WITH_FIREWALLD.test(readFileSync(moduleId, 'utf8')) ? 0 : 2) + (LONG.test(moduleId) ? 0 : 1);
}

/** The order depends only on the seed and the files' paths in the repository, so that anyone can repeat it. */
function shuffled(files: TestSpecification[], seed: number): TestSpecification[] {
  const lotOf = ({ moduleId, project }: TestSpecification): number =>
    createHash('sha256')
      .update(`${seed} ${relative(project.config.root, moduleId)}`)
      .digest()
      .readUIntBE(0, 6);
  return files.toSorted((a, b) => lotOf(a) - lotOf(b));
}

/** Without a seed in the configuration, Vitest draws one, which would shuffle every run. */
const NO_SEED = -1;

/** Vitest leaves the order of files to a custom sequencer, so this one must shuffle them for `--sequence.seed`. */
class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { seed } = this.ctx.config.sequence;
    if (seed !== undefined && seed !== NO_SEED) return shuffled(files, seed);
    const ranked = (await super.sort(files)).map((file) => ({ file, rank: rankOf(file) }));
    return ranked.toSorted((a, b) => a.rank - b.rank).map(({ file }) => file);
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongFirst, seed: NO_SEED },
    tags: [{ name: 'further', description: 'A further case of a path that CI guards. CI leaves it out.' }],
    projects: [
      {
        test: {
          name: 'unit',
          ...PATIENT,
          ...LESS_COMPILING,
          // Node's own localStorage warns when the renderer's code looks for the browser's.
          execArgv: [...LESS_COMPILING.execArgv, '--no-experimental-webstorage'],
          include: ['tests/unit/**/*.test.ts'],
          globalSetup: ['tests/support/temporary.ts'],
          setupFiles: [
            'tests/unit/fresh-modules.ts',
            NO_WARNINGS,
            'tests/unit/generated.ts',
            'tests/unit/languages.ts',
            'tests/unit/quick-vaults.ts',
          ],
          isolate: false,
          // By default Vitest leaves one core idle, and these tests spend a quarter of their time waiting for timers and programs.
          maxWorkers: availableParallelism() + 1,
          testTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'story',
          ...SHARED_MODULES,
          include: ['tests/story/**/*.test.ts'],
          globalSetup: ['tests/support/temporary.ts', 'tests/e2e/setup.ts'],
          maxWorkers: WINDOW_LANES,
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'compatibility',
          ...SHARED_MODULES,
          include: ['tests/compatibility/**/*.test.ts'],
          globalSetup: ['tests/support/temporary.ts', 'tests/integration/support/setup.ts'],
          fileParallelism: false,
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'soak',
          ...SHARED_MODULES,
          include: ['tests/soak/**/*.test.ts'],
          globalSetup: ['tests/support/temporary.ts', 'tests/e2e/setup.ts'],
          fileParallelism: false,
          testTimeout: 900_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'e2e',
          ...WITH_SHORTCUTS,
          include: ['tests/e2e/**/*.test.ts'],
          globalSetup: ['tests/support/temporary.ts', 'tests/e2e/setup.ts'],
          maxWorkers: WINDOW_LANES,
          testTimeout: 420_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'packaging',
          ...PATIENT,
          include: ['tests/packaging/**/*.test.ts'],
          globalSetup: ['tests/support/temporary.ts', 'tests/packaging/setup.ts'],
          setupFiles: [NO_WARNINGS],
          fileParallelism: false,
          // The machine may be busy. `npm test` retries the files on hosts and in the window as a whole, and lists each retry.
          retry: retriesAreOn() ? 1 : 0,
          testTimeout: 60_000,
          hookTimeout: 120_000,
        },
      },
      {
        test: {
          name: 'integration',
          ...WITH_SHORTCUTS,
          include: ['tests/integration/**/*.test.ts'],
          globalSetup: ['tests/support/temporary.ts', 'tests/integration/support/setup.ts'],
          // Hosts that tests break on purpose: no two files share a range.
          maxWorkers: LANES,
          // For a test that passes on retry, only the error message is kept, so it must show what failed.
          chaiConfig: { truncateThreshold: 4000 },
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
    ],
  },
});
