/** Finds the containers behind a service that a lookup misses. */
import { containerNotes } from '../../../shared/capabilities/registrar/live/lookup.js';
import type { LookupResult } from '../../../shared/live/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import type { LookupFindings } from '../contract.js';
import { readHosts } from './containers.js';

/**
 * Returns notes on containers that were skipped or registered under another name. That takes a login on every host of the datacenter, so
 * it is done only if too few instances are registered.
 * @throws RaftyardError cancelled
 */
export async function missingContainers(
  { topology, context }: ClusterAccess,
  { question, datacenter, instances, http, wait }: LookupResult,
): Promise<LookupFindings> {
  const isShort = http.problem === undefined && instances.length < (wait?.minHealthy ?? 1);
  if (question.kind !== 'service' || !isShort) return { notes: [] };
  const service = question.service.toLowerCase();
  const nodes = allNodes(topology).filter((one) => one.datacenter.name === datacenter);
  const hosts = await readHosts(topology, nodes, context, {
    isWanted: ({ names, services }) =>
      [...names, ...services.map(({ Name }) => Name.toLowerCase())].includes(service),
  });
  return { notes: containerNotes(service, hosts) };
}
