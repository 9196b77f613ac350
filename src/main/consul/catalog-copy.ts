/** Reads the catalog as one server or as the leader has it, in a form that can be compared. */
import { z } from 'zod';
import { list } from './list.js';
import type { Requester } from './requester.js';
import { checksAnswer, instancesAnswer, servicesAnswer } from './schemas.js';
import { serviceEntry } from './service-instance.js';

/** The entries of a catalog by their identity. `name` is that of the service, or of the node for a node's check. */
export type CatalogCopy = ReadonlyMap<string, { readonly name: string; readonly state: string }>;

/** `stale`: the server's own copy. `consistent`: that of a leader which a quorum has just confirmed. */
export type Consistency = 'stale' | 'consistent';

export interface CatalogCopyApi {
  /** Returns every instance with its address, tags and health, by the request of Consul's UI, which a proxy may not pass. */
  wholeCatalog(consistency: Consistency): Promise<CatalogCopy>;
  /** Returns the names, the checks that do not pass, and the servers' own instances. These stay small in a large catalog. */
  catalogOutline(consistency: Consistency): Promise<CatalogCopy>;
}

const nodesAnswer = list(
  z.object({
    Node: z.string(),
    Address: z.string(),
    /** Set for a node that was imported from another cluster. */
    PeerName: z.string().optional(),
    Services: list(serviceEntry),
    Checks: list(z.object({ ServiceID: z.string(), Status: z.string() })),
  }),
);

const entry = (name: string, identity: readonly string[], state: unknown = '') =>
  [JSON.stringify([name, ...identity]), { name, state: JSON.stringify(state) }] as const;

function instancesOn({ Node, Address, Services, Checks }: z.output<typeof nodesAnswer>[number]) {
  const failing = Checks.filter(({ Status }) => Status !== 'passing');
  return Services.map(({ ID, Service, Address: own, Port, Tags }) => {
    const health = failing.flatMap(({ ServiceID, Status }) => (['', ID].includes(ServiceID) ? Status : []));
    return entry(Service, [Node, ID], [own || Address, Port, Tags.toSorted(), [...new Set(health)].sort()]);
  });
}

export function catalogCopyMethods({ get }: Requester): CatalogCopyApi {
  return {
    async wholeCatalog(consistency) {
      const nodes = await get(nodesAnswer, `/v1/internal/ui/nodes?${consistency}`);
      return new Map(nodes.filter(({ PeerName }) => !PeerName).flatMap(instancesOn));
    },
    async catalogOutline(consistency) {
      const [services, servers, critical, warning] = await Promise.all([
        get(servicesAnswer, `/v1/catalog/services?${consistency}`),
        get(instancesAnswer, `/v1/catalog/service/consul?${consistency}`),
        get(checksAnswer, `/v1/health/state/critical?${consistency}`),
        get(checksAnswer, `/v1/health/state/warning?${consistency}`),
      ]);
      return new Map([
        ...Object.entries(services).map(([name, tags]) => entry(name, [], tags.toSorted())),
        // The leader registers the servers of a cluster that joins, but those never receive the earlier ones.
        ...servers.map(({ service, node }) => entry(service, [node])),
        ...[...critical, ...warning].map(({ service, node, check, status }) =>
          entry(service || node, [node, check], status),
        ),
      ]);
    },
  };
}
