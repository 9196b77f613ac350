/** Reads the registry digests of containers' images, which tell whether two hosts run the same `latest`. */
import type Docker from 'dockerode';
import type { ListedContainer } from '../../../shared/capabilities/registrar/live/containers.js';
import { oncePer } from '../../../shared/memo.js';
import { defined } from '../../../shared/values/defined.js';
import type { HostConnection } from '../../host/types.js';
import { inTime } from '../../lib/wait.js';
import { eachContainer } from '../../probes/container/each-container.js';

const READ_MS = 5000;
/** An image gains a digest when it is pushed. */
const KEPT_MS = 10 * 60_000;
/** The first version of Docker's API that reports an image's `Identity`. */
const IDENTITY_API = '1.53';

export interface InspectedImage {
  readonly RepoDigests?: readonly string[] | null;
  readonly Config?: { readonly Labels?: Readonly<Record<string, string>> | null } | null;
  /** Only in containerd's image store. */
  readonly Descriptor?: { readonly digest?: string } | undefined;
  /** Only there, in recent releases of Docker 29 (https://github.com/moby/moby/pull/51737). */
  readonly Identity?: { readonly Build?: readonly unknown[]; readonly Pull?: readonly unknown[] };
}

/**
 * Returns none for an image that was built on its host, although containerd's store gives it one (https://github.com/moby/moby/issues/48747).
 * @param reportsIdentity the engine would say so if it had pulled the image
 */
export function registryDigests(image: InspectedImage, reportsIdentity = false): string[] {
  const { RepoDigests, Config, Descriptor, Identity } = image;
  const references = RepoDigests ?? [];
  const wasPulled = (Identity?.Pull ?? []).length > 0;
  // containerd's store takes the references from an image when a pull moves its tag.
  if (wasPulled && references.length === 0 && Descriptor?.digest !== undefined) return [Descriptor.digest];
  const namesRepository = references.some((reference) => reference.includes('/'));
  const isComposeBuild = Config?.Labels?.['com.docker.compose.project'] !== undefined;
  // Only BuildKit records its builds.
  const seemsBuilt = !namesRepository && (isComposeBuild || reportsIdentity);
  const wasBuilt = (Identity?.Build ?? []).length > 0 || seemsBuilt;
  if (Descriptor !== undefined && wasBuilt && !wasPulled) return [];
  return [...new Set(references.flatMap((reference) => reference.split('@')[1] ?? []))].sort();
}

/** @throws Docker's errors */
async function readDigests(docker: Docker, id: string): Promise<string[]> {
  const image: InspectedImage = await docker.getImage(id).inspect();
  const mayLackIdentity = image.Descriptor !== undefined && image.Identity === undefined;
  if (!mayLackIdentity) return registryDigests(image);
  const { ApiVersion } = await docker.version();
  return registryDigests(image, ApiVersion.localeCompare(IDENTITY_API, 'en', { numeric: true }) >= 0);
}

/** By image ID, for as long as a container uses the image. */
const knownOn = oncePer(
  (_docker: Docker) => new Map<string, { readonly at: number; readonly digests: readonly string[] }>(),
);

/** Adds the digests to the containers of applications. A failed read leaves them out, and is repeated the next time. */
export async function withDigests(
  connection: HostConnection,
  containers: readonly ListedContainer[],
): Promise<ListedContainer[]> {
  const docker = await connection.docker();
  const known = knownOn(docker);
  const now = performance.now();
  const used = new Set(containers.flatMap(({ own, imageId }) => (own ? [] : (imageId ?? []))));
  for (const [id, { at }] of known) if (!used.has(id) || now - at > KEPT_MS) known.delete(id);
  const unread = [...used].filter((id) => !known.has(id));
  await inTime(
    READ_MS,
    eachContainer(unread, async (id) => {
      const digests = await readDigests(docker, id).catch(() => undefined);
      if (digests !== undefined) known.set(id, { at: now, digests });
    }),
  );
  return containers.map((container) => ({
    ...container,
    ...defined({ digests: known.get(container.imageId ?? '')?.digests }),
  }));
}
