/** Operations before and after an upgrade. Each version on the path is applied as an ordinary change. */

import {
  behind,
  type ClusterWay,
  planUpgradePath,
  runningVersions,
  type UpgradeTask,
} from '../../../shared/plan/index.js';
import { lastUpgrade, mergedRuns } from '../../../shared/run/history.js';
import type { Topology } from '../../../shared/topology/types.js';
import { legacyTokens, unsupportedTokens } from '../../engine/acl/legacy.js';
import { Journal } from '../../engine/index.js';
import type { ChangeOptions } from '../../engine/runner/types.js';
import { pinConsul } from '../../features/images/operations.js';
import type { ClusterOperations } from '../cluster.js';
import { refuseSkippedAgents, refuseUnverified, upgradeTasks, verifyUpgraded } from './run.js';

/**
 * Returns the upgrade path to a version of Consul. Changes nothing.
 * @param onFound called with the path, even if it is then refused
 * @throws RaftyardError usage if there is no path; blocked if Raftyard did not create an agent's container; conflict if the path is empty
 *   but an agent does not report the version, or its applications were not verified; secrets-needed, cancelled
 */
export async function findUpgradePath(
  cluster: ClusterOperations,
  topology: Topology,
  version: string,
  signal: AbortSignal,
  onFound?: (path: ClusterWay) => void,
): Promise<ClusterWay> {
  // Without a token, agents do not report their version and would appear unreachable.
  const secrets = await cluster.secrets.forQueries(topology);
  const { facts } = await cluster.preflight(topology, signal);
  const legacy = await cluster.connections.use(topology, signal, (context) =>
    unsupportedTokens(topology, facts, () => legacyTokens(topology, context, secrets), version),
  );
  const upgradePath = planUpgradePath(topology, runningVersions(facts), version, legacy);
  const left = behind(topology, facts, version);
  if (upgradePath.stops.length === 0) {
    verifyUpgraded(version, left);
    refuseUnverified(topology, facts);
  }
  const onHosts = Object.values(facts).map((found) => (found.reachable && found.workdir.runs) || []);
  const here = new Journal(cluster.connections.journalDir, topology.id).runs();
  const last = lastUpgrade(mergedRuns([...onHosts, here]));
  const path = { ...upgradePath, behind: left, ...(last === undefined ? {} : { last }) };
  onFound?.(path);
  refuseSkippedAgents(path);
  return path;
}

/** Returns the tasks of an upgrade, in order. Changes nothing. @throws RaftyardError usage, image-unavailable, cancelled … */
export const listUpgradeTasks = (
  cluster: ClusterOperations,
  topology: Topology,
  path: ClusterWay,
  { signal, imageArchive }: ChangeOptions,
): Promise<readonly UpgradeTask[]> =>
  upgradeTasks(
    topology,
    path,
    imageArchive,
    async (unpinned) => (await pinConsul(cluster, unpinned, signal)).image,
  );

/** Verifies every agent's version. @throws RaftyardError conflict if one runs another version or does not respond; cancelled */
export async function verifyUpgrade(
  cluster: ClusterOperations,
  topology: Topology,
  version: string,
  signal: AbortSignal,
): Promise<void> {
  verifyUpgraded(version, behind(topology, (await cluster.preflight(topology, signal)).facts, version));
}
