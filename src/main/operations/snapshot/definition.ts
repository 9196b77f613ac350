/** `raftyard snapshot restore` replaces the state of a datacenter with that of a snapshot. */

import { ALL_CONDITIONS } from '../../../shared/settled/pending.js';
import type { PlannedRestore, Restored } from '../../../shared/snapshots/index.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { utcText } from '../../../shared/text/locale.js';
import type { Topology } from '../../../shared/topology/types.js';
import { nodeLocations, serverHostsIn } from '../../engine/agents/servers.js';
import type { Operation } from '../../engine/runner/operation.js';
import { keysIfUnlocked } from './operations.js';
import { type RestoreOptions, restoreSnapshot } from './restore.js';
import { packRecord, unfinishedRestore } from './restore-record.js';
import { withSettledServices } from './restore-report.js';

interface RestoreRequest extends Omit<RestoreOptions, 'keys'> {
  /** The front ends ask for the name of every cluster, so the runner does not ask again. */
  readonly agreed: PlannedRestore;
  /** The snapshot's lasting path or name, for the command that finishes the restore. The archive may be a temporary copy. */
  readonly source?: string;
  /** The restore ends without waiting for the catalog, as on a twin, which has none of the snapshot's services. */
  readonly skipWait?: boolean;
  /** Called when the restore is complete and only waits for the cluster. Cancelling is harmless from then on. */
  readonly onWait?: () => void;
}

/** An agent that cannot be asked to synchronize does so by itself within two minutes. */
const SETTLED_WITHIN_MS = 150_000;

const titleOf = ({ datacenter, record }: PlannedRestore): Message =>
  record === null
    ? msg`Restore a snapshot into ${datacenter}`
    : msg`Restore the snapshot of ${utcText(record.takenAt)} into ${datacenter}`;

export function define(
  topology: Topology,
  { agreed, source = agreed.archive, skipWait, onWait, ...options }: RestoreRequest,
): Operation<void, Restored> {
  const gaps: Message[] = [];
  let keys: RestoreOptions['keys'];
  // A restore revokes the tokens that an apply uses, on every host. A cluster that is known only by its address has no host to lock.
  const unlessDown = topology.connection === undefined ? nodeLocations(topology).map(({ host }) => host) : [];
  return {
    secrets: async (access) => {
      const secrets = await access.forQueries(topology);
      if (agreed.finishes !== undefined) secrets?.expectFormerToken();
      keys = await keysIfUnlocked(access, topology, (note) => gaps.push(note));
      return secrets;
    },
    locks: { why: `snapshot restore ${topology.name}`, unlessDown },
    prepare: async () => undefined,
    settled: () =>
      skipWait || options.keepCatalog
        ? undefined
        : {
            datacenters: [agreed.datacenter],
            conditions: ALL_CONDITIONS,
            withinMs: SETTLED_WITHIN_MS,
            onWait: () => {
              options.onPart(msg`Waiting until the catalog and DNS describe the running services`, 'settle');
              onWait?.();
            },
          },
    history: () => ({
      operation: 'restore',
      title: titleOf(agreed),
      restored: { datacenter: agreed.datacenter, index: agreed.content.index, term: agreed.content.term },
      hosts: serverHostsIn(topology, agreed.datacenter),
      // Nothing has changed until the archive is sent.
      startsLater: true,
    }),
    work: () => ({
      operation: 'restore',
      scope: agreed.datacenter,
      arguments: [source, ...(agreed.record === null ? ['--datacenter', agreed.datacenter] : [])],
    }),
    run: (_prepared, { context, secrets, history, open }) =>
      restoreSnapshot(
        topology,
        agreed,
        context,
        secrets,
        { ...options, keys },
        {
          earlier: unfinishedRestore(open, agreed.datacenter),
          start: (record) => history.start({ values: packRecord(record) }),
          unchanged: () => history.unchanged(),
        },
      ),
    finish: async (result, pending, _prepared, site) => {
      const restored = skipWait ? result : await withSettledServices(result, agreed.datacenter, site);
      return { ...restored, notes: [...gaps, ...restored.notes], ...(pending.length > 0 && { pending }) };
    },
  };
}
