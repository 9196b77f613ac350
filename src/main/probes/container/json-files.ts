/** Reads JSON files with secrets from an agent's container, even if it is stopped. */
import type { z } from 'zod';
import { secretDirectory } from '../../../shared/desired/paths.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { FileReader } from './mounted-files.js';

/** Returns a JSON file of a container; undefined if it is missing or of another form. @throws RaftyardError io, and Docker's errors */
export async function jsonIn<T>(
  read: FileReader,
  id: string,
  path: string,
  schema: z.ZodType<T>,
): Promise<T | undefined> {
  const file = await read(id, path);
  try {
    return file === null ? undefined : schema.safeParse(JSON.parse(file.toString())).data;
  } catch {
    // The error could quote a secret.
    throw new RaftyardError('io', msg`${path} is damaged`);
  }
}

/** Returns the settings in an agent's secret file; see {@link jsonIn}. */
export const secretSettingsIn = <T>(
  read: FileReader,
  id: string,
  workdir: string,
  schema: z.ZodType<T>,
): Promise<T | undefined> => jsonIn(read, id, `${secretDirectory(workdir)}/secret.json`, schema);
