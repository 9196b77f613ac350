/** The Consul capability and release tables, and queries on them. */
export * from './advice.js';
export * from './advisories.js';
export * from './capabilities.js';
export * from './metadata-issue.js';
export * from './outdated.js';
export * from './releases.js';
export * from './rpc-issue.js';
