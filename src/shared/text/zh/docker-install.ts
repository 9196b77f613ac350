/** Installing Docker on a host. */
import type { Sentences } from './types.js';

export const dockerInstall: Sentences = [];
