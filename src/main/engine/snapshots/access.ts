/** Checks during planning whether the servers can provide the plan's snapshots. */

import { MANAGEMENT_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { SnapshotRefusal, SnapshotSource } from '../../../shared/plan/snapshot-source.js';
import type { Plan } from '../../../shared/plan/types.js';
import { english } from '../../../shared/text/index.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { apiEndpoint } from '../../consul/client.js';
import { Absent } from '../../consul/refusals.js';
import { AWAITS_ENTRY, NEXT_ENTRY } from '../../consul/snapshot.js';
import type { HostConnection } from '../../host/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { allInOrder } from '../../lib/concurrent.js';
import { retry } from '../../lib/wait.js';
import { verifiedAgent } from '../agents/verified-agent.js';
import type { ClusterSecrets } from '../secrets/index.js';

const FORBIDDEN = 403;

/** Repeats a stale snapshot that Raft refuses because its server has just rejoined. */
export const afterNextEntry = <T>(signal: AbortSignal, take: () => Promise<T>): Promise<T> =>
  retry({ ...NEXT_ENTRY, signal, isTransient: (error) => refusalOf(error) === 'servers-changed' }, take);

/** Makes the cheapest request that fails as the snapshot would. @throws RaftyardError */
async function probe(
  connection: HostConnection,
  { server, through, stale, diverged }: SnapshotSource,
  secrets: ClusterSecrets | undefined,
  signal: AbortSignal,
): Promise<void> {
  const { node: name, container } = through ?? server;
  const api = verifiedAgent(
    connection,
    { name, container, role: 'server' },
    secrets,
    MANAGEMENT_TOKEN,
    signal,
  );
  // A copy of a returned server's files would lack the writes that its new leader has overwritten, so its snapshot is worth the wait.
  if (stale && diverged && (await api.leader()) !== '')
    await afterNextEntry(signal, () => api.snapshot({ stale }));
  // Only the snapshot request itself shows whether a server without a leader has any state; the body is not read.
  else if (stale) await api.snapshot({ stale, ...(through === undefined ? {} : { from: server }) });
  else {
    const { address, port } = apiEndpoint(connection.host);
    await allInOrder([
      connection.forward(address ?? '127.0.0.1', port).then((channel) => channel.destroy()),
      secrets === undefined ? undefined : api.self(),
    ]);
  }
}

/** Maps an error to a refusal; undefined for a possibly transient error, which must not cause the snapshot to be skipped. */
function refusalOf(error: unknown): SnapshotRefusal | undefined {
  if (!(error instanceof RaftyardError)) return undefined;
  if (error.code === 'forwarding-refused') return 'no-forwarding';
  if (error instanceof Absent && error.status === FORBIDDEN) return 'token-rejected';
  // Raft's own errors, which Consul returns with status 500. Without a leader they are permanent.
  const text = english(error.text);
  if (AWAITS_ENTRY.test(text)) return 'servers-changed';
  return /nothing new to snapshot/.test(text) ? 'no-state' : undefined;
}

/** Returns the hosts whose servers will refuse the snapshots that a plan saves before it deletes data. */
export async function snapshotRefusals(
  topology: Topology,
  { steps }: Plan,
  context: HostContext,
  secrets: ClusterSecrets | undefined | null,
): Promise<Readonly<Record<string, SnapshotRefusal>>> {
  const refused: Record<string, SnapshotRefusal> = {};
  for (const { host, action } of steps) {
    if (action.kind !== 'snapshot' || action.source === undefined) continue;
    const { source, acl } = action;
    const ended = new AbortController();
    const signal = AbortSignal.any([ended.signal, ...(context.signal === undefined ? [] : [context.signal])]);
    try {
      await withHost(hostOf(topology, host), context, (connection) =>
        probe(connection, source, acl ? (secrets ?? undefined) : undefined, signal),
      );
    } catch (error) {
      const refusal = refusalOf(error);
      if (refusal !== undefined) refused[host] = refusal;
    } finally {
      ended.abort();
    }
  }
  context.signal?.throwIfAborted();
  return refused;
}
