/** Key/value data, images and buckets. */
import type { Sentences } from './types.js';

export const storage: Sentences = [];
