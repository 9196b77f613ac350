/** The engine that all features share: connections, secrets, preflight, planning and applying. */

export { ClusterOperations } from '../operations/cluster.js';
export { datacenterOf } from './access/ssh.js';
export { preflight } from './preflight/index.js';
export { refuseNewHolders, refuseOpenApi, refuseOtherName } from './runner/consent.js';
export { plannedOperation } from './runner/naming.js';
export type { AskOptions, Caller, ChangeOptions, PlannedChange } from './runner/types.js';
export { requireTls } from './secrets/access.js';
export type { Change } from './secrets/change.js';
export { ClusterSecrets, clusterPrefix } from './secrets/index.js';
export { withReadToken } from './secrets/tokens.js';
export { Journal } from './state/journal.js';
export * from './types.js';
