/** One parser and one rule for each kind of value shared by documents, forms, hosts and Consul. */

export * from './address.js';
export * from './consul-image.js';
export * from './duration.js';
export * from './endpoint.js';
export * from './image.js';
export * from './limits.js';
export * from './names.js';
export * from './ports.js';
export * from './quorum.js';
export * from './ranges.js';
export * from './secret-reference.js';
export * from './version.js';
