/** The command line, installed by npm from its package or from a git URL, deploys a cluster from any directory. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NOT_SECURED, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';
import { bareHosts, firstNodes, range, rangeDocument } from '../support/range.js';

const INSTALL_MS = 600_000;
/** Set by the `npm test` that runs this file; a user's shell has none of them. */
const FROM_NPM = /^npm_(config_(ignore_scripts|loglevel|(local_|global_)?prefix|globalconfig)$|(?!config_))/;

type Run = (cwd: string, program: string, ...args: string[]) => Promise<string>;

/** Returns a function that runs programs with this Node and this npm first in PATH. @param npm default: the one beside Node */
function withNode(node: string, npm = node): Run {
  const inherited = Object.entries(process.env).filter(([name]) => !FROM_NPM.test(name));
  const PATH = [dirname(npm), dirname(node), process.env['PATH']].join(delimiter);
  const env = {
    ...Object.fromEntries(inherited),
    PATH,
    NODE_ENV: undefined,
    npm_config_prefer_offline: 'true',
  };
  return async (cwd, program, ...args) => (await promisify(execFile)(program, args, { cwd, env })).stdout;
}

const run = withNode(process.execPath);
const repository = temporaryFolder('raftyard-repository-');
const GIT_URL = `git+file://${repository}`;
let topology: Topology;

beforeAll(async () => {
  // The working tree, committed or not, as a repository of its own.
  const files = await run('.', 'git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  for (const file of files.split('\0').filter(existsSync)) cpSync(file, join(repository, file));
  const git = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'core.compression=0'];
  for (const command of ['init -q', 'add -A', 'commit -q --no-gpg-sign -m Test'])
    await run(repository, 'git', ...git, ...command.split(' '));
  topology = firstNodes(await rangeDocument({ secure: NOT_SECURED }), 1);
});

afterAll(() => bareHosts(topology));

/** Packs a fresh clone; returns the package file. @param reuse links this clone's dependencies, which saves installing them */
async function pack(run: Run, { reuse }: { readonly reuse: boolean }): Promise<string> {
  const clone = temporaryFolder('raftyard-clone-');
  await run('.', 'git', 'clone', '-q', repository, clone);
  if (reuse) {
    await run('.', 'cp', '-al', 'node_modules', clone).catch(() =>
      run('.', 'cp', '-a', 'node_modules', clone),
    );
    utimesSync(join(clone, 'package-lock.json'), 0, 0);
  }
  await run(clone, 'npm', 'pack');
  return join(clone, readdirSync(clone).find((name) => name.endsWith('.tgz')) ?? 'no package');
}

/** Installs from a package file, or from a URL as docs/install.md does; returns the command and the package's directory. */
async function install(run: Run, source: string, place: 'globally' | 'into a project') {
  const folder = temporaryFolder('raftyard-installed-');
  const from = source === GIT_URL ? ['--allow-git=root', source] : [source];
  if (place === 'globally') {
    await run(folder, 'npm', 'install', '--global', '--prefix', folder, ...from);
    return { command: join(folder, 'bin/raftyard'), directory: join(folder, 'lib/node_modules/raftyard') };
  }
  writeFileSync(join(folder, 'package.json'), '{}');
  await run(folder, 'npm', 'install', ...from);
  expect(readdirSync(join(folder, 'node_modules')).filter((name) => !name.startsWith('.'))).toEqual([
    'raftyard',
  ]);
  return {
    command: join(folder, 'node_modules/.bin/raftyard'),
    directory: join(folder, 'node_modules/raftyard'),
  };
}

async function deploys(run: Run, { command, directory }: Awaited<ReturnType<typeof install>>): Promise<void> {
  // No dependencies, and therefore nothing that compiles or runs a script during the installation.
  expect(readdirSync(directory).toSorted()).toEqual([
    'LICENSE',
    'README.md',
    'assets',
    'bin',
    'dist',
    'package.json',
  ]);
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  expect(files.filter((name) => /\.(map|node|ts)$|\/app\.js$/.test(name))).toEqual([]);
  expect(files).toEqual(
    expect.arrayContaining(['dist/main/bundled/registrar.cjs', 'assets/range/host/Dockerfile']),
  );
  expect(readFileSync(join(directory, 'dist/main/bundled/licences.md'), 'utf8')).toContain('## ssh2');

  const elsewhere = temporaryFolder('raftyard-elsewhere-');
  const raftyard = (line: string): Promise<string> =>
    run(elsewhere, command, '--lang', 'en', ...line.split(' '));
  expect(await raftyard(`range status --name ${range.name}`)).toContain('docker01');
  await bareHosts(topology);
  writeFileSync(join(elsewhere, 'my.raftyard'), serialiseTopology(topology));
  await raftyard('apply my.raftyard --yes');
  expect(await raftyard('status my.raftyard')).toContain('leader');
}

it(
  'deploys when installed into a project from the package of a fresh clone, which is small',
  async () => {
    const file = await pack(run, { reuse: true });
    expect(statSync(file).size).toBeLessThan(2_500_000);
    await deploys(run, await install(run, file, 'into a project'));
  },
  INSTALL_MS,
);

/** Installs a major version of npm that no Node includes yet; returns its command. */
async function npmCommand(run: Run, major: number): Promise<string> {
  const prefix = temporaryFolder('raftyard-npm-');
  await run(prefix, 'npm', 'install', '--global', '--prefix', prefix, `npm@${major}`);
  return join(prefix, 'bin/npm');
}

for (const npm of [undefined, 12])
  describe(npm === undefined ? 'with Node’s own npm' : `with npm ${npm}`, () => {
    let run = withNode(process.execPath);
    let file: Promise<string> | undefined;
    beforeAll(async () => {
      if (npm === undefined) return;
      run = withNode(process.execPath, await npmCommand(run, npm));
      expect(await run('.', 'npm', '--version')).toMatch(new RegExp(`^${npm}\\.`));
    });
    for (const place of ['globally', 'into a project'] as const) {
      it(
        `deploys when installed ${place} from the package`,
        async () => {
          file ??= pack(run, { reuse: false });
          await deploys(run, await install(run, await file, place));
        },
        INSTALL_MS,
      );
      it(
        `deploys when installed ${place} from a git URL`,
        async () => {
          await deploys(run, await install(run, GIT_URL, place));
        },
        INSTALL_MS,
      );
    }
  });
