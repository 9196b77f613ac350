/** Channels for the history of a cluster. */
import { z } from 'zod';
import type { History } from '../run/history.js';
import { ask } from './channel.js';
import { documentText, task } from './fields.js';

export const historyChannels = {
  'cluster:history': ask(z.strictObject({ task, text: documentText })).answers<History>(),
};
