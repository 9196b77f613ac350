/** History of runs and operations. */
import type { Sentences } from './types.js';

export const history: Sentences = [];
