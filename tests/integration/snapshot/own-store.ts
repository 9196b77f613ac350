/** Saves and restores snapshots in a store of the tests. */
import { vi } from 'vitest';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import { saveSnapshot } from '../../../src/main/engine/snapshots/save.js';
import { planRestore } from '../../../src/main/operations/snapshot/restore.js';
import type { SavedSnapshot } from '../../../src/shared/snapshots/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { restoreSnapshot } from '../../support/on-connections.js';
import { temporaryFolder } from '../../support/temporary.js';
import { sharedContext } from '../support/range.js';

const home = temporaryFolder('raftyard-snapshots-');

/** Keeps snapshots in a store of their own; the range is in the usual folder. */
export async function inStore<T>(work: () => Promise<T>): Promise<T> {
  vi.stubEnv('RAFTYARD_HOME', home);
  return await work().finally(() => vi.unstubAllEnvs());
}

export const save = (topology: Topology, secrets?: ClusterSecrets, stale = false): Promise<SavedSnapshot> =>
  inStore(() => saveSnapshot(topology, { stale }, sharedContext(topology), secrets));

export const restore = (topology: Topology, { path }: SavedSnapshot, secrets?: ClusterSecrets) =>
  inStore(async () => {
    const context = sharedContext(topology);
    const planned = await planRestore(topology, path, undefined, context, secrets);
    return await restoreSnapshot(topology, planned, context, secrets, { onPart: () => undefined });
  });
