/** Channels for recovery kits and the CA. */
import { z } from 'zod';
import { ask } from './channel.js';
import { documentText } from './fields.js';

export const secretChannels = {
  /** Asks for a file and a passphrase. null if dismissed. */
  'secrets:kit': ask(z.strictObject({ text: documentText })).answers<{ readonly path: string } | null>(),
  'secrets:restore': ask(z.strictObject({ text: documentText })).answers<{
    readonly secrets: number;
  } | null>(),
  /** Asks for the CA’s files. null if dismissed; `ends`: expiry, ISO 8601. */
  'secrets:ca': ask(z.strictObject({ text: documentText })).answers<{ readonly ends: string } | null>(),
};
