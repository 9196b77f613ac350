/** Converts Consul programs and images given by the user into archives for the practice hosts. */

import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { copyFile, mkdir, readdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { pipeline as pipelineOf, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import type Docker from 'dockerode';
import { RaftyardError, toEnvelope } from '../../shared/errors.js';
import { msg, type Text } from '../../shared/text/index.js';
import { type ArchiveImage, readArchive, withEntry, writeRenamed } from '../host/index.js';
import { sha256 } from '../lib/sha256.js';
import { fileDigest, tarStream, writeImageArchive } from './archive.js';
import { createOnce, writeWhole } from './cache.js';
import { type ConsulArchive, ensureBaseArchive, hashicorpImage } from './consul-images.js';
import { consulVersion, inEmptyContainer, tagOf, versionedName } from './consul-version.js';
import type { GivenFile } from './given-files.js';
import type { BuildOptions } from './images.js';
import { cachePath, homeId } from './paths.js';

/**
 * Returns the file name prefix for archives of user-supplied Consul. Data directories share the cache, and each deletes only its own
 * archives.
 */
export const givenPrefix = (): string => `given-consul-${homeId()}-`;

export interface GivenTo {
  readonly docker: Docker;
  readonly range: string;
  /** The practice hosts' image: the version of a given Consul is read in an empty container of it. */
  readonly hostImage: string;
}

/** An empty directory in the hosts' image. */
const ROOT = '/srv';
const CHROOT = ['/usr/sbin/chroot', ROOT];
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const PROGRAM = 'bin/consul';

const program = (file: string) =>
  tarStream([
    { path: 'bin/', mode: 0o755 },
    { path: PROGRAM, mode: 0o755, content: { file } },
  ]);

const notConsul = (what: Text, printed: Text): RaftyardError =>
  new RaftyardError('usage', msg`${what} is not Consul, or does not run on the practice hosts: ${printed}`, {
    hint: msg`\`consul version\` must print a version.`,
  });

/** Decompresses gzip content; returns any other content unchanged. */
export async function unpacked(content: Readable): Promise<Readable> {
  const chunks = content[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
  const first = await chunks.next();
  async function* whole(): AsyncGenerator<Buffer> {
    for (let each = first; each.done !== true; each = await chunks.next()) yield each.value;
  }
  const stream = Readable.from(whole(), { objectMode: false });
  const zipped = first.done !== true && first.value.length > 1 && first.value.readUInt16BE(0) === 0x1f8b;
  // An error in either stream ends the last one, whose reader receives it.
  return zipped ? pipelineOf(stream, createGunzip(), () => undefined) : stream;
}

/** Unpacks a tar in a container; the request ends with the stream, even if the stream fails. */
async function put(container: Docker.Container, tar: Readable): Promise<void> {
  const stop = new AbortController();
  const failed = new Promise<never>((_, reject) => {
    tar.once('error', (error) => {
      reject(error);
      stop.abort();
    });
  });
  failed.catch(() => undefined);
  await Promise.race([container.putArchive(tar, { path: ROOT, abortSignal: stop.signal }), failed]);
}

/** Unpacks one layer; its digest reveals damage before any host's engine loads it. */
async function putLayer(
  container: Docker.Container,
  archive: string,
  layer: ArchiveImage['layers'][number],
): Promise<void> {
  await withEntry(archive, layer.path, async (content) => {
    const plain = await unpacked(content);
    const hash = createHash('sha256');
    async function* counted(): AsyncGenerator<Buffer> {
      for await (const chunk of plain) {
        hash.update(chunk as Buffer);
        yield chunk as Buffer;
      }
    }
    await put(container, Readable.from(counted(), { objectMode: false }));
    const digest = `sha256:${hash.digest('hex')}`;
    if (digest !== layer.diffId)
      throw new RaftyardError('io', msg`${layer.path} is ${digest}, not ${layer.diffId}`);
  });
}

async function versionOfImage(
  to: GivenTo,
  archive: string,
  image: ArchiveImage,
  signal?: AbortSignal,
): Promise<string> {
  const what = msg`${image.names[0] ?? ''} in ${basename(archive)}`;
  try {
    const { version, printed } = await consulVersion(to.docker, {
      range: to.range,
      image: to.hostImage,
      argv: [...CHROOT, 'consul', 'version'],
      path: `${image.path ?? PATH}:/`,
      signal,
      fill: async (container) => {
        for (const layer of image.layers) await putLayer(container, archive, layer);
      },
    });
    if (version === null) throw notConsul(what, printed);
    return version;
  } catch (cause) {
    if (cause instanceof RaftyardError && cause.code !== 'io') throw cause;
    throw new RaftyardError('usage', msg`${what} is damaged: ${toEnvelope(cause).message}`, {
      hint: msg`Save it again with docker save.`,
      cause,
    });
  }
}

async function versionOfProgram(
  to: GivenTo,
  layers: readonly string[],
  signal?: AbortSignal,
): Promise<{ version: string | null; printed: Text }> {
  return await consulVersion(to.docker, {
    range: to.range,
    image: to.hostImage,
    argv: [...CHROOT, `/${PROGRAM}`, 'version'],
    path: PATH,
    signal,
    fill: async (container) => {
      for (const layer of layers) await put(container, createReadStream(layer));
    },
  });
}

/** Copies the hosts' C library to where the loader of the range's images searches. */
const COPY_LIBRARY = `set -eu
mkdir -p ${ROOT}/lib
for name in libc.so.6 libm.so.6 libpthread.so.0 libdl.so.2 librt.so.1 libresolv.so.2 libnss_files.so.2 libnss_dns.so.2; do
  for file in /lib/*-linux-gnu*/"$name"; do cp -L "$file" ${ROOT}/lib/; done
done
for file in /lib/ld-linux* /lib64/ld-linux*; do
  [ ! -e "$file" ] || { mkdir -p "${ROOT}\${file%/*}"; cp -L "$file" "${ROOT}$file"; }
done`;

/** Creates a layer with the hosts' C library, which is complete, and may be newer than the base image's. */
async function libraryLayer(to: GivenTo, target: string, signal?: AbortSignal): Promise<void> {
  await inEmptyContainer(
    to.docker,
    { range: to.range, image: to.hostImage, argv: ['/bin/sh', '-c', COPY_LIBRARY], signal },
    async (container, { code, printed }) => {
      if (code !== 0)
        throw new RaftyardError('command-failed', msg`copying the C library failed: ${printed}`);
      await pipeline(await container.getArchive({ path: `${ROOT}/.` }), createWriteStream(target));
    },
  );
}

/** Writes an archive, `kept`, with the image of a Consul binary. @throws RaftyardError usage if it is not Consul */
export async function makeImage(
  to: GivenTo,
  file: string,
  kept: string,
  options: BuildOptions,
): Promise<void> {
  const archive = await ensureBaseArchive(options);
  const [image] = (await readArchive(archive)) ?? [];
  if (image === undefined) throw new RaftyardError('io', msg`cannot read ${archive}`);
  const work = `${kept}.work`;
  await rm(work, { recursive: true, force: true });
  await mkdir(work, { recursive: true });
  try {
    const base: string[] = [];
    for (const [index, layer] of image.layers.entries()) {
      const target = join(work, `${index}.tar`);
      await withEntry(archive, layer.path, (content) => pipeline(content, createWriteStream(target)));
      base.push(target);
    }
    const own = join(work, 'program.tar');
    await pipeline(program(file), createWriteStream(own));
    let layers = [...base, own];
    let reported = await versionOfProgram(to, layers, options.signal);
    if (reported.version === null) {
      // HashiCorp's programs need no library; a distribution's program may need one that the base image lacks.
      const library = join(work, 'library.tar');
      await libraryLayer(to, library, options.signal);
      layers = [...base, library, own];
      reported = await versionOfProgram(to, layers, options.signal);
    }
    if (reported.version === null) throw notConsul(basename(file), reported.printed);
    options.onDetail(msg`Consul ${reported.version} from ${basename(file)}`);
    const reference = `hashicorp/consul:${tagOf(reported.version)}`;
    const about = 'from a program that was given for practice hosts';
    await writeImageArchive(kept, [hashicorpImage(reference, reported.version, layers, about)]);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

async function keepArchive(
  to: GivenTo,
  given: Extract<GivenFile, { kind: 'archive' }>,
  kept: string,
  options: BuildOptions,
): Promise<void> {
  const names = new Map<string, string>();
  for (const image of given.images) {
    options.onDetail(image.names.join(', '));
    const version = await versionOfImage(to, given.file, image, options.signal);
    for (const name of image.names) names.set(name, versionedName(name, version));
  }
  await writeWhole(kept, async (part) => {
    if ([...names].every(([before, now]) => before === now)) await copyFile(given.file, part);
    else await writeRenamed(given.file, (name) => names.get(name) ?? name, part, options.signal);
  });
}

/**
 * Returns the archive of one given file. A program becomes an image behind the entrypoint of the range's own Consul, tagged with the
 * version that it reports; an image in an archive is retagged likewise if its tag is not a full version. The result is cached by the file's
 * content.
 * @throws RaftyardError usage if it is not Consul; docker-failed, cancelled, io
 */
export async function givenArchive(
  to: GivenTo,
  given: GivenFile,
  options: BuildOptions,
): Promise<ConsulArchive> {
  const recipe = given.kind === 'program' ? basename(await ensureBaseArchive(options)) : 'full versions';
  const key = sha256(`${recipe}\n${await fileDigest(given.file)}`).slice(0, 16);
  const file = join(cachePath(), `${givenPrefix()}${key}.tar`);
  await createOnce(file, `${file}.lock`, options.signal, async () => {
    if (given.kind === 'program') await makeImage(to, given.file, file, options);
    else await keepArchive(to, given, file, options);
  });
  const references = (await readArchive(file))?.flatMap((image) => image.names) ?? [];
  return { file, references };
}

/** Deletes the cached archives of given files that no range references. */
export async function dropGiven(inUse: ReadonlySet<string>): Promise<void> {
  for (const name of await readdir(cachePath()).catch(() => [])) {
    const file = join(cachePath(), name);
    if (name.startsWith(givenPrefix()) && name.endsWith('.tar') && !inUse.has(file))
      await rm(file, { force: true });
  }
}
