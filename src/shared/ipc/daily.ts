/** Channels for daily work with a running cluster. */
import { z } from 'zod';
import type { TemporaryToken } from '../features/daily/token.js';
import { ask } from './channel.js';
import { documentText, task } from './fields.js';

export const dailyChannels = {
  /** Creates a management token that expires. The window asks for confirmation first. */
  'token:create': ask(
    z.strictObject({ task, text: documentText, ttlMs: z.number().int().positive() }),
  ).answers<TemporaryToken>(),
};
