import type { Sentences } from './types.js';

export const containerLabels: Sentences = [];
