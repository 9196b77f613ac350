/** The files that an agent read before its adoption, and no longer reads. */
import { z } from 'zod';

const paths = z.array(z.string().startsWith('/'));

export const oldFilesShape = z.object({
  /** Configuration files and directories on the host. */
  config: paths,
  /** Certificate files of which the new agent has a copy. */
  certificates: paths,
  /** For each file, short digests of its services and settings at the adoption. */
  digests: z.record(z.string(), z.record(z.string(), z.string())),
});

export type OldFiles = Readonly<z.infer<typeof oldFilesShape>>;
