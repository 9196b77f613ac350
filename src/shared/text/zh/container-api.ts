import type { Sentences } from './types.js';

export const containerApi: Sentences = [];
