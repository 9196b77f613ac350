/** Channels for maintenance mode. */
import { z } from 'zod';
import { ask } from './channel.js';
import { name, task } from './fields.js';

export const maintenanceChannels = {
  'live:maintenance': ask(
    z.strictObject({
      task,
      node: name,
      /** ID of one of the node's services; absent: the node itself. */
      service: z.string().min(1).max(1024).optional(),
      on: z.boolean(),
      reason: z.string().max(400),
    }),
  ).answers<{ readonly changed: boolean; readonly told: boolean }>(),
};
