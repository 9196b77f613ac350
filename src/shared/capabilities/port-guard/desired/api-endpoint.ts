/** Where a container on a bridge network reaches the HTTP API of its host's agent. */
import { API_PORT } from '../../../consul/index.js';
import type { Bridge } from '../../../desired/discovered.js';
import type { Topology } from '../../../topology/types.js';
import { endpoint } from '../../../values/index.js';

/** The part of a host's facts that {@link containerEndpoint} needs. */
export interface BridgeOnHost {
  readonly host: string;
  readonly containerApi?: { readonly bridge?: Bridge };
}

/** Returns whether containers on bridge networks can reach the API. With TLS, `api: exposed` keeps plain HTTP on loopback. */
export const servesContainers = ({ api, secure }: Pick<Topology, 'api' | 'secure'>): boolean =>
  api === 'containers' || (api === 'exposed' && !secure.tls);

/**
 * Returns the `host:port` at which the containers of a host reach its agent over plain HTTP; undefined if the document does not let them
 * (see {@link servesContainers}), or if Docker has no default bridge there.
 */
export function containerEndpoint(
  topology: Pick<Topology, 'api' | 'secure' | 'hosts'>,
  facts: BridgeOnHost,
): string | undefined {
  if (!servesContainers(topology)) return undefined;
  const address =
    topology.api === 'containers'
      ? facts.containerApi?.bridge?.address
      : topology.hosts.find(({ name }) => name === facts.host)?.advertise;
  return address === undefined ? undefined : endpoint(address, API_PORT);
}
