/** The parts of a test run, and the options that select them. */
import { readFileSync } from 'node:fs';
import { filesOf } from './consul-files.mjs';
import { Stop } from './run.mjs';
import { areaOf, filesOfProject, landingList, usesRange } from './test-areas.mjs';

/** The compilers of the programs in tests/lookups, with their Debian packages. */
export const LOOKUP_COMPILERS = { gcc: 'gcc', 'musl-gcc': 'musl-tools', go: 'golang-go' };

/** These files take most of the unit tests' time, so plain `npm test` leaves them out. */
const SLOW_UNIT_FILES = JSON.parse(
  readFileSync(new URL('../../tests/unit/slow-files.json', import.meta.url), 'utf8'),
);

/**
 * @typedef {object} Part
 * @property {string} name
 * @property {string} title
 * @property {'quick' | 'all'} [suite] the smallest suite that includes it; without one, it runs only by name
 * @property {string} [project] in vitest.config.ts; lint has none
 * @property {string[]} [files] by default, all of its project
 * @property {string[]} [slowFiles] left out of a quick run
 * @property {number} [lanes] set if it needs practice hosts
 * @property {boolean} [areas] set if its files are in folders by area, and CI runs only those of the landing list
 * @property {boolean} [window]
 * @property {Record<string, string>} [programs] program → Debian package
 */

/** @typedef {Part & { files: string[] }} SelectedPart */

/**
 * In running order. `lanes` is the number of files that run at a time, each on its own range. It is tuned for two cores: a host test waits
 * for Consul about half of the time. With more lanes, slow cores miss the deadlines of Consul and Raftyard.
 * @type {Part[]}
 */
const PARTS = [
  { name: 'lint', title: 'Lint', suite: 'quick', programs: { shellcheck: 'shellcheck' } },
  {
    name: 'story',
    title: 'Stories',
    suite: 'quick',
    project: 'story',
    lanes: 2,
    window: true,
    programs: { ssh: 'openssh-client' },
  },
  {
    name: 'unit',
    title: 'Unit tests',
    suite: 'quick',
    project: 'unit',
    slowFiles: SLOW_UNIT_FILES,
    programs: {
      ssh: 'openssh-client',
      shellcheck: 'shellcheck',
      fish: 'fish',
      tcsh: 'tcsh',
      busybox: 'busybox',
    },
  },
  {
    name: 'integration',
    title: 'Integration tests',
    suite: 'all',
    project: 'integration',
    lanes: 4,
    areas: true,
    programs: {
      ssh: 'openssh-client',
      'docker-compose': 'docker-compose',
      'ansible-playbook': 'ansible-core',
      ...LOOKUP_COMPILERS,
    },
  },
  {
    name: 'e2e',
    title: 'End-to-end tests',
    suite: 'all',
    project: 'e2e',
    lanes: 3,
    areas: true,
    window: true,
    programs: {
      ssh: 'openssh-client',
      'dbus-daemon': 'dbus',
      dunst: 'dunst',
      // Also installs the library that Electron uses for notifications.
      'notify-send': 'libnotify-bin',
      'gnome-keyring-daemon': 'gnome-keyring',
    },
  },
  {
    name: 'packaging',
    title: 'Packages',
    suite: 'all',
    project: 'packaging',
    window: true,
    programs: { mmdebstrap: 'mmdebstrap' },
  },
  // The subset of `packaging` for every platform. It starts only one build: macOS would ask before a second one reads the first one's
  // keychain item.
  {
    name: 'launch',
    title: 'Launch of the packaged app',
    project: 'packaging',
    files: ['tests/packaging/shipped.test.ts'],
    window: true,
  },
];

/** The time limit of `--ci`. It is meant for two idle cores. */
const CI_MINUTES = 45;

const NAMES = PARTS.map(({ name }) => name);
const FLAGS = ['--all', '--ci', '--resume'];
const WITH_VALUES = ['--part', '--area', '--shard', '--consul'];
const USAGE = 'The options are --part NAME[,NAME…], --area NAME, --shard I/N, --consul FILE… and --resume.';

/** Returns the words after each option; those of a repeated option are joined. */
function wordsByOption(argv) {
  const found = new Map();
  let current;
  for (const word of argv.flatMap((each) => /^(--[^=]+)=(.*)$/.exec(each)?.slice(1) ?? each)) {
    if (FLAGS.includes(word) || WITH_VALUES.includes(word)) {
      current = word;
      found.set(word, found.get(word) ?? []);
    } else if (word.startsWith('-')) throw new Stop(`Unknown option ${word}. ${USAGE}`);
    else if (WITH_VALUES.includes(current)) found.get(current).push(word);
    else throw new Stop(`Unexpected argument "${word}". ${USAGE} With npm, put -- before them.`);
  }
  return found;
}

function partsNamed(words) {
  const names = words.flatMap((word) => word.split(','));
  const choices = `The parts are ${NAMES.join(', ')}.`;
  if (names.length === 0) throw new Stop(`--part requires a name. ${choices}`);
  const unknown = names.find((name) => !NAMES.includes(name));
  if (unknown !== undefined) throw new Stop(`Unknown part "${unknown}". ${choices}`);
  return PARTS.filter(({ name }) => names.includes(name));
}

