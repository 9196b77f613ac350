/** Chooses the slow test files that a run of CI leaves for another commit. */
import { execFileSync } from 'node:child_process';
import { root } from './run.mjs';

const TURNS = 3;
const DAY_SECONDS = 24 * 3600;

const capability = (name) => [`src/main/capabilities/${name}/`, `src/shared/capabilities/${name}/`];
const features = (...names) => names.map((name) => `src/main/features/${name}/`);

const DOCTOR = [...features('doctor'), 'src/shared/doctor/'];
const DISCOVERY = [
  ...['dns', 'registrar', 'port-guard', 'applications'].flatMap(capability),
  ...features('init', 'lookup', 'status'),
  ...DOCTOR,
  'src/registrar/',
  'src/main/operations/destroy/',
  'src/shared/operations/destroy/',
];
const EXPORT = [...features('export'), 'src/shared/export/', 'src/shared/capabilities/'];
const WINDOW = [
  ...['src/renderer/', 'src/main/app/', 'src/main/ipc/', 'src/shared/ipc/', 'src/shared/text/zh.json'],
  ...features('pull', 'status', 'validate', 'watch'),
  ...DOCTOR,
];
const PRACTICE = [...WINDOW, ...features('lab', 'range'), 'src/shared/lab/'];

/**
 * The files that take turns, each with the beginnings of the paths of its area's source. Any other file always runs. Never list a file
 * that tests the deletion of data, secrets or private ports.
 */
export const TAKING_TURNS = {
  'tests/integration/applications/busy-host.test.ts': DISCOVERY,
  'tests/integration/applications/lookup.test.ts': [...DISCOVERY, 'src/main/operations/maintenance/'],
  'tests/integration/applications/resolver.test.ts': DISCOVERY,
  'tests/integration/apply/fetch-image.test.ts': features('images'),
  'tests/integration/export/exports.test.ts': EXPORT,
  'tests/integration/export/scripts.test.ts': EXPORT,
  'tests/integration/install-docker/docker-install.test.ts': [
    'src/main/operations/install-docker/',
    'src/shared/operations/install-docker/',
  ],
  'tests/integration/install/install.test.ts': features('init', 'range', 'status'),
  'tests/integration/status/three-ways.test.ts': [
    ...features('connect', 'import', 'status', 'watch'),
    ...['src/main/capabilities/', 'src/shared/capabilities/', 'src/shared/features/connect/'],
    ...['src/main/operations/deregister/', 'src/main/operations/maintenance/'],
  ],
  'tests/e2e/range/lab.test.ts': PRACTICE,
  'tests/e2e/range/practice-unavailable.test.ts': PRACTICE,
  'tests/e2e/status/overview.test.ts': WINDOW,
  'tests/e2e/window/a11y.test.ts': WINDOW,
  'tests/e2e/window/canvas.test.ts': WINDOW,
  'tests/e2e/window/fallback-runtime.test.ts': WINDOW,
  'tests/e2e/window/inspector.test.ts': WINDOW,
  'tests/e2e/window/large-topology.test.ts': WINDOW,
  'tests/e2e/window/shell.test.ts': WINDOW,
};

/** Paths that concern only the files above that name them. Any other path is shared, as the engine and the tests' helpers are. */
const NOT_SHARED = [
  /^docs\/|^[^/]+\.md$/,
  /^tests\/times\.json$|\.test\.ts$/,
  /^src\/(main|shared)\/features\/[^/]+\//,
  /^src\/(main|shared)\/operations\/(?!apply\/)[^/]+\//,
  /^src\/(main|shared)\/capabilities\/(dns|registrar)\//,
  /^src\/(renderer|registrar|main\/app|main\/ipc|shared\/(doctor|export|ipc|lab))\//,
  /^src\/shared\/text\/zh\.json$/,
];

const isShared = (path) => !NOT_SHARED.some((pattern) => pattern.test(path));

/**
 * Returns the current commit, and the paths that changed in the 24 hours before it or are not committed yet.
 * @returns {{ commit: string, changed: string[] } | undefined} undefined if the history is missing or incomplete
 */
export function recentChanges(folder = root) {
  const git = (...args) =>
    execFileSync('git', args, { cwd: folder, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 28 });
  try {
    // With a prefix, the folder is only a copy inside another repository.
    if (git('rev-parse', '--is-shallow-repository', '--show-prefix').trim() !== 'false') return undefined;
    const [commit, time] = git('log', '-1', '--format=%H %ct').trim().split(' ');
    const names = ['--name-only', '--no-renames', '-z'];
    const changed = [
      git('log', `--max-age=${Number(time) - DAY_SECONDS}`, '-m', '--format=', ...names),
      git('diff', ...names, 'HEAD'),
      git('ls-files', '--others', '--exclude-standard', '-z'),
    ].flatMap((output) => output.split('\0').filter(Boolean));
    return { commit, changed: [...new Set(changed)] };
  } catch {
    return undefined;
  }
}

/** Divides the files into turns of similar length. Files without a time are spread by their number. */
export function turnsOf(files, times) {
  const turns = Array.from({ length: TURNS }, () => ({ seconds: 0, files: [] }));
  const timeOf = (file) => times[file] ?? 0;
  for (const file of files.toSorted((a, b) => timeOf(b) - timeOf(a))) {
    const load = (turn) => (timeOf(file) > 0 ? turn.seconds : turn.files.length);
    const shortest = turns.reduce((best, turn) => (load(turn) < load(best) ? turn : best));
    shortest.seconds += timeOf(file);
    shortest.files.push(file);
  }
  return turns.map((turn) => turn.files);
}

/**
 * Returns the files that this commit leaves out.
 * @param history from {@link recentChanges}
 * @param times the seconds of each test file, as far as they are known
 */
export function filesLeftOut(history, times) {
  if (history === undefined || history.changed.some(isShared)) return [];
  const files = Object.keys(TAKING_TURNS);
  const turn = turnsOf(files, times)[Number.parseInt(history.commit.slice(0, 8), 16) % TURNS];
  const hasChanged = (file) =>
    history.changed.some((path) => [file, ...TAKING_TURNS[file]].some((start) => path.startsWith(start)));
  return files.filter((file) => !turn.includes(file) && !hasChanged(file));
}
