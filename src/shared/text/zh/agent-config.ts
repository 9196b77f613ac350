import type { Sentences } from './types.js';

export const agentConfig: Sentences = [];
