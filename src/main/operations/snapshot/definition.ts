/** `raftyard snapshot restore` replaces the state of a datacenter with that of a snapshot. */

import type { PlannedRestore, Restored } from '../../../shared/snapshots/index.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { utcText } from '../../../shared/text/locale.js';
import type { Topology } from '../../../shared/topology/types.js';
import { nodeLocations, serverHostsIn } from '../../engine/agents/servers.js';
import type { Operation } from '../../engine/runner/operation.js';
import { keysIfUnlocked } from './operations.js';
import { type RestoreOptions, restoreSnapshot } from './restore.js';

interface RestoreRequest extends Omit<RestoreOptions, 'keys'> {
  /** The front ends ask for the name of every cluster, so the runner does not ask again. */
  readonly agreed: PlannedRestore;
}

const titleOf = ({ datacenter, record }: PlannedRestore): Message =>
  record === null
    ? msg`Restore a snapshot into ${datacenter}`
    : msg`Restore the snapshot of ${utcText(record.takenAt)} into ${datacenter}`;

export function define(
  topology: Topology,
  { agreed, ...options }: RestoreRequest,
): Operation<void, Restored> {
  const gaps: Message[] = [];
  let keys: RestoreOptions['keys'];
  // A restore revokes the tokens that an apply uses, on every host. A cluster that is known only by its address has no host to lock.
  const unlessDown = topology.connection === undefined ? nodeLocations(topology).map(({ host }) => host) : [];
  return {
    secrets: async (access) => {
      const secrets = await access.forQueries(topology);
      keys = await keysIfUnlocked(access, topology, (note) => gaps.push(note));
      return secrets;
    },
    locks: { why: `snapshot restore ${topology.name}`, unlessDown },
    prepare: async () => undefined,
    history: () => ({
      operation: 'restore',
      title: titleOf(agreed),
      hosts: serverHostsIn(topology, agreed.datacenter),
      // Nothing has changed until the archive is sent.
      startsLater: true,
    }),
    run: (_prepared, { context, secrets, history }) =>
      restoreSnapshot(topology, agreed, context, secrets, {
        ...options,
        keys,
        onSend: (before) => {
          history.start();
          options.onSend?.(before);
        },
      }),
    finish: (restored) => ({ ...restored, notes: [...gaps, ...restored.notes] }),
  };
}
