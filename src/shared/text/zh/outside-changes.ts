/** Changes made with Consul’s own tools. */
import type { Sentences } from './types.js';

export const outsideChanges: Sentences = [];
