/** Builds lookup.c and lookup.go into an image for practice hosts, runs them, and reads their output. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const run = promisify(execFile);
const source = (name) => fileURLToPath(new URL(name, import.meta.url));

export const LOOKUP_IMAGE = 'raftyard-test/lookup';

/** The image has one program for each resolver library, under these names. */
export const LIBRARIES = ['musl', 'glibc', 'go'];

/** Reads the archive of `buildLookupArchive` from standard input. */
export const IMPORT_LOOKUP_IMAGE = `docker import - ${LOOKUP_IMAGE}`;

/** Compiles the programs in a folder, and returns the path of their archive. Static glibc includes its DNS client from version 2.34. */
export async function buildLookupArchive(folder, libraries = LIBRARIES) {
  const compile = (compiler, name) =>
    run(compiler, ['-O2', '-static', '-pthread', '-s', '-o', join(folder, name), source('lookup.c')]);
  const builds = {
    musl: () => compile('musl-gcc', 'musl'),
    glibc: () => compile('gcc', 'glibc'),
    go: () =>
      run('go', ['build', '-ldflags=-s -w', '-o', join(folder, 'go'), source('lookup.go')], {
        env: { ...process.env, CGO_ENABLED: '0' },
      }),
  };
  await Promise.all(libraries.map((library) => builds[library]()));
  const archive = join(folder, 'lookup.tar');
  await run('tar', ['-cf', archive, '-C', folder, ...libraries]);
  return archive;
}

/** Returns a command that looks up each name `rounds` times in a new container. `options` are those of `docker run`. */
export const lookupCommand = (library, names, { rounds = 1, options = '' } = {}) =>
  `docker run --rm --log-driver none ${options} ${LOOKUP_IMAGE} /${library} ${rounds} 0 ${names.join(' ')}`;

/** Returns the commands for a container that looks up the names every 100 ms, for 20 minutes after each of its starts. */
export function watcher(library, names) {
  const name = `lookup-${library}`;
  return {
    start: `docker run -d --name ${name} --restart always --stop-signal SIGKILL ${LOOKUP_IMAGE} /${library} 12000 100 ${names.join(' ')}`,
    read: `docker logs ${name}`,
    remove: `docker rm -f ${name}`,
  };
}

/** Parses a program's output. `at` is in milliseconds of this computer's clock, which the practice hosts share. */
export function parseLookups(output) {
  return output
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const [at, microseconds, name, outcome, ...answers] = line.split(' ');
      if (!/^\d+$/.test(at) || outcome === undefined) throw new Error(`Unexpected lookup output: ${line}`);
      return { at: Number(at), ms: Number(microseconds) / 1000, name, outcome, answers: answers.sort() };
    });
}

export const failedLookups = (lookups) => lookups.filter(({ outcome }) => outcome !== 'found');