function areaNamed(words) {
  const files = PARTS.filter(({ areas }) => areas).flatMap(({ project }) => filesOfProject(project));
  const areas = [...new Set(files.map(areaOf))].sort();
  const choices = `The areas are ${areas.join(', ')}.`;
  if (words.length !== 1) throw new Stop(`Name one area, as in npm run test:area -- kv. ${choices}`);
  const [area] = words;
  if (!areas.includes(area)) throw new Stop(`Unknown area "${area}". ${choices}`);
  return area;
}

/** Returns whether failed tests run once more. @throws {Stop} if the variable has an unknown value */
export function retriesAreOn({ RAFTYARD_TEST_RETRY: value = '' } = process.env) {
  if (!['', 'on', 'off'].includes(value))
    throw new Stop(`RAFTYARD_TEST_RETRY must be "on" or "off", not "${value}".`);
  return value !== 'off';
}

function shardOf(words) {
  const [shard, index, count] = /^([1-9]\d*)\/([1-9]\d*)$/.exec(words.join(' ')) ?? [];
  if (shard === undefined || Number(index) > Number(count))
    throw new Stop('--shard requires one value I/N with I from 1 to N, such as 2/3.');
  return shard;
}

/** Returns the time limit of a run in minutes, if it has one. */
function minutesOf({ RAFTYARD_TEST_MINUTES: value = '' }, isCi) {
  if (value === '') return isCi ? CI_MINUTES : undefined;
  if (!(Number(value) > 0))
    throw new Stop(`RAFTYARD_TEST_MINUTES must be a positive number, not "${value}".`);
  return Number(value);
}

/** Returns the files of a part that a run selects. Lint counts as a file, and so belongs to the first shard. @param {Part} part */
function filesOfPart({ name, project, files, areas, slowFiles = [] }, { quick, isCi, area, shard = '1/1' }) {
  const listed = isCi && areas ? new Set(landingList()) : undefined;
  const [index, count] = shard.split('/').map(Number);
  return (files ?? (project === undefined ? [name] : filesOfProject(project)))
    .filter((file) => !(quick && slowFiles.includes(file)))
    .filter((file) => listed?.has(file) ?? true)
    .filter((file) => area === undefined || (areas && areaOf(file) === area))
    .filter((_, at) => at % count === index - 1);
}

/** Returns the parts without these files, and without those parts that have no others. @param {SelectedPart[]} parts */
export const without = (parts, leftOut) =>
  parts
    .map((part) => ({ ...part, files: part.files.filter((file) => !leftOut.includes(file)) }))
    .filter(({ files }) => files.length > 0);

/**
 * Returns the run that the arguments of scripts/test.mjs select.
 * @throws {Stop} if they are invalid, or select nothing
 */
export function selectRun(argv, env = process.env) {
  const given = wordsByOption(argv);
  const area = given.has('--area') ? areaNamed(given.get('--area')) : undefined;
  const isWhole = given.has('--all') || area !== undefined;
  const isCi = given.has('--ci') && !isWhole;
  const all = isWhole || isCi;
  const quick = !all && !given.has('--part');
  const shard = given.has('--shard') ? shardOf(given.get('--shard')) : undefined;
  const named = given.has('--part')
    ? partsNamed(given.get('--part'))
    : PARTS.filter(({ suite }) => suite === 'quick' || (all && suite === 'all'));
  const parts = named
    .map((part) => ({ ...part, files: filesOfPart(part, { quick, isCi, area, shard }) }))
    .filter(({ files }) => files.length > 0);
  if (parts.length === 0) throw new Stop('Nothing to run: these parts have no tests in this area or shard.');
  const script = all ? `npm run test:${isCi ? 'ci' : 'all'}` : 'npm test';
  const selection = [
    ...(area === undefined ? [] : ['--area', area]),
    ...(given.has('--part') ? ['--part', named.map(({ name }) => name).join()] : []),
    ...(shard === undefined ? [] : ['--shard', shard]),
  ];
  return {
    name: selection.length === 0 ? script : [script, '--', ...selection].join(' '),
    parts,
    shard,
    quick,
    isCi,
    resume: given.has('--resume'),
    minutes: minutesOf(env, isCi),
    retry: retriesAreOn(env),
    consul: given.has('--consul') ? (filesOf(['--consul', ...given.get('--consul')], '--consul') ?? []) : [],
  };
}

/** The app always starts with the keys of practice hosts, but host tests that use only Consul's API need none. @param {SelectedPart} part */
const needsHosts = ({ lanes, window, files }) => lanes !== undefined && (window === true || usesRange(files));

/** Returns what has to be set up for a run. */
export function needsOf({ parts }) {
  return {
    build: parts.some(({ project }) => project !== undefined),
    hosts: parts.some(needsHosts),
    window: parts.some(({ window }) => window === true),
    programs: Object.assign({}, ...parts.map(({ programs }) => programs)),
  };
}

/**
 * Returns Vitest's choice of files and additional environment for one part of a run.
 * @param {SelectedPart} part
 */
export function vitestOptions({ project, files, lanes }, { retry, isCi }, env = process.env) {
  const others = filesOfProject(project).filter((file) => !files.includes(file));
  return {
    // The shorter form, because a command line on Windows cannot name all unit tests.
    selection: files.length <= others.length ? files : others.map((file) => `--exclude=${file}`),
    args: isCi ? ['--tagsFilter=!further'] : [],
    retry: retry && lanes !== undefined,
    // The ranges are kept between parts, and removed at the end of the run.
    env:
      lanes === undefined
        ? {}
        : { RAFTYARD_KEEP_RANGE: '1', RAFTYARD_TEST_LANES: env.RAFTYARD_TEST_LANES ?? String(lanes) },
  };
}
