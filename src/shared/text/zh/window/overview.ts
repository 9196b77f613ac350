/** The Overview, navigation and the command palette. */
import type { Sentences } from '../types.js';

export const overview: Sentences = [];
