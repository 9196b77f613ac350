/** Request handlers for the cluster's snapshots. */

import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { RaftyardError } from '../../../../shared/errors.js';
import type { Request } from '../../../../shared/ipc/index.js';
import { keepingDeletedTokens, type PlannedRestore } from '../../../../shared/snapshots/index.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { topologyOf } from '../../../engine/state/topology-of.js';
import { fileName } from '../../../features/export/ipc/index.js';
import { twinServices } from '../../../features/range/ipc/index.js';
import { drill } from '../../../features/rehearsal/drill.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import { targetOf } from '../../../store/cluster-identities.js';
import { listCountedSnapshots, listSnapshots, readSnapshot } from '../../../store/snapshots/index.js';
import type { ClusterOperations } from '../../cluster.js';
import { removeSnapshot } from '../delete/index.js';
import { isOnHost } from '../on-hosts.js';
import * as snapshots from '../operations.js';

/** Paths of the files that the user chose, by ID: the renderer cannot name any other file. */
const chosen = new Map<string, string>();

/** Locates a snapshot of the document's cluster: other clusters may have one of the same name. */
export const placeOf = async ({ id }: Topology, name: string, file: string | undefined): Promise<string> => {
  if (file === undefined && isOnHost(name)) return name;
  const place =
    file === undefined ? (await listSnapshots(id)).find((one) => one.name === name)?.path : chosen.get(file);
  if (place === undefined) throw new RaftyardError('io', msg`there is no snapshot ${name}`);
  return place;
};

export function snapshotHandlers(cluster: ClusterOperations, tasks: Tasks, dialogs: Dialogs) {
  /** The renderer confirms the planned restore and never sends an archive itself. `place`: the archive's location. */
  let held: {
    readonly topology: Topology;
    readonly target: string;
    readonly place: string;
    readonly planned: PlannedRestore;
  } | null = null;
  const onSnapshot = <T>(
    { task, text, name, file }: Request<'snapshots:verify'>,
    work: (topology: Topology, place: string, signal: AbortSignal) => Promise<T>,
  ): Promise<T> =>
    tasks.run(task, async (signal) => {
      const topology = topologyOf(text);
      return await work(topology, await placeOf(topology, name, file), signal);
    });
  /** Asks for a new file; null if the dialog is dismissed. */
  const newFile = async (stem: string, encrypt: boolean | undefined): Promise<string | null> => {
    const name = `${fileName(stem)}.snap`;
    const path = await (encrypt === true
      ? dialogs.saveAs(`${name}.enc`, 'enc')
      : dialogs.saveAs(name, 'snap'));
    if (path !== null && existsSync(path))
      throw new RaftyardError('conflict', msg`${path} already exists`, {
        hint: msg`Snapshots are never overwritten. Choose another file name.`,
      });
    return path;
  };
  return {
    'snapshots:choose-file': async () => {
      const path = await dialogs.openSnapshot();
      if (path === null) return null;
      const file = randomUUID();
      chosen.set(file, path);
      return { name: basename(path).replaceAll('\\', '-'), file };
    },
    'snapshots:list': async ({ cluster: id, text }) =>
      text === undefined ? await listCountedSnapshots(id) : await snapshots.find(cluster, topologyOf(text)),
    'snapshots:download': ({ task, text, name, toFile, encrypt, bucket: access }) =>
      tasks.run(task, async (signal) => {
        const topology = topologyOf(text);
        const out = toFile === true ? await newFile(name.replace(/\.snap(\.enc)?$/, ''), encrypt) : undefined;
        if (out === null) return null;
        return await (access === undefined
          ? snapshots.download(cluster, topology, name, { out, encrypt }, signal)
          : snapshots.fromBucket(cluster, topology, name, { out, access }, signal));
      }),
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
        { ...asked, file: undefined },
        async (topology, place, signal) => void (await removeSnapshot(cluster, place, topology, signal)),
      ),
    'snapshots:save': ({ task, text, toFile, ...request }) =>
      tasks.run(task, async (signal) => {
        const topology = topologyOf(text);
        const stem = `${topology.name}-${new Date().toISOString().slice(0, 19)}Z`;
        const out = toFile === true ? await newFile(stem, request.encrypt) : undefined;
        if (out === null) return null;
        const notes: Message[] = [];
        const onGap = (note: Message): void => void notes.push(note);
        return { ...(await snapshots.backUp(cluster, topology, { ...request, out, onGap }, signal)), notes };
      }),
    'snapshots:plan-restore': ({ task, text, name, file, datacenter }) =>
      tasks.run(task, async (signal) => {
        const topology = topologyOf(text);
        const here =
          file === undefined
            ? (await listSnapshots(topology.id)).find((one) => one.name === name)?.path
            : await placeOf(topology, name, file);
        const place = here ?? (await snapshots.download(cluster, topology, name, {}, signal)).path;
        const planned = await snapshots.open(cluster, place, topology, signal, (archive) =>
          snapshots.planRestore(cluster, topology, archive, datacenter, signal),
        );
        // The user may have chosen another snapshot meanwhile.
        signal.throwIfAborted();
        held = { topology, target: targetOf(topology), place, planned };
        return planned;
      }),
    'snapshots:restore': ({ task, archive, cluster: typedName, breakLock, keepDeletedTokens }) =>
      tasks.run(task, async (signal) => {
        if (
          held === null ||
          held.planned.archive !== archive ||
          held.topology.name !== typedName ||
          held.target !== targetOf(held.topology)
        )
          throw new RaftyardError('plan-outdated', msg`this restore was not confirmed`);
        const { topology, place } = held;
        const planned = keepDeletedTokens === true ? keepingDeletedTokens(held.planned) : held.planned;
        const note = tasks.note(task);
        let part = msg`Restoring`;
        let allowCancel: (() => void) | undefined;
        return await snapshots.open(cluster, place, topology, signal, (opened) =>
          cluster.run(
            'snapshot-restore',
            topology,
            {
              agreed: { ...planned, archive: opened },
              source: place,
              onPart: (title) => {
                part = title;
                note({ title });
              },
              onSend: () => {
                allowCancel = tasks.complete(task);
              },
              onWait: () => {
                allowCancel?.();
                note({ title: part, waiting: true });
              },
            },
            { signal, breakLock },
          ),
        );
      }),
  } satisfies SomeHandlers;
}
