/** Fills `access.unregistered`, which scripts read in reports, from the reading of the catalog. */
import type { CatalogEvidence } from '../../../../shared/doctor/catalog/evidence.js';
import type { InspectedAgent } from '../../../../shared/live/inspection.js';
import { mapReading, visibleIn } from '../../../../shared/reading.js';

function unregisteredAt({ node, datacenter }: InspectedAgent, catalog: CatalogEvidence) {
  const own = catalog.agents.find((one) => one.node === node);
  const services = own && visibleIn(own.services);
  // An empty list proves nothing, because ACLs may hide all of the agent's services.
  if (own === undefined || !services?.length) return undefined;
  const nodes = catalog.datacenters.find(({ name }) => name === datacenter)?.nodes;
  const lacksNode = nodes?.state === 'complete' && !nodes.value.some(({ name }) => name === node);
  return (lacksNode ? services : visibleIn(own.unsynced)?.onlyAtAgent)?.map(({ id }) => id);
}

/** Returns the agent with the IDs of its services that the catalog lacks, if its access was tested. */
export const withUnregistered = (agent: InspectedAgent, catalog: CatalogEvidence): InspectedAgent => ({
  ...agent,
  access:
    agent.access &&
    mapReading(agent.access, (access) => ({ ...access, unregistered: unregisteredAt(agent, catalog) })),
});
