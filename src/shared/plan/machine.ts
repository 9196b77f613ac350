import type { Host } from '../topology/types.js';
import { canonicalAddress } from '../values/index.js';

/** Returns a key that is equal for hosts on one machine: an import has one host for each agent. */
export const machineOf = ({ address, ssh }: Host): string =>
  [canonicalAddress(address), ssh.port, ...ssh.jump].join('\n');
