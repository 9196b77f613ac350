/** Channels for rehearsals. */
import { z } from 'zod';
import type { Rehearsal } from '../run/rehearsal.js';
import { ask } from './channel.js';
import { consul, name, task } from './fields.js';

export const rehearsalChannels = {
  'cluster:rehearse': ask(z.strictObject({ task, plan: name, consul })).answers<Rehearsal>(),
};
