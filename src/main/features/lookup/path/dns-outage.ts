/** Gives a broken DNS hop the cause that `status` finds on the container's host. */
import { hooks } from '../../../../shared/capabilities/contract/index.js';
import { firstBroken, type PathHop } from '../../../../shared/live/lookup-path.js';
import { type DnsOutage, outageHint, outageMessage } from '../../../../shared/probes/dns-outage.js';
import { visibleIn } from '../../../../shared/reading.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { attempt } from '../../../consul/reading.js';
import { MAIN_PARTS } from '../../../engine/capabilities.js';
import { containersOn } from '../../../engine/observe/containers.js';
import type { HostConnection } from '../../../host/types.js';
import { scriptRunner } from '../../../probes/unprompted.js';

/** Returns the address at which an outage hits containers with name servers of their own; undefined if it hits none. */
function addressOf(outage: DnsOutage): string | undefined {
  if (outage.cause === 'firewall') return outage.address;
  if (outage.cause === 'address-lost') return outage.bridge.address;
  return outage.cause === 'file-replaced' ? undefined : outage.from;
}

/**
 * A hop keeps its general advice if the host cannot be read, or the container is not affected.
 * @param container.ownDns the name servers with which it was created
 */
export async function withDnsOutage(
  hops: readonly PathHop[],
  topology: Topology,
  connection: HostConnection,
  container: { readonly ownDns: readonly string[]; readonly isCutOff?: boolean } | undefined,
): Promise<readonly PathHop[]> {
  const broken = firstBroken(hops);
  const isBeforeAgent = broken?.kind === 'resolver' || broken?.kind === 'forwarder';
  const [reader] = hooks(MAIN_PARTS, 'health').flatMap(({ containerDns }) => containerDns ?? []);
  if (!isBeforeAgent || container === undefined || container.isCutOff || !reader?.isEnabled(topology))
    return hops;
  const read = visibleIn(
    await attempt(reader.read(topology, connection, scriptRunner(connection, true), containersOn)),
  );
  const { outage, optIn } = (read && visibleIn(read)) ?? {};
  if (outage === undefined) return hops;
  const { ownDns } = container;
  const isAffected =
    ownDns.length > 0
      ? ownDns.some((one) => one === addressOf(outage))
      : optIn === undefined && outage.cause !== 'former-address';
  if (!isAffected) return hops;
  const { likely: _likely, ...proven } = broken;
  const explained = {
    ...proven,
    message: outageMessage(connection.host.name, outage),
    next: outageHint(outage),
  };
  return hops.map((hop) => (hop === broken ? explained : hop));
}
