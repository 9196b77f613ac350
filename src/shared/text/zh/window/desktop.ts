/** Desktop integration and packages. */
import type { Sentences } from '../types.js';

export const desktop: Sentences = [];
