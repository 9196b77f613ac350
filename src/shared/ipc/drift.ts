import type { Drift } from '../plan/index.js';
import { ask } from './channel.js';
import { nothing } from './fields.js';

export const driftChannels = {
  /** Returns the drift from the watched document; never prompts. */
  'live:drift': ask(nothing).answers<Drift>(),
};
