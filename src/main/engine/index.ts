/** What the front ends use of the engine. They change clusters through `src/main/operations/cluster.ts`. */

export { datacenterOf } from './access/ssh.js';
export { asApplied } from './lineage/applied.js';
export { preflight } from './preflight/index.js';
export { refuseNewHolders, refuseOpenApi, refuseOtherName } from './runner/consent.js';
export { requireTls } from './secrets/access.js';
export { ClusterSecrets, clusterPrefix } from './secrets/index.js';
export { withReadToken } from './secrets/tokens.js';
export type { AskOptions, Caller } from './session.js';
export { Journal } from './state/journal.js';
export * from './types.js';
