/** Prepares all images that a range needs, before any host is changed. */
import type Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { DEFAULT_IMAGE } from '../../shared/versions/index.js';
import { ensureBareImage } from './bare.js';
import {
  type ConsulArchive,
  DEBIAN_CONSUL,
  ensureConsulArchive,
  hasDebianConsul,
  PROGRIUM_CONSUL,
} from './consul-images.js';
import { givenArchive, givenPrefix } from './given-consul.js';
import type { GivenFile } from './given-files.js';
import { type BuildOptions, ensureHostImage, registryHas } from './images.js';
import { type PullTo, pulledArchive } from './pulled-consul.js';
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
 * Builds the hosts' image and Debian's Consul images concurrently: each uses one core. Given files follow, because they are tested in a
 * container of the hosts' image. Debian's Consul is required only if the range gets no other.
 * @throws RaftyardError usage if a file is not Consul; blocked, command-failed, docker-failed, image-unavailable
 */
export async function prepareImages(
  docker: Docker,
  wanted: Wanted,
  options: BuildOptions,
): Promise<Prepared> {
  const { range, suite, chosen, kept } = wanted;
  const { hostImage, debian, failure } = await ownImages(docker, suite, options);
  const to = { docker, range, prefix: 'pulled-consul-', hasFallback: debian !== null };
  const given = [...kept];
  if (chosen !== null) {
    given.length = 0;
    for (const file of chosen.files)
      given.push(await givenArchive({ docker, range, hostImage }, file, options));
    for (const reference of chosen.references)
      given.push(await pulledArchive({ ...to, prefix: givenPrefix() }, reference, options));
  }
  let current: ConsulArchive | null = null;
  if (given.length === 0 && debian === null) current = await onlyConsul(to, failure, options);
  else if (given.length === 0 && wanted.pull !== false) current = await currentConsul(to, options);
  if (failure !== undefined)
    options.onDetail(
      msg`continuing without ${DEBIAN_CONSUL} and ${PROGRIUM_CONSUL}, which could not be built`,
    );
  return {
    hostImage: wanted.bare ? await ensureBareImage(docker, range, hostImage, options) : hostImage,
    given,
    archives: [...given, current, debian].filter((archive) => archive !== null),
  };
}

interface DebianConsul {
  readonly debian: ConsulArchive | null;
  /** Absent if it was built, or if this computer cannot try. */
  readonly failure?: RaftyardError;
}

async function debianConsul(options: BuildOptions): Promise<DebianConsul> {
  try {
    return { debian: (await hasDebianConsul()) ? await ensureConsulArchive(options) : null };
  } catch (error) {
    if (!(error instanceof RaftyardError) || error.code !== 'command-failed') throw error;
    return { debian: null, failure: error };
  }
}

async function ownImages(
  docker: Docker,
  suite: SuiteName,
  options: BuildOptions,
): Promise<{ hostImage: string } & DebianConsul> {
  const stop = new AbortController();
  const signal = AbortSignal.any([stop.signal, ...(options.signal === undefined ? [] : [options.signal])]);
  const both = { ...options, signal };
  const host = ensureHostImage(docker, suite, both);
  const consul = debianConsul(both);
  const work = [host, consul];
  for (const one of work) one.catch(() => stop.abort());
  try {
    const [hostImage, debian] = await Promise.all([host, consul]);
    return { hostImage, ...debian };
  } finally {
    // Nothing may continue in the background after the caller has received an error.
    await Promise.allSettled(work);
  }
}

/** Pulls the default image for a range that has no other Consul. @param failure why it does not have Debian's */
async function onlyConsul(
  to: PullTo,
  failure: RaftyardError | undefined,
  options: BuildOptions,
): Promise<ConsulArchive> {
  try {
    return await pulledArchive(to, DEFAULT_IMAGE, options);
  } catch (cause) {
    if (failure === undefined || !(cause instanceof RaftyardError) || cause.code !== 'image-unavailable')
      throw cause;
    throw new RaftyardError(failure.code, msg`${cause.text}, and ${failure.text}`, {
      hint: msg`Check the network, set RAFTYARD_DEBIAN_MIRROR to a mirror that has Debian 11, or provide another Consul with --consul FILE.`,
      cause,
    });
  }
}

/** Returns the default Consul image of new documents if a registry is reachable; else null, and the hosts have only Debian's build. */
async function currentConsul(to: PullTo, options: BuildOptions): Promise<ConsulArchive | null> {
  if (!(await registryHas(to.docker, DEFAULT_IMAGE))) return null;
  try {
    return await pulledArchive(to, DEFAULT_IMAGE, options);
  } catch (error) {
    if (options.signal?.aborted) throw error;
    return null; // the registry became unreachable: the range works without it
  }
}
