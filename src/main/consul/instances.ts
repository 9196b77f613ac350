/** The service instances of one node, at its agent and in the catalog: https://developer.hashicorp.com/consul/api-docs/agent/service */
import { z } from 'zod';
import { NOTES_PREFIX } from '../../shared/desired/services.js';
import type { RegisteredService } from '../../shared/desired/types.js';
import { isClaimId, withoutClaims } from '../../shared/values/claims.js';
import type { HttpResponse } from '../host/types.js';
import { list } from './list.js';
import { nodePath } from './lookup.js';
import type { Requester } from './requester.js';
import { instanceOf, serviceEntry } from './service-instance.js';

const instance = serviceEntry
  // `Meta`: since 1.0.7.
  .extend({ Meta: z.record(z.string(), z.string()).nullish() })
  .transform((entry) => {
    // The address as registered, which is empty for that of the node.
    const { id, service, port, address, tags } = instanceOf({ Node: '', Address: '' }, entry);
    return { id, name: service, port, address, tags, meta: entry.Meta ?? {} };
  });
export type NodeInstance = Omit<z.output<typeof instance>, 'tags'>;

const byId = z.record(z.string(), instance);
const agentAnswer = byId.transform((value) => withoutClaims(Object.values(value)));
const catalogAnswer = z
  .object({ Services: byId.nullish() })
  .nullable()
  .transform((value) => withoutClaims(Object.values(value?.Services ?? {})));
const registration = serviceEntry.extend({
  /** Empty for an ordinary service; otherwise a proxy or gateway of the service mesh. */
  Kind: z.string().default(''),
  SocketPath: z.string().default(''),
  Proxy: z.object({ DestinationServiceID: z.string().default('') }).nullish(),
});
const registrationsAnswer = z
  .object({
    Node: z.object({ Node: z.string(), Address: z.string() }).nullable(),
    Services: z.record(z.string(), registration).nullish(),
  })
  .nullable()
  .transform((value) => {
    const node = value?.Node;
    if (node == null) return null;
    const all = Object.values(value?.Services ?? {}).filter(({ ID }) => !isClaimId(ID));
    const proxied = new Set(all.map((entry) => entry.Proxy?.DestinationServiceID));
    return all.map((entry) => ({
      ...instanceOf(node, entry),
      /** Callers connect to its address and port, not through the service mesh or a Unix socket. */
      direct: entry.Kind === '' && entry.SocketPath === '' && !proxied.has(entry.ID),
    }));
  });
const notesAnswer = list(z.object({ ServiceID: z.string(), Notes: z.string().catch('') }));

export interface InstancesApi {
  /** Returns the instances that are registered with this agent. */
  agentInstances(): Promise<z.output<typeof instance>[]>;
  /** Returns only their IDs and service names. */
  agentServices(): Promise<readonly { readonly id: string; readonly service: string }[]>;
  /** Returns a node's services from the catalog, without `consul` itself; notes of checks not created by Raftyard are left out. */
  registeredServices(node: string): Promise<RegisteredService[]>;
  /** Returns a node's instances in the catalog, as the leader has them. */
  catalogInstances(node: string): Promise<NodeInstance[]>;
  /** Returns a node's instances as any server has them; null if the node is not registered, or ACLs hide it. */
  nodeRegistrations(node: string): Promise<z.output<typeof registrationsAnswer>>;
  /** Deregisters an instance at this agent, which syncs the change to the servers. Does nothing if the agent does not have it. */
  deregisterAtAgent(id: string): Promise<void>;
  /** Removes an instance from the catalog; an agent that still has it registers it again. Does nothing if it is not there. */
  deregisterInCatalog(node: string, id: string): Promise<void>;
}

/** Older versions report an unknown instance as an ordinary error. */
const isUnknown = ({ status, body }: HttpResponse): boolean =>
  status === 404 || /unknown service/i.test(body);

/** Returns the client's methods for the instances of a node. */
export function instanceMethods({ send, get, refuse }: Requester): InstancesApi {
  const remove = async (path: string, body?: string): Promise<void> => {
    const response = await send('PUT', path, body);
    if (response.status !== 200 && !isUnknown(response)) refuse(path, response);
  };
  const agentInstances = () => get(agentAnswer, '/v1/agent/services');
  return {
    agentInstances,
    agentServices: async () => (await agentInstances()).map(({ id, name }) => ({ id, service: name })),
    async registeredServices(node) {
      const [found, checks] = await Promise.all([
        get(catalogAnswer, `${nodePath(node)}?stale`),
        get(notesAnswer, `/v1/health/node/${encodeURIComponent(node)}?stale`),
      ]);
      const notesOf = (id: string): string[] =>
        checks
          .filter(({ ServiceID, Notes }) => ServiceID === id && Notes.startsWith(NOTES_PREFIX))
          .map(({ Notes }) => Notes)
          .sort();
      return found
        .filter(({ name }) => name !== 'consul')
        .map((service) => ({ ...service, checks: notesOf(service.id) }));
    },
    catalogInstances: (node) => get(catalogAnswer, nodePath(node)),
    nodeRegistrations: (node) => get(registrationsAnswer, `${nodePath(node)}?stale`),
    deregisterAtAgent: (id) => remove(`/v1/agent/service/deregister/${encodeURIComponent(id)}`),
    deregisterInCatalog: (node, id) =>
      remove('/v1/catalog/deregister', JSON.stringify({ Node: node, ServiceID: id })),
  };
}
