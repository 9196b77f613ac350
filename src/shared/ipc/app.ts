/** Channels for the app itself: settings, menu, updates, tasks and questions. */
import { z } from 'zod';
import { ask } from './channel.js';
import { nothing, sshClient, task } from './fields.js';
import type { AppInfo, OpenedDocument, Settings, UpdateState } from './types.js';

export const appChannels = {
  'app:info': ask(nothing).answers<AppInfo>(),
  'app:set-settings': ask(
    z.strictObject({
      theme: z.enum(['system', 'light', 'dark']).optional(),
      language: z.enum(['system', 'en', 'zh']).optional(),
      lookForUpdates: z.boolean().optional(),
      sshClient: sshClient.optional(),
    }),
  ).answers<Settings>(),
  'app:reveal-logs': ask(nothing),
  /** Opens one of our own pages by name; the renderer cannot pass a URL. */
  'app:open-page': ask(z.enum(['guide', 'issues', 'consul-docs', 'releases'])),
  /** The renderer listens to events. Returns the document for its first screen. */
  'app:ready': ask(nothing).answers<{
    readonly open: OpenedDocument | null;
    readonly applyAtOnce: boolean;
    readonly connectAtOnce: boolean;
  }>(),
  'app:set-menu-state': ask(
    z.strictObject({
      document: z.boolean(),
      canUndo: z.boolean(),
      canRedo: z.boolean(),
      selection: z.boolean(),
      /** Label of the action that runs the displayed plan; absent if no plan can be run now. */
      apply: z.string().max(300).optional(),
    }),
  ),
  /** The answer to the `app:close-requested` event. The response follows only if the window stays open. */
  'app:close': ask(z.enum(['close', 'stay'])),
  /** Performs the next update step: check, download, or quit and install. */
  'app:update': ask(z.enum(['check', 'download', 'install'])).answers<UpdateState>(),
  'app:write-clipboard': ask(z.string().max(4 * 1024 * 1024)),
  'task:cancel': ask(z.strictObject({ task })),
  'question:answer': ask(
    z.strictObject({
      id: task,
      answer: z
        .union([
          z.strictObject({ accept: z.boolean() }),
          z.strictObject({ secret: z.string().max(4096), keep: z.boolean() }),
        ])
        .nullable(),
    }),
  ),
};
