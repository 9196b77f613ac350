/** Operations on the image of a document. None of them changes a cluster. */
import { join } from 'node:path';
import {
  capabilityImages,
  type ImageReferences,
  type ImageUser,
} from '../../../shared/desired/capability-images.js';
import { desiredImage } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { Facts } from '../../../shared/plan/facts.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { registryFor } from '../../engine/secrets/registry-login.js';
import type { ClusterOperations, PlannedChange } from '../../operations/cluster.js';
import { raftyardHome } from '../../store/paths.js';
import { type FetchOptions, fetchImage, imageFolder } from './fetch.js';
import { type Pinned, pinImage } from './pin.js';
import { imageVersions, type RegistryVersions } from './versions/index.js';

/** Returns the topology's image with its current digest. @throws RaftyardError image-unavailable … */
export const pinConsul = (
  cluster: ClusterOperations,
  topology: Topology,
  signal: AbortSignal,
): Promise<Pinned> => cluster.connections.use(topology, signal, (context) => pinImage(topology, context));

export interface PinnedImages {
  readonly consul: Pinned;
  readonly others: readonly (Pinned & { readonly user: ImageUser })[];
  /** The references of `others`. */
  readonly references: ImageReferences;
}

/** Like {@link pinConsul}, and also for the images of the document's registrar and resolver. */
export async function pinImages(
  cluster: ClusterOperations,
  topology: Topology,
  signal: AbortSignal,
): Promise<PinnedImages> {
  const consul = await pinConsul(cluster, topology, signal);
  const { pull: _, ...rest } = topology;
  const others = [];
  for (const { user, source } of capabilityImages(topology)) {
    const pinned = await cluster.connections.use(topology, signal, (context) =>
      pinImage({ ...rest, ...source }, context),
    );
    others.push({ ...pinned, user });
  }
  return { consul, others, references: Object.fromEntries(others.map(({ user, image }) => [user, image])) };
}

/** Returns the image versions in its registry. @param thorough may prompt for the password and query through hosts */
export const listVersions = (
  cluster: ClusterOperations,
  topology: Topology,
  thorough: boolean,
  signal: AbortSignal,
): Promise<RegistryVersions> =>
  cluster.connections.use(topology, signal, (context) => imageVersions(topology, { thorough }, context));

/** Pulls the topology's image, and those of its registrar and resolver, with the local Docker into one archive. @returns its path */
export async function fetchImages(
  cluster: ClusterOperations,
  topology: Topology,
  options: Pick<FetchOptions, 'architecture' | 'target' | 'replace' | 'signal' | 'onNote'>,
): Promise<string> {
  return await cluster.connections.use(topology, options.signal, async ({ connector }) => {
    const sourceOf = async (wanted: Pick<Topology, 'image' | 'pull'>) => ({
      reference: wanted.image,
      from: desiredImage(wanted).from,
      login: await registryFor(wanted, connector).login(null),
    });
    const consul = await sourceOf(topology);
    const also = [];
    for (const { source } of capabilityImages(topology)) also.push(await sourceOf(source));
    return await fetchImage({ ...options, ...consul, also });
  });
}

/** Like {@link fetchImages}, for the architecture of a plan's hosts and into Raftyard's own folder. */
export async function fetchImagesForPlan(
  cluster: ClusterOperations,
  { topology, facts }: PlannedChange,
  options: Pick<FetchOptions, 'signal' | 'onNote'>,
): Promise<string> {
  const architecture = oneOf(architecturesOf(facts));
  const target = await imageFolder(join(raftyardHome(), 'images'), topology.image);
  return await fetchImages(cluster, topology, { ...options, architecture, target });
}

/** Returns the architectures of the reachable hosts, in Docker's names. */
const architecturesOf = (facts: Facts): string[] => [
  ...new Set(Object.values(facts).flatMap((fact) => (fact.reachable ? [fact.os.architecture] : []))),
];

/** Returns the hosts' common architecture, since an archive has an image for only one. @throws RaftyardError image-unavailable */
function oneOf(architectures: readonly string[]): string {
  const [one, ...others] = architectures;
  if (one !== undefined && others.length === 0) return one;
  if (one === undefined)
    throw new RaftyardError('image-unavailable', msg`no host was reachable, so the architecture is unknown`);
  throw new RaftyardError(
    'image-unavailable',
    msg`the hosts have different architectures: ${architectures}`,
    {
      hint: msg`Let each host pull the image itself, or load it on them manually.`,
    },
  );
}
