/** The image archive of an apply: selects the document's image and the layers that a host needs. */

import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type Docker from 'dockerode';
import type { ArchiveKnown } from '../../../shared/plan/index.js';
import { isMessage, type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { parseImage, pullReference, runReference } from '../../../shared/values/index.js';
import { type ArchiveImage, localDocker, readArchive, writeWithout } from '../../host/index.js';

type Wanted = Pick<Topology, 'image' | 'pull'>;

/** Returns every name that the document's image may have in an archive, or in an engine that pulled it. */
const namesOf = ({ image, pull }: Wanted): string[] => [
  ...new Set([runReference(image), pullReference(image, pull?.mirror), pullReference(image)]),
];

/** Normalizes a name as Docker writes it into archives: with a tag, without Docker Hub's prefixes. */
const plain = (name: string): string => {
  const { registry, path, tag } = parseImage(name);
  return `${registry === '' ? '' : `${registry}/`}${path}:${tag ?? 'latest'}`;
};

/** Returns the ID of the image that the local engine pulled by digest; undefined if it has none, or if there is no engine. */
async function idHere(wanted: Wanted, engine: () => Promise<Docker>): Promise<string | undefined> {
  try {
    const docker = await engine();
    for (const name of namesOf(wanted).filter((each) => each.includes('@'))) {
      const info = await docker
        .getImage(name)
        .inspect()
        .catch(() => undefined);
      if (info !== undefined) return info.Id;
    }
  } catch {
    // Without a local Docker the image cannot be verified.
  }
  return undefined;
}

/** An image archive for one document. Reads the archive once; `dispose` removes the temporary files. */
export class ArchiveSource {
  #images: Promise<readonly ArchiveImage[] | null> | undefined;
  #proof: Promise<ArchiveImage | Message> | undefined;
  #folder: Promise<string> | undefined;
  readonly #others = new Map<string, ArchiveSource>();
  readonly #smaller = new Map<string, Promise<string>>();

  constructor(
    readonly path: string,
    readonly wanted: Wanted,
    readonly engine: () => Promise<Docker> = localDocker,
  ) {}

  #read(): Promise<readonly ArchiveImage[] | null> {
    this.#images ??= readArchive(this.path);
    return this.#images;
  }

  /** Returns the same archive as the source of another image. It is disposed of with this one. */
  of(wanted: Wanted): ArchiveSource {
    const other = this.#others.get(wanted.image) ?? new ArchiveSource(this.path, wanted, this.engine);
    other.#images = this.#read();
    this.#others.set(wanted.image, other);
    return other;
  }

  /** Returns the document's image, by digest if it is pinned, else by name; or a message why it cannot be identified. */
  image(): Promise<ArchiveImage | Message> {
    this.#proof ??= this.#find();
    return this.#proof;
  }

  async #find(): Promise<ArchiveImage | Message> {
    const file = basename(this.path);
    const images = await this.#read();
    if (images === null) return msg`cannot read ${file} as a \`docker save\` archive`;
    const { digest } = parseImage(this.wanted.image);
    if (digest === undefined) {
      const names = new Set(namesOf(this.wanted).map(plain));
      const named = images.find((image) => image.names.some((name) => names.has(plain(name))));
      return named ?? msg`${file} contains no image with that name`;
    }
    const proven = images.find((image) => image.digests.includes(digest));
    if (proven !== undefined) return proven;
    // Docker's classic image store exports no registry manifest, but an engine that pulled by digest knows the image ID.
    const id = await idHere(this.wanted, this.engine);
    const vouched = images.find(
      (image) => image.config === id || (id !== undefined && image.digests.includes(id)),
    );
    return (
      vouched ??
      msg`cannot verify that ${file} contains the image, either from the archive or with Docker on this computer`
    );
  }

  /** Returns why a pinned image cannot be verified; empty if it can, or if none is pinned. */
  async known(): Promise<ArchiveKnown> {
    if (parseImage(this.wanted.image).digest === undefined) return {};
    const found = await this.image();
    return isMessage(found) ? { unproven: found } : {};
  }

  /**
   * Writes a copy of the archive without the layers that a host already has; returns the original if that saves nothing. Docker's classic
   * image store does not read layers that it has; other stores need all of them.
   *
   * @param chains layers (`diff_ids`, lowest first) of each image on the host
   * @returns `path` of a local file, with `left` of `of` layers left out
   */
  async without(
    chains: readonly (readonly string[])[],
    signal: AbortSignal,
  ): Promise<{ readonly path: string; readonly left: number; readonly of: number }> {
    const images = (await this.#read()) ?? [];
    // Leave a layer out only if no image in the archive needs it above the layers on the host.
    const needed = new Set<string>();
    const had = new Set<string>();
    for (const { layers } of images) {
      const shared = Math.max(0, ...chains.map((chain) => sharedLength(layers, chain)));
      for (const [at, { path }] of layers.entries()) (at < shared ? had : needed).add(path);
    }
    const leaveOut = [...had].filter((path) => !needed.has(path)).sort();
    const of = new Set([...had, ...needed]).size;
    if (leaveOut.length === 0) return { path: this.path, left: 0, of };
    const key = leaveOut.join('\n');
    const made = this.#smaller.get(key) ?? this.#write(leaveOut, signal);
    this.#smaller.set(key, made);
    return { path: await made, left: leaveOut.length, of };
  }

  async #write(leaveOut: readonly string[], signal: AbortSignal): Promise<string> {
    this.#folder ??= mkdtemp(join(tmpdir(), 'raftyard-image-'));
    const path = join(await this.#folder, `${this.#smaller.size}.tar`);
    await writeWithout(this.path, new Set(leaveOut), path, signal);
    const [whole, smaller] = await Promise.all([stat(this.path), stat(path)]);
    // The copy may be larger than a compressed original.
    return smaller.size < whole.size ? path : this.path;
  }

  async dispose(): Promise<void> {
    for (const other of this.#others.values()) await other.dispose();
    if (this.#folder !== undefined) await rm(await this.#folder, { recursive: true, force: true });
  }
}

function sharedLength(layers: ArchiveImage['layers'], chain: readonly string[]): number {
  let length = 0;
  while (length < layers.length && layers[length]?.diffId === chain[length]) length += 1;
  return length;
}
