/** Twins of clusters on practice hosts. */
export { drill } from './drill.js';
export { rehearse } from './rehearsal.js';
