/** Channels for the lab. */
import { z } from 'zod';
import { LAB_PARTS, type LabSetup } from '../lab/types.js';
import { ask } from './channel.js';
import { cells, consul, name, task } from './fields.js';

export const labChannels = {
  /** Starts the hosts of the lab, and keeps them until the task is cancelled. */
  'lab:visit': ask(z.strictObject({ task, consul: consul.unwrap().exactOptional() })),
  /** Sets up an experiment and ends the previous one. `round` identifies the events of this one. */
  'lab:set-up': ask(z.strictObject({ experiment: name, round: task })).answers<LabSetup>(),
  /** Returns whether every step produced its expected output. */
  'lab:run': ask(z.strictObject({ part: z.enum(LAB_PARTS) })).answers<boolean>(),
  'lab:open-terminal': ask(z.strictObject({ terminal: task, host: name })),
  'lab:input': ask(
    z.strictObject({
      terminal: task,
      keys: z
        .string()
        .max(1 << 20)
        .optional(),
      size: z.strictObject({ columns: cells, rows: cells }).optional(),
    }),
  ),
};
