/** Installs Debian packages on practice hosts. This computer downloads them, since the hosts have no internet access. */

import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { debianMirror } from '../../../src/main/range/mirror.js';
import { DEFAULT_SUITE, SUITES, type Suite, type SuiteName } from '../../../src/main/range/suites.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';
import { givenSuite } from './given.js';
import { onHost } from './range.js';

const run = promisify(execFile);

const { suite: hostsSuite = DEFAULT_SUITE } = givenSuite();
const { systemdOf }: Suite = SUITES[hostsSuite];

/** A part of systemd must come from the same release as the hosts' systemd. */
const withRelease = (name: string): string =>
  systemdOf !== undefined && name.startsWith('systemd-') ? `${name}/${systemdOf}` : name;

/** Options with which apt fetches from a Debian release; none if this computer has the same. */
async function release(suite: SuiteName): Promise<readonly string[]> {
  if (readFileSync('/etc/os-release', 'utf8').includes(`VERSION_CODENAME=${suite}\n`)) return [];
  const folder = temporaryFolder('raftyard-apt-');
  const [mirror = 'https://deb.debian.org/debian'] = await debianMirror();
  writeFileSync(
    join(folder, 'sources.list'),
    [...new Set([SUITES[suite].release, systemdOf ?? []].flat())]
      .map((name) => `deb [check-valid-until=no] ${mirror} ${name} main\n`)
      .join(''),
  );
  mkdirSync(join(folder, 'lists', 'partial'), { recursive: true });
  const options = [
    `Dir::Etc::SourceList=${folder}/sources.list`,
    'Dir::Etc::SourceParts=/dev/null',
    `Dir::State::Lists=${folder}/lists`,
    'Dir::State::Status=/dev/null',
    `Dir::Cache=${folder}`,
  ].flatMap((option) => ['-o', option]);
  await run('apt-get', ['-qq', ...options, 'update']);
  return options;
}
const released: Partial<Record<SuiteName, ReturnType<typeof release>>> = {};

/** Downloads packages to this computer; returns their files. */
export async function fetched(names: readonly string[], suite: SuiteName = hostsSuite): Promise<string[]> {
  const folder = join(temporaryFolder('raftyard-packages-'), 'debs');
  mkdirSync(folder);
  released[suite] ??= release(suite);
  const options = ['-qq', ...(await released[suite])];
  const download = () => run('apt-get', [...options, 'download', ...names.map(withRelease)], { cwd: folder });
  try {
    await download();
  } catch {
    await run('apt-get', [...options, 'update']);
    await download();
  }
  return readdirSync(folder).map((name) => join(folder, name));
}

/** Unpacks packages on this computer, without installing them; returns the folder of their programs. */
export async function unpacked(...names: string[]): Promise<string> {
  const folder = temporaryFolder('raftyard-unpacked-');
  for (const file of await fetched(names)) await run('dpkg-deb', ['-x', file, folder]);
  return join(folder, 'usr/bin');
}

/** Hosts that install the same packages at the same time share one download. */
const downloads = new Map<string, Promise<string[]>>();

/**
 * Installs packages on a host non-interactively. Dependencies are not resolved: list those needed at run time, and omit those for manual
 * pages.
 */
export async function install(topology: Topology, host: string, ...names: string[]): Promise<void> {
  const download = downloads.get(names.join()) ?? fetched(names);
  downloads.set(names.join(), download);
  const files = await download.finally(() => downloads.delete(names.join()));
  await onHost(topology, host, async (connection) => {
    const paths = files.map((_, index) => `/run/${index}.deb`);
    for (const [index, file] of files.entries())
      await connection.writeFile(paths[index] ?? '', readFileSync(file), 0o600);
    const script = `export DEBIAN_FRONTEND=noninteractive; dpkg --force-depends -i "$@" 2>&1; code=$?; rm -f "$@"; exit $code`;
    const result = await connection.script(script, paths, { root: true, timeoutMs: 240_000 });
    if (result.code !== 0) throw new Error(`${host}: ${result.stdout}`);
  });
}
