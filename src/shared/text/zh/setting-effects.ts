/** The effects of changing a setting on a running cluster. */
import type { Sentences } from './types.js';

export const settingEffects: Sentences = [];
