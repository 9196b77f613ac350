/** Values derived from the service keys that are passed to Consul. */

import { isMapping } from '../../topology/agent-config/values.js';
import type { Service } from '../../topology/types.js';

/**
 * Returns the names on which an agent needs write access to register services: their own, those of their sidecars, and the destinations of
 * proxies. Source: https://developer.hashicorp.com/consul/docs/connect/proxy/sidecar
 */
export const serviceNames = (services: readonly Service[]): string[] =>
  services.flatMap(({ name, connect, proxy }) => {
    const sidecar = connect?.['sidecar_service'];
    const more = isMapping(sidecar) ? [sidecar['name'] ?? `${name}-sidecar-proxy`] : [];
    return [name, ...more, proxy?.['destination_service_name']].filter((one) => typeof one === 'string');
  });

/** Returns the port that the catalog lists for a service: its only one, or the default of several; 0 if it has none. */
export const catalogPort = ({ port, ports = [] }: Service): number =>
  port ?? (ports.find((entry) => entry.default === true) ?? ports[0])?.port ?? 0;

/** Returns whether a service is in the part of the catalog that Raftyard reads; Consul Enterprise has others. */
export const isInDefaultScope = ({ namespace = 'default', partition = 'default' }: Service): boolean =>
  namespace === 'default' && partition === 'default';
