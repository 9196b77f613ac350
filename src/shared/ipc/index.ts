export * from './contract.js';
export * from './events.js';
export type { HostInput } from './fields.js';
export * from './prefix.js';
export * from './types.js';
