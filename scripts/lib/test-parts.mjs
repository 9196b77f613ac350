/** The parts of a test run, and the options that select them. */
import { readFileSync } from 'node:fs';
import { filesOf } from './consul-files.mjs';
import { Stop } from './run.mjs';
import { areasOf, filesOfArea, usesRange } from './test-areas.mjs';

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
 * @property {string[]} [files]
 * @property {string[]} [slowFiles] left out of a quick run
 * @property {number} [lanes] set if it needs practice hosts
 * @property {boolean} [areas] set if its files are in folders by area
 * @property {boolean} [window]
 * @property {Record<string, string>} [programs] program → Debian package
 * @property {Record<string, string>} [morePrograms] needed only by `test:more`
 */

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
    morePrograms: { mmdebstrap: 'mmdebstrap' },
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

const NAMES = PARTS.map(({ name }) => name);
const FLAGS = ['--all', '--ci', '--more'];
const WITH_VALUES = ['--part', '--area', '--shard', '--consul'];
const USAGE = 'The options are --part NAME[,NAME…], --area NAME, --shard I/N and --consul FILE….';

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

/**
 * Returns the parts that have tests in an area, each limited to those files.
 * @param {Part[]} parts
 * @returns {Part[]}
 */
function partsOfArea(parts, words) {
  const areas = areasOf(PARTS.filter((part) => part.areas).map(({ project }) => project));
  const choices = `The areas are ${areas.join(', ')}.`;
  if (words.length !== 1) throw new Stop(`Name one area, as in npm run test:area -- kv. ${choices}`);
  const [area] = words;
  if (!areas.includes(area)) throw new Stop(`Unknown area "${area}". ${choices}`);
  const found = parts
    .map((part) => ({ ...part, files: part.areas ? filesOfArea(part.project, area) : [] }))
    .filter(({ files }) => files.length > 0);
  if (found.length === 0) throw new Stop(`Nothing to run: these parts have no tests in the area ${area}.`);
  return found;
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

/**
 * Returns the run that the arguments of scripts/test.mjs select.
 * @throws {Stop} if they are invalid, or select nothing
 */
export function selectRun(argv, env = process.env) {
  const given = wordsByOption(argv);
  const more = given.has('--more');
  const area = given.get('--area');
  const isWhole = more || given.has('--all') || area !== undefined;
  const takesTurns = given.has('--ci') && !isWhole;
  const all = isWhole || takesTurns;
  const shard = given.has('--shard') ? shardOf(given.get('--shard')) : undefined;
  const named = given.has('--part')
    ? partsNamed(given.get('--part'))
    : PARTS.filter(({ suite }) => suite === 'quick' || (all && suite === 'all'));
  const wanted = area === undefined ? named : partsOfArea(named, area);
  const parts = wanted.filter(({ project }) => project !== undefined || (shard?.startsWith('1/') ?? true));
  if (parts.length === 0) throw new Stop('Nothing to run: lint belongs to the first shard.');
  const script = all ? `npm run test:${more ? 'more' : takesTurns ? 'ci' : 'all'}` : 'npm test';
  const selection = [
    ...(area === undefined ? [] : ['--area', ...area]),
    ...(given.has('--part') ? ['--part', wanted.map(({ name }) => name).join()] : []),
    ...(shard === undefined ? [] : ['--shard', shard]),
  ];
  return {
    name: selection.length === 0 ? script : [script, '--', ...selection].join(' '),
    parts,
    shard,
    quick: !all && !given.has('--part'),
    more,
    takesTurns,
    retry: retriesAreOn(env),
    consul: given.has('--consul') ? (filesOf(['--consul', ...given.get('--consul')], '--consul') ?? []) : [],
  };
}

/** The app always starts with the keys of practice hosts, but host tests that use only Consul's API need none. */
const needsHosts = ({ lanes, window, files }) =>
  lanes !== undefined && (window === true || files === undefined || usesRange(files));

/** Returns what has to be set up for a run. */
export function needsOf({ parts, more }) {
  return {
    build: parts.some(({ project }) => project !== undefined),
    hosts: parts.some(needsHosts),
    window: parts.some(({ window }) => window === true),
    programs: Object.assign({}, ...parts.flatMap((part) => [part.programs, more ? part.morePrograms : {}])),
  };
}

/**
 * Returns Vitest's files, options and additional environment for one part of a run.
 * @param {Part} part
 * @param {ReturnType<typeof selectRun> & { leftOut?: string[] }} run
 */
export function vitestOptions(
  { files = [], slowFiles = [], lanes },
  { shard, quick, more, retry, leftOut = [] },
  env = process.env,
) {
  return {
    files,
    args: [
      // A part can have fewer files than there are shards.
      ...(shard === undefined ? [] : [`--shard=${shard}`, '--passWithNoTests']),
      ...[...(quick ? slowFiles : []), ...leftOut].map((file) => `--exclude=${file}`),
    ],
    retry: retry && lanes !== undefined,
    env: {
      // Read by tests/integration/support/steps.ts.
      ...(more ? { RAFTYARD_TEST_MORE: '1' } : {}),
      // The ranges are kept between parts, and removed at the end of the run.
      ...(lanes === undefined
        ? {}
        : { RAFTYARD_KEEP_RANGE: '1', RAFTYARD_TEST_LANES: env.RAFTYARD_TEST_LANES ?? String(lanes) }),
    },
  };
}
