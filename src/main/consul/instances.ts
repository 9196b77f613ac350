/** The service instances of one node, at its agent and in the catalog: https://developer.hashicorp.com/consul/api-docs/agent/service */
import { z } from 'zod';
import type { HttpResponse } from '../host/types.js';
import type { Asking } from './acl.js';
import { serviceEntry } from './service-instance.js';

const instance = serviceEntry
  .extend({ Meta: z.record(z.string(), z.string()).nullish() })
  .transform(({ ID, Service, Address, Port, Meta }) => ({
    id: ID,
    name: Service,
    /** Empty if it is the node's. */
    address: Address,
    port: Port,
    meta: Meta ?? {},
  }));
export type NodeInstance = z.output<typeof instance>;

const byId = z.record(z.string(), instance);
const agentAnswer = byId.transform((value) => Object.values(value));
const catalogAnswer = z
  .object({ Services: byId.nullish() })
  .nullable()
  .transform((value) => Object.values(value?.Services ?? {}));

export interface InstancesApi {
  /** Returns the instances that are registered with this agent. */
  agentInstances(): Promise<NodeInstance[]>;
  /** Returns a node's instances in the catalog, as the leader has them. */
  catalogInstances(node: string): Promise<NodeInstance[]>;
  /** Removes an instance from this agent, which tells the servers. Does nothing if the agent does not have it. */
  deregisterAtAgent(id: string): Promise<void>;
  /** Removes an instance from the catalog; an agent that still has it registers it again. Does nothing if it is not there. */
  deregisterInCatalog(node: string, id: string): Promise<void>;
}

/** Older versions report an unknown instance as an ordinary error. */
const isUnknown = ({ status, body }: HttpResponse): boolean =>
  status === 404 || /unknown service/i.test(body);

/** Returns the client's methods for the instances of a node. */
export function instanceMethods({ send, get, refuse }: Asking): InstancesApi {
  const remove = async (path: string, body?: string): Promise<void> => {
    const response = await send('PUT', path, body);
    if (response.status !== 200 && !isUnknown(response)) refuse(path, response);
  };
  return {
    agentInstances: () => get(agentAnswer, '/v1/agent/services'),
    catalogInstances: (node) => get(catalogAnswer, `/v1/catalog/node/${encodeURIComponent(node)}`),
    deregisterAtAgent: (id) => remove(`/v1/agent/service/deregister/${encodeURIComponent(id)}`),
    deregisterInCatalog: (node, id) =>
      remove('/v1/catalog/deregister', JSON.stringify({ Node: node, ServiceID: id })),
  };
}
