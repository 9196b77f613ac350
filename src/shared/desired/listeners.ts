/** The addresses on which an agent listens for its capabilities, and for its host's `listen`. */

import type { Placement } from '../capabilities/contract/desired.js';
import { combined, hooks } from '../capabilities/contract/index.js';
import { movedApi, PROTOCOLS, type Protocol, portOf } from '../topology/listen.js';
import { addressOf, isUnspecified } from '../values/index.js';
import { DESIRED_PARTS } from './capabilities.js';
import { bridgeAddress, bridgeOn, LOW_PORTS, readsVariable } from './discovered.js';
import type { AgentListeners } from './types.js';

/** Returns the variable with which `consul` in the container finds an API that is not on port 8500. */
export const apiVariable = (address: string): string => `CONSUL_HTTP_ADDR=${address}`;

/** Returns the addresses of a protocol, with those that Raftyard and `api` need. */
function addressesOf(protocol: Protocol, { topology, host, found }: Placement): string[] {
  const written = (host.listen?.[protocol] ?? []).map(addressOf);
  const everywhere = written.find(isUnspecified);
  if (everywhere !== undefined) return [everywhere];
  const own = protocol === 'http' || protocol === 'https' ? ['127.0.0.1'] : [];
  const bridge =
    protocol === 'http' && topology.api === 'containers' ? [bridgeAddress(bridgeOn(host, found))] : [];
  return [...new Set([...own, ...written, ...bridge])];
}

/** Returns `listen` as options, which override every file. */
function hostListeners(placement: Placement): AgentListeners {
  const { topology, host, family, found } = placement;
  const ports = PROTOCOLS.flatMap((protocol) => {
    const places = protocol === 'dns' && topology.dns !== undefined ? undefined : host.listen?.[protocol];
    return places === undefined ? [] : [{ protocol, port: places[0] === undefined ? -1 : portOf(places[0]) }];
  });
  const api = movedApi(host);
  const isLow = ports.some(({ port }) => port > 0 && port < 1024);
  return {
    settings: {},
    options: [
      ...(host.listen?.bind === undefined ? [] : [`-bind=${host.listen.bind}`]),
      ...ports.flatMap(({ protocol, port }) => {
        const key = protocol === 'grpcTls' ? 'grpc_tls' : protocol;
        const addresses = JSON.stringify(addressesOf(protocol, placement).join(' '));
        return [
          `-hcl=ports { ${key} = ${port} }`,
          ...(port < 0 ? [] : [`-hcl=addresses { ${key} = ${addresses} }`]),
        ];
      }),
    ],
    env: [
      ...(api === undefined ? [] : [apiVariable(api)]),
      ...(isLow && readsVariable(family, found?.get(host.name), LOW_PORTS) ? [LOW_PORTS] : []),
    ],
  };
}

export function agentListeners(placement: Placement): AgentListeners {
  const all = [...hooks(DESIRED_PARTS, 'listeners', 'dns'), hostListeners].map((listeners) =>
    listeners(placement),
  );
  const addresses = all.map(({ settings }) => settings.addresses).filter((some) => some !== undefined);
  return {
    settings: {
      ...combined(all.map(({ settings }) => settings)),
      ...(addresses.length === 0 ? {} : { addresses: combined(addresses) }),
    },
    options: all.flatMap(({ options }) => options),
    env: all.flatMap(({ env }) => env),
  };
}
