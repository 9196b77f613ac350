/** Channels for snapshots. */
import { z } from 'zod';
import type {
  DrillReport,
  FoundSnapshots,
  PlannedRestore,
  Restored,
  SnapshotContent,
  StoredSnapshot,
} from '../snapshots/index.js';
import type { Message } from '../text/index.js';
import { ask } from './channel.js';
import { bucket, consul, documentText, name, nothing, path, snapshot, task } from './fields.js';

/** Where a snapshot is written. `toFile` asks for a file instead of using Raftyard's directory. */
const destination = { toFile: z.boolean().optional(), encrypt: z.boolean().optional() };

export const snapshotChannels = {
  /** Asks for a snapshot file; null if dismissed. `file` stands for it in later requests. */
  'snapshots:choose-file': ask(nothing).answers<{ readonly name: string; readonly file: string } | null>(),
  /** Lists the snapshots on this computer and, given the document, on its hosts. */
  'snapshots:list': ask(
    z.strictObject({ cluster: z.uuid(), text: documentText.optional() }),
  ).answers<FoundSnapshots>(),
  /** Copies a snapshot from a host or a bucket to this computer, and verifies it. null if the file dialog is dismissed. */
  'snapshots:download': ask(
    z.strictObject({ ...snapshot, ...destination, bucket: bucket.optional() }),
  ).answers<StoredSnapshot | null>(),
  'snapshots:upload': ask(z.strictObject({ ...snapshot, bucket })).answers<string>(),
  'snapshots:in-bucket': ask(z.strictObject({ task, text: documentText, bucket })).answers<
    readonly string[]
  >(),
  'snapshots:verify': ask(z.strictObject(snapshot)).answers<SnapshotContent>(),
  'snapshots:drill': ask(z.strictObject({ ...snapshot, consul })).answers<DrillReport>(),
  'snapshots:delete': ask(z.strictObject(snapshot)),
  /** Verifies that a snapshot can be restored; one on a host is downloaded. Changes nothing on hosts. */
  'snapshots:plan-restore': ask(
    z.strictObject({ ...snapshot, datacenter: name.optional() }),
  ).answers<PlannedRestore>(),
  /** Restores the snapshot planned last. @param cluster its name, as typed by the user */
  'snapshots:restore': ask(
    z.strictObject({
      task,
      archive: path,
      cluster: name,
      breakLock: z.boolean(),
      keepDeletedTokens: z.boolean().optional(),
    }),
  ).answers<Restored>(),
  /** Saves and verifies a snapshot of a datacenter, by default the document’s first. null if the file dialog is dismissed. */
  'snapshots:save': ask(
    z.strictObject({
      task,
      text: documentText,
      datacenter: name.optional(),
      ...destination,
      stale: z.boolean().optional(),
      keep: z.number().int().min(1).optional(),
    }),
  ).answers<
    (StoredSnapshot & { readonly deleted: readonly string[]; readonly notes: readonly Message[] }) | null
  >(),
};
