/** Certificate lifetimes and renewal. */
import type { Sentences } from './types.js';

export const certificates: Sentences = [];
