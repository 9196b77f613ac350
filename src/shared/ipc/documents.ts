/** Channels for opening and saving documents. */
import { z } from 'zod';
import { ask } from './channel.js';
import { documentText, layout, name, nothing, path, task } from './fields.js';
import { lastVisitSchema } from './last-visit.js';
import type { OpenedDocument, Recoverable } from './types.js';

export const documentChannels = {
  /** Shows a file dialog if there is no path. null if it was dismissed. */
  'document:open': ask(z.strictObject({ path: path.optional() })).answers<OpenedDocument | null>(),
  /** Shows a save dialog if there is no path. null if it was dismissed. */
  'document:save': ask(
    z.strictObject({
      path: path.optional(),
      suggestedName: name.optional(),
      text: documentText,
      layout,
    }),
  ).answers<{ readonly path: string; readonly copyOf?: string } | null>(),
  /** Records the open document and its last visit; null: no saved document is open. */
  'document:remember': ask(z.strictObject({ path, visit: lastVisitSchema }).nullable()),
  /** Returns the document that was open when the app quit; null if there was none, or if drafts need to be recovered first. */
  'document:reopen': ask(nothing).answers<OpenedDocument | null>(),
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
    }),
  ),
  'document:recoverable': ask(nothing).answers<readonly Recoverable[]>(),
  'document:recover': ask(
    z.strictObject({ key: task, discard: z.boolean().optional() }),
  ).answers<OpenedDocument | null>(),
};
