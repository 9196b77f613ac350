/** Finds unfinished token rotations. A rotation is planned and applied like any other change. */
import { previousToken } from '../../../shared/capabilities/applications/plan/rotation.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ClusterOperations } from '../../operations/cluster.js';

/** Returns the applications whose previous token is still in the secret store; none if the store is locked. */
export async function applicationsInOverlap(
  cluster: ClusterOperations,
  topology: Topology,
): Promise<string[]> {
  const secrets = await cluster.secrets.ifUnlocked(topology);
  return (topology.applications ?? []).flatMap(({ name }) =>
    secrets?.has(previousToken(name)) === true ? [name] : [],
  );
}
