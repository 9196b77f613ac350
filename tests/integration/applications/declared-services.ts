/** Services to declare on the first node of a document. */
import type { Service, ServiceCheck, Topology } from '../../../src/shared/topology/types.js';

export const HOST = 'docker01';
export const NODE = 'node1';
export const CONTAINER = 'consul01';

/** The timeout is long, so that only a stopped server makes a check critical, and not a busy machine. */
export const check = (of: ServiceCheck): ServiceCheck => ({ interval: '1s', timeout: '20s', ...of });
export const HTTP = check({ http: 'http://127.0.0.1:8081/health' });
export const service = (name: string, change: Partial<Service> = {}): Service => ({
  name,
  id: name,
  tags: [],
  meta: {},
  checks: [],
  ...change,
});
export const WEB = service('web', {
  id: 'web-1',
  port: 8081,
  tags: ['v1'],
  meta: { version: '1' },
  checks: [HTTP],
});

/** The document with these services on its first node. */
export function withServices(
  topology: Topology,
  services: readonly Service[],
  change: Partial<Topology> = {},
): Topology {
  return {
    ...topology,
    ...change,
    datacenters: topology.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map((node) =>
        node.name === NODE && services.length > 0 ? { ...node, services } : node,
      ),
    })),
  };
}
