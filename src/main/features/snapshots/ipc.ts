/** Request handlers for the cluster's snapshots. */

import { RaftyardError } from '../../../shared/errors.js';
import type { Request } from '../../../shared/ipc/index.js';
import type { PlannedRestore } from '../../../shared/snapshots/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ClusterOperations } from '../../cluster/index.js';
import { topologyOf } from '../../cluster/topology-of.js';
import type { Dialogs } from '../../ipc/dialogs.js';
import type { SomeHandlers } from '../../ipc/gateway.js';
import type { Tasks } from '../../ipc/tasks.js';
import { twinServices } from '../range/ipc.js';
import { drill } from '../rehearsal/drill.js';
import { isOnHost } from './on-hosts.js';
import * as snapshots from './operations.js';
import { listSnapshots, readSnapshot } from './store/index.js';

/** Returns the handlers. */
export function snapshotHandlers(cluster: ClusterOperations, tasks: Tasks, _dialogs: Dialogs) {
  /** The renderer confirms the planned restore and never sends an archive itself. `place`: the archive's location. */
  let held: {
    readonly topology: Topology;
    readonly place: string;
    readonly planned: PlannedRestore;
  } | null = null;
  /** Runs a task on a snapshot of the document's cluster: other clusters may have one of the same name. */
  const onSnapshot = <T>(
    { task, text, name }: Request<'snapshots:verify'>,
    work: (topology: Topology, place: string, signal: AbortSignal) => Promise<T>,
  ): Promise<T> =>
    tasks.run(task, async (signal) => {
      const topology = topologyOf(text);
      const place = isOnHost(name)
        ? name
        : (await listSnapshots(topology.id)).find((one) => one.name === name)?.path;
      if (place === undefined) throw new RaftyardError('io', msg`there is no snapshot ${name}`);
      return await work(topology, place, signal);
    });
  return {
    'snapshots:list': async ({ cluster: id, text }) =>
      text === undefined
        ? { snapshots: await listSnapshots(id), unread: [] }
        : await snapshots.find(cluster, topologyOf(text)),
    'snapshots:download': ({ task, text, name, bucket: access }) =>
      tasks.run(task, (signal) =>
        access === undefined
          ? snapshots.download(cluster, topologyOf(text), name, {}, signal)
          : snapshots.fromBucket(cluster, topologyOf(text), name, { access }, signal),
      ),
    'snapshots:upload': (asked) =>
      onSnapshot(asked, (topology, place, signal) =>
        snapshots.upload(cluster, topology, place, asked.bucket, signal),
      ),
    'snapshots:in-bucket': ({ task, text, bucket }) =>
      tasks.run(task, (signal) => snapshots.inBucket(topologyOf(text), bucket, signal)),
    'snapshots:verify': (asked) =>
      onSnapshot(asked, (topology, place, signal) =>
        snapshots.open(cluster, place, topology, signal, (archive) => readSnapshot(archive, signal)),
      ),
    'snapshots:drill': ({ consul, ...asked }) =>
      onSnapshot(asked, async (topology, original, signal) => {
        const request = {
          cluster: topology,
          original,
          signal,
          onProgress: tasks.note(asked.task),
          ...(consul && { consul }),
        };
        return await snapshots.open(cluster, original, topology, signal, (archive) =>
          drill({ ...request, archive }, twinServices),
        );
      }),
    'snapshots:delete': (asked) =>
      onSnapshot(
        asked,
        async (topology, place, signal) => void (await snapshots.remove(cluster, place, topology, signal)),
      ),
    'snapshots:save': ({ task, text, datacenter }) =>
      tasks.run(task, (signal) => snapshots.save(cluster, topologyOf(text), { datacenter }, signal)),
    'snapshots:plan-restore': ({ task, text, name }) =>
      tasks.run(task, async (signal) => {
        const topology = topologyOf(text);
        const here = (await listSnapshots(topology.id)).find((one) => one.name === name);
        const { path: place } = here ?? (await snapshots.download(cluster, topology, name, {}, signal));
        const planned = await snapshots.open(cluster, place, topology, signal, (archive) =>
          snapshots.planRestore(cluster, topology, archive, undefined, signal),
        );
        held = { topology, place, planned };
        return planned;
      }),
    'snapshots:restore': ({ task, archive, cluster: typedName, breakLock }) =>
      tasks.run(task, async (signal) => {
        if (held === null || held.planned.archive !== archive || held.topology.name !== typedName)
          throw new RaftyardError('plan-outdated', msg`this restore was not confirmed`);
        const { topology, place, planned } = held;
        const note = tasks.note(task);
        return await snapshots.open(cluster, place, topology, signal, (opened) =>
          snapshots.restore(
            cluster,
            topology,
            { ...planned, archive: opened },
            { signal, breakLock, onPart: (title) => note({ title }), onSend: () => tasks.complete(task) },
          ),
        );
      }),
  } satisfies SomeHandlers;
}
