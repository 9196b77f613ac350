/** Host lists and the init command. */
import type { Sentences } from './types.js';

export const inventory: Sentences = [];
