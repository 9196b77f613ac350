/** Channels for exports. */
import { z } from 'zod';
import { EXPORT_FORMATS, type ExportLogins } from '../export/types.js';
import { ask } from './channel.js';
import { documentText, name } from './fields.js';

export const exportChannels = {
  /** The logins that a saved export has, for its preview. */
  'export:logins': ask(z.strictObject({ text: documentText })).answers<ExportLogins>(),
  /** The registrar's program, for the preview. */
  'export:registrar': ask(z.strictObject({})).answers<string>(),
  /** Asks for a folder (a file with `zip`) and writes the export to it. null if dismissed. */
  'export:save': ask(
    z.strictObject({
      text: documentText,
      format: z.enum(EXPORT_FORMATS),
      style: z.enum(['robust', 'classic']).optional(),
      zip: z.boolean(),
    }),
  ).answers<{ readonly path: string; readonly files: number } | null>(),
  'export:save-image': ask(
    z.strictObject({
      kind: z.enum(['png', 'svg']),
      name,
      /** SVG text, or PNG in base64. */
      data: z.string().max(32 * 1024 * 1024),
    }),
  ).answers<{ readonly path: string } | null>(),
};
