/** Channels for agents and their logs. */
import { z } from 'zod';
import type { ApplySummary } from '../run/types.js';
import { ask } from './channel.js';
import { documentText, name, task } from './fields.js';

const tail = z.number().int().min(0).max(10_000);

export const nodeChannels = {
  'live:operate': ask(
    z.strictObject({
      task,
      node: name,
      datacenter: name,
      operation: z.enum(['start', 'stop', 'restart']),
      /** Proceed even if the other servers would lose quorum. */
      anyway: z.boolean().optional(),
    }),
  ).answers<ApplySummary | undefined>(),
  /** With `awaitAgent`, also gives the host's agent time to rejoin. */
  'cluster:start-docker': ask(
    z.strictObject({ task, text: documentText, host: name, awaitAgent: z.boolean() }),
  ),
  'live:transfer-leadership': ask(z.strictObject({ task, node: name })).answers<{
    readonly leader: string;
  }>(),
  'logs:start': ask(
    z.strictObject({
      stream: task,
      datacenter: name,
      node: name,
      tail,
    }),
  ),
  'logs:container': ask(z.strictObject({ stream: task, host: name, container: name, tail })),
  /** Asks for a file, and writes the lines that the window shows. Returns null if the user cancels. */
  'logs:save': ask(z.strictObject({ name, text: z.string().max(64 * 1024 * 1024) })).answers<{
    readonly path: string;
  } | null>(),
  'logs:stop': ask(z.strictObject({ stream: task })),
};
