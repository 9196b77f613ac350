export * from './contract.js';
export * from './events.js';
export type { HostInput } from './fields.js';
export * from './prefix.js';
export type { Start, TabDescription, TabList, TabState, Visibility } from './tabs.js';
export * from './types.js';
