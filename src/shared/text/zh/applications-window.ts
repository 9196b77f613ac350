import type { Sentences } from './types.js';

export const applicationsWindow: Sentences = [];
