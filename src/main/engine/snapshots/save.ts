/** Saves snapshots of Consul's state on this computer. */

import { existsSync } from 'node:fs';
import { statePath } from '../../../shared/desired/paths.js';
import { RaftyardError } from '../../../shared/errors.js';
import { gapOf, visibleIn } from '../../../shared/reading.js';
import type { SavedSnapshot } from '../../../shared/snapshots/index.js';
import type { SnapshotReason } from '../../../shared/snapshots/label.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import { serialiseTopology } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { requireReported } from '../../consul/self.js';
import type { HostContext } from '../../host/with-host.js';
import { pause, pollUntil } from '../../lib/wait.js';
import { keepSnapshot, newSnapshotPath, type SnapshotKeys } from '../../store/snapshots/index.js';
import { noteSavedElsewhere } from '../../store/snapshots/saved-elsewhere.js';
import type { ClusterAccess } from '../access/index.js';
import { openManagement } from '../access/management.js';
import { verifyOrigin } from '../access/snapshot-origin.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { readLineageId } from '../state/state-file.js';
import { describeDatacenter } from './describe.js';

export interface SnapshotRequest {
  /** Default: the document's first. */
  readonly datacenter?: string | undefined;
  /** Read from the most up-to-date server, without a leader. */
  readonly stale?: boolean | undefined;
  /** Default: `manual`. */
  readonly reason?: SnapshotReason | undefined;
  /** Document stored next to the archive; default: the one whose servers are queried. */
  readonly document?: Topology | undefined;
  /** File to write; absent: a new one in the store. */
  readonly out?: string | undefined;
  /** Encrypt the archive for the cluster's recovery kit. */
  readonly encrypt?: boolean | undefined;
  /** Kept beside the archive; absent if this computer's store is locked. */
  readonly keys?: SnapshotKeys | undefined;
  /** Called for each part of the record that could not be read. That does not stop a backup. */
  readonly onGap?: (note: Message) => void;
}

/** Returns the keys that encrypt for the cluster's recovery kit. @throws RaftyardError secrets-needed if there are none */
export function requireKit({ name }: Topology, keys: SnapshotKeys | undefined): SnapshotKeys {
  if (keys?.seal !== undefined) return keys;
  throw new RaftyardError('secrets-needed', msg`this computer has no recovery kit for ${name}`, {
    hint: msg`Create a recovery kit${suggest('make-kit')}, or restore one on this computer${suggest('restore-kit')}.`,
  });
}

/** Returns the server that has applied most of the Raft log; undefined if none answers. */
async function furthestServer(
  { routes, query }: ClusterAccess,
  datacenter: string,
): Promise<string | undefined> {
  const servers = routes.flatMap(({ node }) =>
    node?.role === 'server' && node.datacenter === datacenter ? node : [],
  );
  const found = await Promise.all(
    servers.map(({ name }) =>
      query({ node: name }, async ({ api }) => ({ name, self: await api.self() })).catch(() => null),
    ),
  );
  return found
    .filter((one) => one !== null)
    .map(({ name, self }) => ({ name, index: requireReported(self, 'raft').raft?.appliedIndex ?? 0 }))
    .sort((a, b) => b.index - a.index)[0]?.name;
}

/**
 * Saves a consistent snapshot of a datacenter, with its restore metadata.
 * @throws RaftyardError usage, blocked, secrets-needed, conflict, consul-api, io, cancelled, and connection errors
 */
export async function saveSnapshot(
  topology: Topology,
  {
    datacenter: wanted,
    stale = false,
    reason = 'manual',
    out,
    encrypt = false,
    keys,
    onGap,
    document = topology,
  }: SnapshotRequest,
  context: HostContext,
  secrets: ClusterSecrets | undefined | null,
): Promise<SavedSnapshot> {
  const seal = encrypt ? requireKit(topology, keys).seal : undefined;
  const cluster = openManagement(topology, context, secrets);
  const datacenter = await cluster.datacenter(wanted);
  const { consul, nodes, isLocal, hasLeader, hidesNodes, accessor } = await describeDatacenter(
    cluster,
    datacenter,
  );
  if (!stale && !hasLeader)
    throw new RaftyardError('consul-api', msg`the servers of ${datacenter} have no leader`, {
      hint: msg`Without a leader, you can save the state of a single server as a stale snapshot${suggest('snapshot-stale')}.`,
    });
  const [management, gap] = [visibleIn(accessor) ?? null, gapOf(accessor)];
  if (gap !== undefined && hasLeader)
    onGap?.(msg`Could not record which token is valid in the snapshot: ${gap.reason}`);
  if (consul === '' || hidesNodes)
    onGap?.(msg`Could not record all agents of ${datacenter}: ACLs may hide them from this token.`);
  const node = stale ? await furthestServer(cluster, datacenter) : undefined;
  return await cluster.manage({ datacenter, node }, async ({ api, place, asked: { login } }) => {
    // A login without root can still save a snapshot.
    const lineage = login && (await readLineageId(login, statePath(topology.workdir)).catch(() => null));
    // A name has the time in seconds, and a restore can follow a save within one.
    const takenAt = await pollUntil(
      { everyMs: 250, withinMs: 3000, signal: context.signal },
      async () => new Date().toISOString(),
      (at) =>
        out !== undefined ||
        !existsSync(newSnapshotPath({ cluster: topology, datacenter, takenAt: at }, encrypt)),
    );
    const record = {
      cluster: { id: topology.id, name: topology.name },
      ...(lineage == null ? {} : { lineage }),
      datacenter,
      takenAt,
      consul,
      stale,
      reason,
      nodes,
      ...(management === null ? {} : { managementToken: management }),
      ...(keys === undefined ? {} : { keys: keys.names }),
      document: serialiseTopology(document),
    };
    const [content] = await Promise.all([
      api.snapshot({ stale, ...(place === undefined ? {} : { from: place }) }),
      // The code that verifies the archive loads while Consul creates it.
      pause(1).then(() => import('../../store/snapshots/archive.js')),
    ]);
    const saved = await keepSnapshot(out ?? newSnapshotPath(record, encrypt), content, record, {
      kit: keys?.kit,
      seal,
      signal: context.signal,
      identify: (found) => verifyOrigin(cluster, found, isLocal),
    });
    if (out !== undefined && reason === 'manual') await noteSavedElsewhere(record);
    return saved;
  });
}
