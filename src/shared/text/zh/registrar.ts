import type { Sentences } from './types.js';

export const registrar: Sentences = [];
