/** Finds the addresses that the guard keeps local on a host behind NAT. */

import { GOSSIP_PORT } from '../../../shared/consul/ports.js';
import type { LocalAddressFacts } from '../../../shared/plan/capability-data/port-guard.js';
import { formerAddress, hasAddress } from '../../../shared/plan/cluster/addresses.js';
import { existingContainer } from '../../../shared/plan/host/compare.js';
import { isKnownAs, outsideAddress } from '../../../shared/topology/tunnel.js';
import { defined } from '../../../shared/values/defined.js';
import {
  canonicalAddress,
  isIpAddress,
  isLoopback,
  isPublicAddress,
  sameAddress,
} from '../../../shared/values/index.js';
import type { Sections } from '../../host/script-sections.js';
import { readRoutes } from '../../probes/routes.js';
import { readSshLogin } from '../../probes/ssh-port.js';
import { connectToAll } from '../../probes/tcp-trials.js';
import { scriptRunner } from '../../probes/unprompted.js';
import type { InspectedHost } from '../contract.js';
import { listIn } from './script-lists.js';

/** Read-only lines that follow the guard's functions and `value_of`. */
export const LOCAL_ADDRESS_SCRIPT = `local_addresses=$(value_of local_addresses)
if [ -n "$local_addresses" ]; then
  lines local_addresses "$local_addresses"
  lines guards_api "$(value_of guards_api)"
  if has_routes; then echo local_routes=set; fi
fi
`;

/** Returns the advertise address, and the one that the agent has until it moves, unless an interface or another host has them. */
export function addressesBehindNat({ connection, topology, node, facts }: InspectedHost) {
  const { name } = connection.host;
  // With a tunnel, callers that have this address fixed still need it.
  const advertise = outsideAddress(connection.host);
  const isBehindNat = (address: string): boolean =>
    isIpAddress(address) &&
    !isLoopback(address) &&
    !hasAddress(facts, address) &&
    !topology.hosts.some((other) => other.name !== name && isKnownAs(other, address));
  // Without systemd, a reboot would lose the route, and with it every check.
  if (node === undefined || !facts.systemd || facts.addresses.length === 0) return {};
  const moved = formerAddress(node, existingContainer(node, facts));
  const former = sameAddress(moved ?? '', advertise) ? undefined : moved;
  return defined({
    wanted: isBehindNat(advertise) ? canonicalAddress(advertise) : undefined,
    // A private one has more likely been lost.
    former: former !== undefined && isPublicAddress(former) && isBehindNat(former) ? former : undefined,
  });
}

/** Returns whether the provider leads the host's packets for this address back to its agent. */
async function hasHairpin({ connection, facts }: InspectedHost, address: string): Promise<boolean> {
  if (facts.agent === undefined) return false;
  const probe = { host: facts.host, address, port: GOSSIP_PORT };
  const [outcome] = await connectToAll(scriptRunner(connection), [probe]);
  return outcome?.result === 'open';
}

/** Returns whether a new route for this address cuts nothing off. */
async function isSafeToRoute(inspection: InspectedHost, address: string, filtersContainers: boolean) {
  const { connection, options } = inspection;
  const [[route], login] = await Promise.all([
    readRoutes(scriptRunner(connection), [address]),
    readSshLogin(connection, options),
  ]);
  // An address on the host's own link is a neighbor's, for which the host would then answer.
  const isBeyondGateway = route?.gateway !== undefined;
  const isOperators = sameAddress(login?.client ?? '', address);
  if (!isBeyondGateway || isOperators) return false;
  // Through a hairpin, containers reach their own host's ports past the firewall. With the route, it would stop them.
  return !(filtersContainers && (await hasHairpin(inspection, address)));
}

/**
 * Returns undefined if the host neither has nor needs such a route.
 * @param all the output of {@link LOCAL_ADDRESS_SCRIPT}
 * @param filtersContainers the host's firewall judges the packets of its containers
 */
export async function localAddressFacts(
  inspection: InspectedHost,
  all: Sections,
  filtersContainers: boolean,
): Promise<LocalAddressFacts | undefined> {
  const addresses = listIn(all, 'local_addresses', isIpAddress);
  const ifSafe = async (address: string | undefined): Promise<string | undefined> => {
    if (address === undefined || addresses.includes(address)) return address;
    return (await isSafeToRoute(inspection, address, filtersContainers)) ? address : undefined;
  };
  const behindNat = addressesBehindNat(inspection);
  const [wanted, former] = await Promise.all([ifSafe(behindNat.wanted), ifSafe(behindNat.former)]);
  if (addresses.length === 0 && (wanted ?? former) === undefined) return undefined;
  const installed = addresses.length > 0 ? { addresses, api: all.has('guards_api') } : undefined;
  return { ...defined({ installed, wanted, former }), isSet: all.has('local_routes') };
}
