/** Domain of the live view: merges the servers' views into one live state, and computes changes between states. */

export * from './alerts.js';
export * from './cluster-summary.js';
export * from './coordinates.js';
export { diffLive, type EventMemory } from './diff.js';
export * from './flaps.js';
export * from './keys.js';
export * from './lookup.js';
export * from './lookup-name.js';
export * from './lookup-text.js';
export * from './maintenance.js';
export { reuse } from './merge.js';
export * from './metrics.js';
export type * from './observations.js';
export { type Edits, pendingSubject } from './pending.js';
export * from './ports.js';
export * from './presence.js';
export { problem } from './problems.js';
export { quorumAfterLosing } from './quorum.js';
export * from './remedies.js';
export * from './repeats.js';
export * from './request-path.js';
export * from './service-health.js';
export * from './status.js';
export * from './types.js';
