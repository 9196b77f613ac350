import type { Drift } from '../plan/index.js';
import { ask } from './channel.js';
import { nothing } from './fields.js';

export const driftChannels = {
  /** Returns what differs from the document that is being watched; never prompts. */
  'live:drift': ask(nothing).answers<Drift>(),
};
