/** Prepares all images that a range needs, before any host is changed. */
import type Docker from 'dockerode';
import { DEFAULT_IMAGE } from '../../shared/versions/index.js';
import { ensureBareImage } from './bare.js';
import { type ConsulArchive, ensureConsulArchive, hasDebianConsul } from './consul-images.js';
import { givenArchive, givenPrefix } from './given-consul.js';
import type { GivenFile } from './given-files.js';
import { type BuildOptions, ensureHostImage, registryHas } from './images.js';
import { pulledArchive } from './pulled-consul.js';
import type { SuiteName } from './suites.js';

export interface Wanted {
  /** false: do not pull the default Consul image of new documents, unless the hosts would have no Consul. */
  readonly pull?: boolean | undefined;
  readonly range: string;
  readonly suite: SuiteName;
  /** The hosts have no Docker. */
  readonly bare: boolean;
  /** Files and references that were given; null to keep the range's current ones. */
  readonly chosen: { readonly files: readonly GivenFile[]; readonly references: readonly string[] } | null;
  /** Archives that the range was given before. */
  readonly kept: readonly ConsulArchive[];
}

export interface Prepared {
  /** The hosts' image, in the engine. */
  readonly hostImage: string;
  /** Archives of the Consul that the range was given. */
  readonly given: ConsulArchive[];
  /** Archives that every host loads; the one that topologies use is first. */
  readonly archives: ConsulArchive[];
}

/**
 * Builds the hosts' image and the range's own Consul images concurrently: each uses one core. If one fails, the other is cancelled. Given
 * files follow, because they are tested in a container of the hosts' image.
 * @throws RaftyardError usage if a file is not Consul; blocked, command-failed, docker-failed, image-unavailable
 */
export async function prepareImages(
  docker: Docker,
  wanted: Wanted,
  options: BuildOptions,
): Promise<Prepared> {
  const { range, suite, chosen, kept } = wanted;
  const { hostImage, debian } = await ownImages(docker, suite, options);
  const given = [...kept];
  if (chosen !== null) {
    given.length = 0;
    for (const file of chosen.files)
      given.push(await givenArchive({ docker, range, hostImage, debian }, file, options));
    for (const reference of chosen.references)
      given.push(await pulledArchive({ docker, range, prefix: givenPrefix() }, reference, options));
  }
  let current: ConsulArchive | null = null;
  // Without Debian's build there is nothing to fall back on.
  if (given.length === 0 && debian === null) current = await pullCurrent(docker, range, options);
  else if (given.length === 0 && wanted.pull !== false) current = await currentConsul(docker, range, options);
  return {
    hostImage: wanted.bare ? await ensureBareImage(docker, range, hostImage, options) : hostImage,
    given,
    archives: [...given, current, debian].filter((archive) => archive !== null),
  };
}

async function ownImages(
  docker: Docker,
  suite: SuiteName,
  options: BuildOptions,
): Promise<{ hostImage: string; debian: ConsulArchive | null }> {
  const stop = new AbortController();
  const signal = AbortSignal.any([stop.signal, ...(options.signal === undefined ? [] : [options.signal])]);
  const both = { ...options, signal };
  const host = ensureHostImage(docker, suite, both);
  const consul = hasDebianConsul().then((has) => (has ? ensureConsulArchive(both) : null));
  const work = [host, consul];
  for (const one of work) one.catch(() => stop.abort());
  try {
    const [hostImage, debian] = await Promise.all([host, consul]);
    return { hostImage, debian };
  } finally {
    // Nothing may continue in the background after the caller has received an error.
    await Promise.allSettled(work);
  }
}

const pullCurrent = (docker: Docker, range: string, options: BuildOptions): Promise<ConsulArchive> =>
  pulledArchive({ docker, range, prefix: 'pulled-consul-' }, DEFAULT_IMAGE, options);

/** Returns the default Consul image of new documents if a registry is reachable; else null, and the hosts have only Debian's build. */
async function currentConsul(
  docker: Docker,
  range: string,
  options: BuildOptions,
): Promise<ConsulArchive | null> {
  if (!(await registryHas(docker, DEFAULT_IMAGE))) return null;
  try {
    return await pullCurrent(docker, range, options);
  } catch (error) {
    if (options.signal?.aborted) throw error;
    return null; // the registry became unreachable: the range works without it
  }
}
