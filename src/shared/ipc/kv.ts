/** Channels for the KV store. */
import { z } from 'zod';
import type {
  Completeness,
  DraftFate,
  FolderCounts,
  KeyHistory,
  KeyReview,
  KeySearch,
  UnfinishedKeys,
} from '../live/key-operations.js';
import type { KeyChange, KeyEdit, KeySession } from '../live/keys.js';
import { ask } from './channel.js';
import { name, path, prefix, snapshot, task, value } from './fields.js';
import type { KvListing, KvValue } from './types.js';

const MAX_SELECTED = 100_000;
const MAX_ROWS = 1000;
const paths = z.array(prefix).max(MAX_SELECTED).readonly();
const pairs = z
  .array(z.strictObject({ from: prefix, to: prefix }))
  .max(MAX_SELECTED)
  .readonly();

const source = z.discriminatedUnion('kind', [
  /** `name` from `snapshots:list`; with `file`, from `snapshots:choose-file`. */
  z.strictObject({ kind: z.literal('snapshot'), name: snapshot.name, file: snapshot.file }),
  /** `document`: a file; absent: the open cluster. By default its first datacenter, and the same path. */
  z.strictObject({
    kind: z.literal('cluster'),
    document: path.optional(),
    datacenter: name.optional(),
    path: prefix.optional(),
  }),
]);

/** Number of changes in one response. */
export const CHANGES_PAGE = 100;

export const kvChannels = {
  'kv:list': ask(
    z.strictObject({
      datacenter: name,
      prefix,
      search: prefix.optional(),
      limit: z.number().int().min(1).optional(),
      through: name.optional(),
    }),
  ).answers<KvListing & Completeness>(),
  /** Reads the names of all keys below the prefix, so it is slower than `kv:list`. */
  'kv:counts': ask(z.strictObject({ datacenter: name, prefix, through: name.optional() })).answers<
    FolderCounts & Completeness
  >(),
  /** Searches names and values, in any case. Returns the first 1,000 matches. */
  'kv:search': ask(z.strictObject({ task, datacenter: name, prefix, text: path })).answers<KeySearch>(),
  /** Reads a key from the snapshots on this computer and on the hosts. */
  'kv:history': ask(z.strictObject({ task, datacenter: name, key: path })).answers<KeyHistory>(),
  /** Describes another cluster's document. Shows a file dialog if there is none; null if it is dismissed. */
  'kv:other-cluster': ask(z.strictObject({ document: path.optional() })).answers<{
    readonly document: string;
    readonly name: string;
    readonly datacenters: readonly string[];
  } | null>(),
  'kv:value': ask(
    z.strictObject({
      datacenter: name,
      key: z.string().min(1).max(4096),
      through: name.optional(),
    }),
  ).answers<KvValue | null>(),
  /** Returns the beginnings of the values of those keys that exist. */
  'kv:rows': ask(
    z.strictObject({
      datacenter: name,
      keys: z.array(prefix).max(MAX_ROWS).readonly(),
      through: name.optional(),
    }),
  ).answers<readonly KvValue[]>(),
  /** Returns until when keys may be changed, in milliseconds since the epoch; null: they are read-only. */
  'kv:allow': ask(z.strictObject({ allow: z.boolean().optional() })).answers<number | null>(),
  /**
   * Returns the changes that a request would make. `text: null` deletes; an import shows a file dialog, and returns null if it is
   * dismissed. `changes` is the first page of `total`. If the write stops halfway, `kv:unfinished` lists it under `unfinishedId`.
   */
  'kv:plan': ask(
    z.strictObject({
      task: task.optional(),
      datacenter: name,
      request: z.discriminatedUnion('kind', [
        z.strictObject({
          kind: z.literal('set'),
          values: z
            .array(z.strictObject({ key: path, text: value, seen: value }))
            .min(1)
            .readonly(),
        }),
        /** With `key`, only that key of the edit. */
        z.strictObject({ kind: z.literal('undo'), edit: task, key: path.optional() }),
        z.strictObject({ kind: z.literal('import') }),
        z.strictObject({ kind: z.literal('delete'), paths }),
        z.strictObject({ kind: z.enum(['copy', 'move']), pairs }),
        /** Makes a key or folder equal to the source's. `prune` also deletes the keys that the source lacks; `only` selects keys. */
        z.strictObject({
          kind: z.literal('sync'),
          source,
          path: prefix,
          prune: z.boolean(),
          only: paths.optional(),
        }),
        z.strictObject({ kind: z.literal('resume'), operation: task }),
      ]),
    }),
  ).answers<
    (KeyReview & { readonly id: string; readonly total: number; readonly unfinishedId?: string }) | null
  >(),
  /** Returns a page of the changes of one of the latest plans. */
  'kv:changes': ask(z.strictObject({ id: task, offset: z.number().int().min(0) })).answers<
    readonly KeyChange[]
  >(),
  /** Canceling the task stops after the current transaction. Fails with `plan-outdated` if keys have changed. */
  'kv:write': ask(z.strictObject({ id: task, task: task.optional() })),
  /** Returns what a plan would mean for unwritten edits; with `written`, what the part of it that Consul has confirmed means. */
  'kv:drafts': ask(
    z.strictObject({
      id: task,
      drafts: z.array(z.strictObject({ key: path, seen: value })).readonly(),
      written: z.boolean(),
    }),
  ).answers<readonly DraftFate[]>(),
  /** Lists the operations that can be resumed. `discard` forgets one first, and changes no key. */
  'kv:unfinished': ask(z.strictObject({ datacenter: name, discard: task.optional() })).answers<
    readonly UnfinishedKeys[]
  >(),
  /** Lists what was written since the app started, latest first; with `key`, only the edits of that key. */
  'kv:edits': ask(z.strictObject({ datacenter: name, key: path.optional() })).answers<readonly KeyEdit[]>(),
  'kv:sessions': ask(z.strictObject({ datacenter: name, prefix })).answers<
    { readonly sessions: readonly KeySession[] } & Completeness
  >(),
  /** Asks for a file, and returns its path; null if dismissed. */
  'kv:export': ask(z.strictObject({ datacenter: name, prefix })).answers<
    ({ readonly path: string } & Completeness) | null
  >(),
};
