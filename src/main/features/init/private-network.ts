/** Finds a private network over which all hosts reach each other. Changes nothing. */

import PQueue from 'p-queue';
import { privateCandidates } from '../../../shared/features/inventory/advertise.js';
import type { Host } from '../../../shared/topology/types.js';
import { LARGE_CLUSTER } from '../../../shared/values/index.js';
import type { HostConnection } from '../../host/types.js';
import { withHosts } from '../../host/with-host.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { sendInNamespaces } from '../../probes/from-namespace.js';
import { readSshPort } from '../../probes/ssh-port.js';
import { HOSTS_AT_ONCE, interfaceAddresses } from './addresses.js';

const SECONDS = 3;
/** In a large cluster, each address is tried from this many hosts. */
const SAMPLE = 3;

interface Target {
  readonly address: string;
  /** The port of its sshd, which the host's firewall admits. */
  readonly port: number;
}

/** Returns the targets that a host does not reach. A refused connection has reached the other host too. */
async function missedBy(connection: HostConnection, targets: readonly Target[]): Promise<Target[]> {
  const run = async (script: string, args: readonly string[]) =>
    (await connection.script(script, args)).stdout;
  const probes = targets.map((target) => ({ host: connection.host.name, ...target }));
  const outcomes = await sendInNamespaces(run, new Map(), probes, SECONDS);
  return targets.filter((_, index) => !['open', 'refused'].includes(outcomes[index]?.result ?? ''));
}

/**
 * Returns each host's private address, in order; undefined if some host has none that the others reach.
 * @param jumps further hosts, which only lead to these
 * @throws errors of the connections
 */
export async function findPrivateNetwork(
  { connections }: Pick<ClusterOperations, 'connections'>,
  hosts: readonly Host[],
  signal: AbortSignal,
  jumps: readonly Host[] = [],
): Promise<string[] | undefined> {
  const queue = new PQueue({ concurrency: HOSTS_AT_ONCE });
  return await connections.use({ hosts: [...hosts, ...jumps] }, signal, (context) =>
    withHosts(hosts, context, async (connectionOf) => {
      const read = await queue.addAll(
        hosts.map(({ name, address }) => async () => {
          const connection = await connectionOf(name);
          const [addresses, port] = await Promise.all([
            interfaceAddresses(connection),
            readSshPort(connection),
          ]);
          return { address, addresses, port };
        }),
      );
      const candidates = privateCandidates(read).map((own, index) =>
        own.map((address) => ({ address, port: read[index]?.port ?? 22 })),
      );
      if (candidates.some((own) => own.length === 0)) return undefined;
      const senders = hosts.length > LARGE_CLUSTER ? hosts.slice(0, SAMPLE) : hosts;
      const missed = await queue.addAll(
        senders.map(
          ({ name }, index) =>
            async () =>
              await missedBy(await connectionOf(name), candidates.toSpliced(index, 1).flat()),
        ),
      );
      const unreached = new Set(missed.flat());
      const chosen = candidates.flatMap((own) => own.find((one) => !unreached.has(one))?.address ?? []);
      return chosen.length === hosts.length ? chosen : undefined;
    }),
  );
}
