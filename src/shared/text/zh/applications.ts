import type { Sentences } from './types.js';

export const applications: Sentences = [];
