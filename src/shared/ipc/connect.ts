/** Channels for connecting to a cluster by address. */
import { z } from 'zod';
import type { Text } from '../text/index.js';
import { type Connection, SECRET_KEYS } from '../topology/connection.js';
import { ask } from './channel.js';
import { documentText, name, nothing, path, task } from './fields.js';

/** A connection that the user has seen in full. */
export const enteredConnection = z.strictObject({
  connection: z.strictObject({
    address: path,
    token: path.optional(),
    basicAuth: path.optional(),
    proxy: path.optional(),
    proxyAuth: path.optional(),
    caFile: path.optional(),
    certFile: path.optional(),
    keyFile: path.optional(),
    serverName: name.optional(),
  }),
  /** What the user typed for the keys that are `prompt`. */
  typed: z.partialRecord(z.enum(SECRET_KEYS), z.string().min(1).max(4096)).optional(),
  /** The user has already accepted plain HTTP. */
  plainHttp: z.boolean().optional(),
});
export type EnteredConnection = z.infer<typeof enteredConnection>;

export const connectChannels = {
  /** What the app's own `CONSUL_…` variables say; never a token's value. */
  'connect:defaults': ask(nothing).answers<{
    readonly connection: Connection;
    readonly notes: readonly Text[];
  }>(),
  /** Asks the user to accept the cluster at a document's address, if it is another one; false if the user declines. */
  'connect:accept-cluster': ask(z.strictObject({ text: documentText })).answers<boolean>(),
  /** Tries a connection that the user has seen in full, and returns a new document for it. */
  'connect:open': ask(
    z.strictObject({
      task,
      /** A document whose connection is replaced; absent: a new one. */
      text: documentText.optional(),
      ...enteredConnection.shape,
      /** Stores the typed secrets in the keyring. */
      keep: z.boolean().optional(),
    }),
  ).answers<{ readonly text: string }>(),
};
