/** Adapts the unit tests to a computer that is not Linux, or that lacks some of their programs. */
import { readdirSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';

/** The tables of the programs that run on hosts. */
const PROGRAMS = readdirSync(new URL('../../tests/unit/programs', import.meta.url))
  .filter((file) => file.endsWith('.test.ts'))
  .map((file) => `programs/${basename(file, '.test.ts')}`);

/** These use GNU tools, /proc or /dev/full, mostly to run the scripts that are meant for hosts. */
const LINUX = [
  ...PROGRAMS,
  'cli/apply',
  'desired/label-text',
  'desired/script',
  'earlier-releases/stored-default',
  'earlier-releases/stored-unfinished',
  'engine/apply/file-batches',
  'engine/apply/steps/data-backup',
  'engine/observe/warnings',
  'engine/runner/under-lock',
  'engine/secrets/holders',
  'export/fail-closed',
  'export/resolver',
  'export/setup',
  'export/tunnel',
  'firewall/bus',
  'host/exec',
  'host/round-trips',
  'host/sessions',
  'host/shell',
  'operations/every-operation',
  'operations/open-work',
  'operations/recover/recover',
  'operations/restart/restart-progress',
  'operations/snapshot/host-snapshots',
  'plan/earlier-script',
  'plan/snapshots',
  'preflight/changeable',
  'preflight/gossip-key',
  'preflight/listeners',
  'probes/certificates',
  'probes/disks',
  'probes/unit-dependents',
  'probes/upstream',
  'probes/usage',
  'range/archive',
  'range/entrypoints',
  'store/file-lock',
];

/** These use /bin/sh, POSIX paths, file modes, symbolic links or Unix sockets. */
const POSIX = [
  'app/arguments',
  'app/platforms',
  'cli/chinese',
  'cli/computer',
  'cli/export',
  'cli/secrets',
  'cli/usage',
  'engine/agents/crash-reason',
  'engine/observe/full-disk',
  'engine/secrets/certificates',
  'export/export',
  'features/pull/cli',
  'host/auth-methods',
  'host/consents',
  'host/held-login',
  'host/openssh',
  'host/private-key',
  'host/route',
  'range/given',
  'range/sockets',
  'renderer/stores/file',
  'scripts/demo',
  'shell/quote',
  'store/files',
  'store/known-hosts',
  'store/secrets/keyring',
  'store/secrets/shared-file',
  'store/secrets/vault',
  'store/ssh-config/evaluate',
  'store/ssh-config/generated',
  'store/written',
  'twin/experiments',
  'twin/leftovers',
];

const BY_PROGRAM = {
  shellcheck: ['export/export', 'export/resolver', 'export/setup', 'export/tunnel', 'doctor/repairs'],
  busybox: PROGRAMS,
  fish: ['host/shell'],
  tcsh: ['host/shell'],
};

/** Programs without which the other unit tests still run. */
export const OPTIONAL_PROGRAMS = Object.keys(BY_PROGRAM);

/**
 * Returns the unit test files that cannot run, each with the first thing that it lacks.
 * @param {(program: string) => boolean} hasProgram
 */
export function unsupportedUnitTests(platform, hasProgram) {
  const lacking = [
    ...Object.entries(platform === 'linux' ? {} : { Linux: LINUX }),
    ...Object.entries(platform === 'win32' ? { 'Linux or macOS': POSIX } : {}),
    ...Object.entries(BY_PROGRAM).filter(([program]) => !hasProgram(program)),
  ];
  return lacking
    .flatMap(([needs, names]) => names.map((name) => ({ file: `tests/unit/${name}.test.ts`, needs })))
    .filter(({ file }, index, all) => all.findIndex((other) => other.file === file) === index);
}

/**
 * Returns the variables for a temporary directory whose path is canonical. The default of macOS is behind a symbolic link and too long for
 * Unix sockets; that of Windows can have a short name such as RUNNER~1.
 */
export function temporaryDirectoryEnv(platform) {
  if (platform === 'darwin') return { TMPDIR: '/private/tmp' };
  return platform === 'win32' ? { TEMP: realpathSync.native(tmpdir()) } : {};
}
