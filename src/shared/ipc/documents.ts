/** Channels for opening and saving documents. */
import { z } from 'zod';
import type { ErrorEnvelope } from '../errors.js';
import type { Text } from '../text/index.js';
import { ask } from './channel.js';
import { documentText, layout, name, nothing, options, path, task } from './fields.js';
import { lastVisitSchema } from './last-visit.js';
import type { OpenedDocument, Recoverable } from './types.js';

/** A file, compared with the text that the window last read or wrote. `stamp` changes with the file. */
export type FileReading = { readonly stamp: string } & (
  | { readonly kind: 'same' }
  | { readonly kind: 'missing' }
  | { readonly kind: 'changed'; readonly text: string }
  | { readonly kind: 'unreadable'; readonly error: ErrorEnvelope }
);

/** A document with what is known of its earlier versions. */
export interface RestoredDocument extends OpenedDocument {
  /** For a draft: the text of its file, if that has not changed since the draft was begun. */
  readonly savedText?: string | undefined;
  /** For a text with errors: its last valid version. */
  readonly lastValid?: string | undefined;
}

/** The secrets file beside a document that was saved under another name. */
export interface SecretsFileCopy {
  readonly path: string;
  /** Why the original's was not copied there. */
  readonly problem?: Text;
}

/** SHA-256 of the text that a file had when it was last read or written; null if that is unknown. */
const digest = z.string().length(64).nullable();

export const documentChannels = {
  /** Shows a file dialog if there is no path. Shows the file's tab, or sends the document to a free one as `document:open-requested`. */
  'document:open': ask(
    z.strictObject({
      path: path.optional(),
      /** Opened without a file if the path cannot be read. */
      orText: documentText.optional(),
      connect: z.boolean().optional(),
      resume: z.boolean().optional(),
      plan: z.strictObject({ id: name, path, options }).optional(),
    }),
  ),
  /**
   * Shows a save dialog if there is no path. null if it was dismissed. Fails with `conflict` if the file has changed since it was read,
   * unless it is another file that the user chose in the dialog.
   */
  'document:save': ask(
    z.strictObject({
      path: path.optional(),
      suggestedName: name.optional(),
      text: documentText,
      layout,
      read: z.strictObject({ path, digest }).optional(),
      /** The last valid version, if the text has errors. */
      lastValid: documentText.optional(),
    }),
  ).answers<{
    readonly path: string;
    readonly copyOf?: string;
    readonly secretsFile?: SecretsFileCopy;
  } | null>(),
  /** null if the file still has the stamp of an earlier response. */
  'document:compare': ask(
    z.strictObject({ path, digest, stamp: z.string().max(200).optional() }),
  ).answers<FileReading | null>(),
  /** Returns the last valid version of a text that the app saved with errors. */
  'document:last-valid': ask(z.strictObject({ path, text: documentText })).answers<string | null>(),
  /** Records the last visit of a document. */
  'document:remember': ask(z.strictObject({ path, visit: lastVisitSchema })),
  /** Stores the positions of a cluster's cards, which are not part of its document. */
  'document:layout': ask(z.strictObject({ id: z.string().regex(/^[0-9a-f-]{36}$/), layout })),
  'document:forget-recent': ask(z.strictObject({ path: path.optional() })),
  /** Autosave; `text: null` discards the draft. While `dirty` is set, closing the window asks for confirmation. */
  'document:draft': ask(
    z.strictObject({
      key: task,
      path: path.nullable(),
      /** null discards the draft; without it, only the unsaved state is reported. */
      text: documentText.nullable().optional(),
      layout,
      dirty: z.boolean(),
      digest: digest.optional(),
      lastValid: documentText.optional(),
    }),
  ),
  /** Returns the drafts that no tab has open. */
  'document:recoverable': ask(nothing).answers<readonly Recoverable[]>(),
  'document:recover': ask(
    z.strictObject({ key: task, discard: z.boolean().optional() }),
  ).answers<RestoredDocument | null>(),
};
