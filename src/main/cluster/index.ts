/** Cluster operations: the command line and the app call only {@link ClusterOperations}. */

export { imageFolder } from '../features/images/fetch.js';
export { imageVersions } from '../features/images/versions/index.js';
export { Keys } from '../features/kv/changes.js';
export { readKv, readKvValue } from '../features/kv/read.js';
export { lookUp } from '../features/lookup/resolve.js';
export { setMaintenance } from '../features/maintenance/mode.js';
export { agentLogs } from '../features/nodes/logs.js';
export { underTraffic } from '../features/rehearsal/traffic.js';
export { isOnHost } from '../features/snapshots/on-hosts.js';
export { status } from '../features/status/read.js';
export { refuseKept } from '../features/upgrade/run.js';
export { type ClusterWatch, type WatchHandlers, watchCluster } from '../features/watch/index.js';
export { applyPlan } from './apply/index.js';
export { Journal } from './apply/journal.js';
export { ClusterOperations } from './operations/index.js';
export { readDatacenter } from './operations/read-datacenter.js';
export type { Caller, PlannedChange } from './operations/types.js';
export { type UseCases, useCases } from './operations/use-cases.js';
export { preflight } from './preflight/index.js';
export { requireTls } from './secrets/access.js';
export type { Change } from './secrets/change.js';
export { ClusterSecrets, clusterPrefix } from './secrets/index.js';
export { reading } from './secrets/tokens.js';
export { datacenterOf } from './sessions/chosen-agent.js';
export * from './types.js';
