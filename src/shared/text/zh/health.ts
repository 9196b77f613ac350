/** Problems that keep applications from using a cluster. */
import type { Sentences } from './types.js';

export const health: Sentences = [];
