/** Repair and replacement of ACL tokens, and what follows a restore. */
import type { Sentences } from './types.js';

export const tokens: Sentences = [];
