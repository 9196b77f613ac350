/** Finds the addresses that the guard keeps local on a host behind NAT. */

import { GOSSIP_PORT } from '../../../shared/consul/ports.js';
import type { LocalAddressFacts } from '../../../shared/plan/capability-data/port-guard.js';
import { formerAddress, hasAddress } from '../../../shared/plan/cluster/addresses.js';
import { existingContainer } from '../../../shared/plan/host/compare.js';
import { isSshAddressOwn } from '../../../shared/probes/host-addresses.js';
import { wanAddress } from '../../../shared/topology/create.js';
import { outsideAddress } from '../../../shared/topology/tunnel.js';
import type { Host } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import {
  addressOf,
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

/** Returns every address at which the document reaches a host. */
const documentAddresses = (host: Host): string[] => [
  host.address,
  host.advertise,
  outsideAddress(host),
  wanAddress(host),
  addressOf(host.tunnel?.endpoint ?? ''),
];

/** Returns whether NAT leads an address to this host alone, as far as the document shows. A gateway's also leads to other machines. */
function isTranslated({ connection: { host }, topology, facts }: InspectedHost, address: string): boolean {
  if (!isIpAddress(address) || isLoopback(address) || hasAddress(facts, address)) return false;
  const others = topology.hosts.filter(({ name }) => name !== host.name).flatMap(documentAddresses);
  const hasForwardedPort = host.tunnel?.endpoint !== undefined;
  if (hasForwardedPort || others.some((one) => sameAddress(one, address))) return false;
  // A private address at which nobody has logged in is more likely mistyped or outdated.
  return sameAddress(host.address, address)
    ? isSshAddressOwn(host, facts, topology.hosts)
    : isPublicAddress(address);
}

/** Returns the advertise address, and the one that the agent has until it moves, if they are behind NAT. */
export function addressesBehindNat(inspection: InspectedHost) {
  const { connection, node, facts } = inspection;
  // Without systemd, a reboot would lose the route.
  if (node === undefined || !facts.systemd || facts.addresses.length === 0) return {};
  // With a tunnel, callers that have this address fixed still need it.
  const advertise = outsideAddress(connection.host);
  const moved = formerAddress(node, existingContainer(node, facts));
  const former = sameAddress(moved ?? '', advertise) ? undefined : moved;
  return defined({
    wanted: isTranslated(inspection, advertise) ? canonicalAddress(advertise) : undefined,
    former: former !== undefined && isTranslated(inspection, former) ? former : undefined,
  });
}

/** Returns whether a deployed host reaches itself at this address already, or that is unknown. A route could only break such paths. */
async function mayHaveHairpin({ connection, node, facts }: InspectedHost, address: string): Promise<boolean> {
  if (facts.agent === undefined) return node !== undefined && existingContainer(node, facts) !== undefined;
  const probe = { host: facts.host, address, port: GOSSIP_PORT };
  const [outcome] = await connectToAll(scriptRunner(connection), [probe]);
  return outcome?.result === 'open' || outcome?.result === 'untested';
}

/** Returns whether a new route for this address cuts nothing off. */
async function isSafeToRoute(inspection: InspectedHost, address: string): Promise<boolean> {
  const { connection, options } = inspection;
  const [[route], login] = await Promise.all([
    readRoutes(scriptRunner(connection), [address]),
    readSshLogin(connection, options),
  ]);
  // An address on the host's own link is a neighbor's, for which the host would then answer.
  const isBeyondGateway = route?.gateway !== undefined;
  const isOperators = sameAddress(login?.client ?? '', address);
  return isBeyondGateway && !isOperators && !(await mayHaveHairpin(inspection, address));
}

/**
 * Returns undefined if the host neither has nor needs such a route.
 * @param all the output of {@link LOCAL_ADDRESS_SCRIPT}
 */
export async function localAddressFacts(
  inspection: InspectedHost,
  all: Sections,
): Promise<LocalAddressFacts | undefined> {
  const addresses = listIn(all, 'local_addresses', isIpAddress);
  const ifSafe = async (address: string | undefined): Promise<string | undefined> => {
    if (address === undefined || addresses.includes(address)) return address;
    return (await isSafeToRoute(inspection, address)) ? address : undefined;
  };
  const behindNat = addressesBehindNat(inspection);
  const [wanted, former] = await Promise.all([ifSafe(behindNat.wanted), ifSafe(behindNat.former)]);
  if (addresses.length === 0 && (wanted ?? former) === undefined) return undefined;
  const installed = addresses.length > 0 ? { addresses, api: all.has('guards_api') } : undefined;
  return { ...defined({ installed, wanted, former }), isSet: all.has('local_routes') };
}
