/** Reads the addresses that hosts could advertise. Changes nothing. */

import PQueue from 'p-queue';
import { type ErrorEnvelope, toEnvelope } from '../../../shared/errors.js';
import type { InterfaceAddress } from '../../../shared/features/inventory/advertise.js';
import type { Host } from '../../../shared/topology/types.js';
import { type HostConnection, withHost } from '../../host/index.js';
import { LINES_FUNCTION, sections } from '../../host/script-sections.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { ADDRESSES_SCRIPT, parseAddresses } from '../../probes/network.js';

export const HOSTS_AT_ONCE = 16;
const SCRIPT = `PATH=$PATH:/usr/sbin:/sbin
${LINES_FUNCTION}${ADDRESSES_SCRIPT}`;

/** @throws errors of the connection */
export const interfaceAddresses = async (connection: HostConnection): Promise<readonly InterfaceAddress[]> =>
  parseAddresses(sections((await connection.script(SCRIPT)).stdout));

/** Returns for each host its addresses, or why they could not be read. @throws if it is canceled */
export async function addressesOfHosts(
  cluster: ClusterOperations,
  hosts: readonly Host[],
  signal: AbortSignal,
): Promise<{ readonly addresses: readonly InterfaceAddress[]; readonly error?: ErrorEnvelope }[]> {
  const found = await cluster.connections.use({ hosts }, signal, (context) =>
    new PQueue({ concurrency: HOSTS_AT_ONCE }).addAll(
      hosts.map(
        (host) => () =>
          withHost(host, context, interfaceAddresses).then(
            (addresses) => ({ addresses }),
            (error: unknown) => ({ addresses: [], error: toEnvelope(error, host.name) }),
          ),
      ),
    ),
  );
  signal.throwIfAborted();
  return found;
}
