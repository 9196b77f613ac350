/** The Consul capability and release tables, and queries on them. */
export * from './capabilities.js';
export * from './releases.js';
