/** Channels for recovery kits, the CA, and credentials for other tools. */
import { z } from 'zod';
import { ask } from './channel.js';
import { documentText } from './fields.js';

/** A new directory, and the number of files in it; null if the dialog is dismissed. */
type Folder = { readonly path: string; readonly files: number } | null;

export const secretChannels = {
  /** Asks for a file and a passphrase. null if dismissed. */
  'secrets:kit': ask(z.strictObject({ text: documentText })).answers<{ readonly path: string } | null>(),
  /** Asks for a recovery kit and imports it. `replace`: imports the last one again, over different keys on this computer. */
  'secrets:restore': ask(z.strictObject({ text: documentText, replace: z.boolean().optional() })).answers<{
    readonly secrets: number;
  } | null>(),
  /** Asks for the CA’s files. null if dismissed; `ends`: expiry, ISO 8601. */
  'secrets:ca': ask(z.strictObject({ text: documentText })).answers<{ readonly ends: string } | null>(),
  /** Asks for a directory, and writes each host's certificates to it. Creates a missing CA only with `createCa`. */
  'secrets:certificates': ask(
    z.strictObject({ text: documentText, createCa: z.boolean().optional() }),
  ).answers<Folder>(),
  /** Asks for a directory, and writes the metrics token and the CA certificate to it. `renew` revokes the current token. */
  'secrets:prometheus': ask(z.strictObject({ text: documentText, renew: z.boolean() })).answers<Folder>(),
};
