/** Reads JSON files with secrets from an agent's container, even if it is stopped. */
import type { z } from 'zod';
import { secretDirectory } from '../../../shared/desired/paths.js';
import type { FileReader } from './mounted-files.js';

/** Returns a JSON file of a container; undefined if it is missing, unreadable or of another form. */
export async function jsonIn<T>(
  read: FileReader,
  id: string,
  path: string,
  schema: z.ZodType<T>,
): Promise<T | undefined> {
  try {
    const file = await read(id, path);
    return file instanceof Buffer ? schema.parse(JSON.parse(file.toString('utf8'))) : undefined;
  } catch {
    // The error could quote a secret.
    return undefined;
  }
}

/** Returns the settings in an agent's secret file; see {@link jsonIn}. */
export const secretSettingsIn = <T>(
  read: FileReader,
  id: string,
  workdir: string,
  schema: z.ZodType<T>,
): Promise<T | undefined> => jsonIn(read, id, `${secretDirectory(workdir)}/secret.json`, schema);
