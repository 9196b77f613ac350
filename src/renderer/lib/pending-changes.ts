/** Compares the open document with the version that its cluster has. Pure. */
import { sha256Hex } from '../../shared/digest.js';
import type { Topology } from '../../shared/topology/index.js';
import { DEPLOYED, differs, placedNodes } from '../../shared/topology/pending-changes.js';

const digests = new WeakMap<Topology, string>();

/** Returns a digest of everything that `pendingChanges` compares. It can be stored, unlike settings that may contain secrets. */
export function deployedDigest(topology: Topology): string {
  const known = digests.get(topology);
  if (known !== undefined) return known;
  const settings = Object.fromEntries(DEPLOYED.map(({ key }) => [key, topology[key]]));
  const nodes = placedNodes(topology).sort((a, b) => (a.node.name < b.node.name ? -1 : 1));
  const digest = sha256Hex(JSON.stringify([settings, topology.applications ?? [], nodes]));
  digests.set(topology, digest);
  return digest;
}

/** Returns a test for whether an edit changed a node's role or place, or added one of its services. */
export function editedNodes(before: Topology, after: Topology): (node: string, service?: string) => boolean {
  const [old, now] = [before, after].map(
    (topology) => new Map(placedNodes(topology).map((placed) => [placed.node.name, placed])),
  );
  return (name, service) => {
    const [a, b] = [old?.get(name), now?.get(name)];
    if (differs([a?.node.role, a?.place], [b?.node.role, b?.place])) return true;
    return service !== undefined && a?.services.some(({ id }) => id === service) !== true;
  };
}
