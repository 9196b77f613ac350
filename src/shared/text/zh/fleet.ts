/** Large clusters: networks, limits and progress. */
import type { Sentences } from './types.js';

export const fleet: Sentences = [];
