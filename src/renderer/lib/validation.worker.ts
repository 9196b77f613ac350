/** Worker that reads and validates a document: see validation.ts. */
import { readModel } from '../../shared/topology/read.js';
import type { Validated, ValidationRequest } from './validation.js';

self.addEventListener('message', ({ data: { text, whole } }: MessageEvent<ValidationRequest>) => {
  const { value, draft, ...result } = readModel(text);
  self.postMessage((whole ? { ...result, value, draft } : result) satisfies Validated);
});
