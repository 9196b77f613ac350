/** Twins of clusters on practice hosts. */
export { drill } from './drill.js';
export { type Bench, type Lab, withLab } from './lab.js';
export { removeLeftovers, TWINS } from './leftovers.js';
export { rehearse } from './rehearsal.js';
