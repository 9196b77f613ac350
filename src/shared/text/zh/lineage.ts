/** Lineage and revisions of a cluster. */
import type { Sentences } from './types.js';

export const lineage: Sentences = [];
