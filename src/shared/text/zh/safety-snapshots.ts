/** Snapshots that are saved before data is deleted. */
import type { Sentences } from './types.js';

export const safetySnapshots: Sentences = [];
