/** Two sets of servers in one datacenter, data copies and reverted migrations. */
import type { Sentences } from './types.js';

export const splitServers: Sentences = [];
