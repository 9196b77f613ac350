import type { Sentences } from './types.js';

export const daily: Sentences = [];
