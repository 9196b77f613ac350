/** The addresses on which an agent listens for its capabilities. */

import type { Placement } from '../capabilities/contract/desired.js';
import { combined, hooks } from '../capabilities/contract/index.js';
import { DESIRED_PARTS } from './capabilities.js';
import type { AgentListeners } from './types.js';

export function agentListeners(placement: Placement): AgentListeners {
  const all = hooks(DESIRED_PARTS, 'listeners', 'dns').map((listeners) => listeners(placement));
  const addresses = all.map(({ settings }) => settings.addresses).filter((some) => some !== undefined);
  return {
    settings: {
      ...combined(all.map(({ settings }) => settings)),
      ...(addresses.length === 0 ? {} : { addresses: combined(addresses) }),
    },
    options: all.flatMap(({ options }) => options),
    env: all.flatMap(({ env }) => env),
  };
}
