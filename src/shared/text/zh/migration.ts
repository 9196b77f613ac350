/** Servers that move to other hosts, and nodes that are renamed. */
import type { Sentences } from './types.js';

export const migration: Sentences = [];
