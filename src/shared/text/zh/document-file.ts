/** The document’s file in the app. */
import type { Sentences } from './types.js';

export const documentFile: Sentences = [];
