/** The topology document: reading with validation, writing, editing with comments kept, creating. */
export { certificateLifetimeMs } from './certificate-lifetime.js';
export {
  allNodes,
  foundTopology,
  hostOf,
  locateNode,
  type NewHost,
  newTopology,
  placedHosts,
} from './create.js';
export {
  type DocumentPath,
  type DocumentValue,
  TopologyDocument,
  withNewId,
} from './document.js';
export type { Draft, DraftDatacenter, DraftHost, DraftNode } from './draft.js';

export * from './edits.js';
export * from './host-names.js';
export { writtenAt } from './lenient.js';
export { refuseTooManyPeers } from './peer-limit.js';
export { type DocumentModel, readModel, readTopology, sshSettings } from './read.js';
export { MAX_FINDINGS } from './report.js';
export {
  FULLY_SECURED,
  isSecured,
  NOT_SECURED,
  SECURE_PARTS,
  type SecurePart,
} from './secure-parts.js';
export { serialiseTopology } from './serialise.js';
export * from './service-edits.js';
export * from './services-draft.js';
export { ALL_CHECK_KINDS, type AnyCheckKind, kindOf } from './services-shape.js';
export { SETTINGS } from './settings.js';
export * from './templates.js';
export { suggest } from './text.js';
export * from './types.js';
