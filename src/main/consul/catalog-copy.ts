/** Reads the catalog as one server or as the leader has it, in a form that can be compared. */
import { z } from 'zod';
import { oncePer } from '../../shared/memo.js';
import { list } from './list.js';
import type { Requester } from './requester.js';
import { checksAnswer, type HealthCheck, instancesAnswer, servicesAnswer } from './schemas.js';
import { serviceEntry } from './service-instance.js';

/** `name` is that of the service, or of the node for a node's check. */
type Entry = readonly [identity: string, { readonly name: string; readonly state: string }];

export type CatalogEntries = ReadonlyMap<Entry[0], Entry[1]>;

/** One answer. Parsing it costs more than requesting it, so that waits until it differs from another server's. */
interface CatalogPart {
  readonly body: string;
  entries(): Promise<readonly Entry[]>;
}

export type CatalogCopy = readonly CatalogPart[];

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

/** A large answer takes a third of the time then. */
const compiled = oncePer((schema: z.ZodType) => z.compile(schema));

const failingIn = (checks: readonly HealthCheck[]): Entry[] =>
  checks.map(({ service, node, check, status }) => entry(service || node, [node, check], status));

export function catalogCopyMethods({ send, readInSteps, refuse }: Requester): CatalogCopyApi {
  async function part<S extends z.ZodType>(
    schema: S,
    path: string,
    entriesIn: (answer: z.output<S>) => Entry[],
  ): Promise<CatalogPart> {
    const response = await send('GET', path);
    if (response.status !== 200) return refuse(path, response);
    let entries: Promise<Entry[]> | undefined;
    return {
      body: response.body,
      entries: () => (entries ??= readInSteps(compiled(schema) as S, path, response).then(entriesIn)),
    };
  }
  return {
    wholeCatalog: async (consistency) => [
      await part(nodesAnswer, `/v1/internal/ui/nodes?${consistency}`, (nodes) =>
        nodes.filter(({ PeerName }) => !PeerName).flatMap(instancesOn),
      ),
    ],
    catalogOutline: (consistency) =>
      Promise.all([
        part(servicesAnswer, `/v1/catalog/services?${consistency}`, (services) =>
          Object.entries(services).map(([name, tags]) => [name, { name, state: tags.toSorted().join() }]),
        ),
        // The leader registers the servers of a cluster that joins, but those never receive the earlier ones.
        part(instancesAnswer, `/v1/catalog/service/consul?${consistency}`, (servers) =>
          servers.map(({ service, node }) => entry(service, [node])),
        ),
        part(checksAnswer, `/v1/health/state/critical?${consistency}`, failingIn),
        part(checksAnswer, `/v1/health/state/warning?${consistency}`, failingIn),
      ]),
  };
}

/** Returns whether two servers gave the same answers, byte for byte. Others may still have the same entries. */
export const isSameCopy = (one: CatalogCopy, other: CatalogCopy): boolean =>
  one.length === other.length && one.every(({ body }, index) => body === other[index]?.body);

/** @throws RaftyardError consul-api for an answer that cannot be parsed */
export const entriesOf = async (copy: CatalogCopy): Promise<CatalogEntries> =>
  new Map((await Promise.all(copy.map((part) => part.entries()))).flat());
