/** The CoreDNS image that runs the resolver. */
import { companionImage } from '../../../desired/companion.js';
import type { Topology } from '../../../topology/types.js';

/** The official image, at a fixed version. Changing it replaces the resolvers of existing clusters. */
export const RESOLVER_IMAGE = 'coredns/coredns:1.14.7';

/** Returns the resolver's image and how to pull it; undefined if the document has no resolver. */
export const resolverImage = (topology: Topology): Pick<Topology, 'image' | 'pull'> | undefined =>
  topology.dns?.resolver === true
    ? companionImage(topology, topology.dns.image ?? RESOLVER_IMAGE)
    : undefined;
