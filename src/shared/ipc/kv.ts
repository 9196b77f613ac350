/** Channels for the KV store. */
import { z } from 'zod';
import type { KeyChange, KeyEdit, KeySession } from '../live/keys.js';
import { ask } from './channel.js';
import { name, path, prefix, task, value } from './fields.js';
import type { KvListing, KvValue } from './types.js';

export const kvChannels = {
  'kv:list': ask(
    z.strictObject({
      datacenter: name,
      prefix,
      search: prefix.optional(),
      through: name.optional(),
    }),
  ).answers<KvListing>(),
  'kv:value': ask(
    z.strictObject({
      datacenter: name,
      key: z.string().min(1).max(4096),
      through: name.optional(),
    }),
  ).answers<KvValue | null>(),
  /** Returns until when keys may be changed, in milliseconds since the epoch; null: they are read-only. */
  'kv:allow': ask(z.strictObject({ allow: z.boolean().optional() })).answers<number | null>(),
  /**
   * Returns the changes that a request would make. `text: null` deletes; an import shows a file dialog, and returns null if it is
   * dismissed.
   */
  'kv:plan': ask(
    z.strictObject({
      datacenter: name,
      request: z.discriminatedUnion('kind', [
        z.strictObject({ kind: z.literal('set'), key: path, text: value, seen: value }),
        z.strictObject({ kind: z.literal('undo'), edit: task }),
        z.strictObject({ kind: z.literal('import') }),
      ]),
    }),
  ).answers<{ readonly id: string; readonly changes: readonly KeyChange[] } | null>(),
  'kv:write': ask(z.strictObject({ id: task })),
  'kv:edits': ask(z.strictObject({ datacenter: name })).answers<readonly KeyEdit[]>(),
  'kv:sessions': ask(z.strictObject({ datacenter: name, prefix })).answers<readonly KeySession[]>(),
  /** Asks for a file, and returns its path; null if dismissed. */
  'kv:export': ask(z.strictObject({ datacenter: name, prefix })).answers<string | null>(),
};
