/** State and actions of nodes. */
import type { Sentences } from '../types.js';

export const nodes: Sentences = [];
