/** The Node.js image that runs the registrar. */

import { companionImage } from '../../../desired/companion.js';
import type { Topology } from '../../../topology/types.js';

/** The official image, at a fixed version. Changing it recreates the registrars of existing clusters. */
export const REGISTRAR_IMAGE = 'node:24.22.1-alpine3.24';

/** The first default, and the only one that exists for 32-bit ARM. */
export const FORMER_REGISTRAR_IMAGE = 'node:22.22.2-alpine3.23';

/** The defaults of earlier releases, newest first. They stay in use on hosts that cannot get the current one. */
export const FORMER_REGISTRAR_IMAGES: readonly string[] = ['node:24.22.0-alpine3.24', FORMER_REGISTRAR_IMAGE];

/** Returns the registrar's image and how to pull it; undefined if the document does not register containers. */
export function registrarImage(topology: Topology): Pick<Topology, 'image' | 'pull'> | undefined {
  const { registerContainers } = topology;
  return registerContainers && companionImage(topology, registerContainers.image ?? REGISTRAR_IMAGE);
}
