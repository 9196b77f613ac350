/** The Node.js image that runs the registrar. */
import type { Topology } from '../../../topology/types.js';
import { pullReference, registryOf } from '../../../values/index.js';

/** The official image, at a fixed version. Changing it recreates the registrars of existing clusters. */
export const REGISTRAR_IMAGE = 'node:22.22.2-alpine3.23';

/**
 * Returns the registrar's image and how to pull it; undefined if the document does not register containers. It comes from the same mirror
 * as Consul's. The login is used only if both come from one registry: no other registry may receive the password.
 */
export function registrarImage({
  image: consul,
  pull,
  registerContainers,
}: Topology): Pick<Topology, 'image' | 'pull'> | undefined {
  if (registerContainers === undefined) return undefined;
  const { image = REGISTRAR_IMAGE } = registerContainers;
  const registry = (reference: string): string => registryOf(pullReference(reference, pull?.mirror));
  return pull !== undefined && registry(image) === registry(consul) ? { image, pull } : { image };
}
