/** Pulling the applied document, and giving a copy its own ID. */
import type { Sentences } from './types.js';

export const pull: Sentences = [];
