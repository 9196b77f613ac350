/** Former secrets, the shared secrets file and outdated recovery kits. */
import type { Sentences } from './types.js';

export const sharedSecrets: Sentences = [];
