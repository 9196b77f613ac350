/** Channels for temporary tokens. */
import { z } from 'zod';
import type { TemporaryToken } from '../consul/temporary-token.js';
import { ask } from './channel.js';
import { documentText, task } from './fields.js';

export const tokenChannels = {
  /** Creates a management token that expires. The window asks for confirmation first. */
  'token:create': ask(
    z.strictObject({ task, text: documentText, ttlMs: z.number().int().positive() }),
  ).answers<TemporaryToken>(),
};
