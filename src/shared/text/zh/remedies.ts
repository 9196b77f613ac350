/** Problems, their remedies, and the summary of a plan. */
import type { Sentences } from './types.js';

export const remedies: Sentences = [];
