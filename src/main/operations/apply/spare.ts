/** Marks the last snapshot of lost data on this computer, as the plan's steps do on the hosts. */

import type { Facts } from '../../../shared/plan/facts.js';
import { lostDatacenters } from '../../../shared/plan/lost-data/facts.js';
import type { Topology } from '../../../shared/topology/types.js';
import { amendRecord, listSnapshots } from '../../store/snapshots/index.js';
import { snapshotsToRestore } from '../../store/snapshots/to-restore.js';

/** @param startEmpty the datacenters whose loss the user accepts @throws RaftyardError io */
export async function spareLocalSnapshots(
  topology: Topology,
  facts: Facts,
  startEmpty: readonly string[],
): Promise<void> {
  if (startEmpty.length === 0) return;
  const stored = await listSnapshots(topology.id);
  const known = { lineages: [], toRestore: snapshotsToRestore(stored, Date.now()) };
  const names = lostDatacenters(topology, facts, known)
    .flatMap(({ datacenter, candidates }) => (startEmpty.includes(datacenter) ? candidates : []))
    .flatMap(({ name, unsure }) => (unsure ? [] : name));
  for (const { name, path } of stored)
    if (names.includes(name)) await amendRecord(path, { beforeLoss: true });
}
