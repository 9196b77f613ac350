/** Reads JSON files with secrets from an agent's container, even if it is stopped. */
import type { z } from 'zod';
import { secretDirectory } from '../../../shared/desired/paths.js';
import type { HostConnection } from '../../host/types.js';
import { fileIn } from './file-in.js';

const MAX_BYTES = 65_536;
const TIMEOUT_MS = 10_000;

/** Returns a JSON file of a container; undefined if it is missing, unreadable or of another form. */
export async function jsonIn<T>(
  connection: HostConnection,
  id: string,
  path: string,
  schema: z.ZodType<T>,
): Promise<T | undefined> {
  try {
    const file = await fileIn(await connection.docker(), {
      id,
      path,
      limit: MAX_BYTES,
      timeoutMs: TIMEOUT_MS,
    });
    return file instanceof Buffer ? schema.parse(JSON.parse(file.toString('utf8'))) : undefined;
  } catch {
    // The error could quote a secret.
    return undefined;
  }
}

/** Returns the settings in an agent's secret file; see {@link jsonIn}. */
export const secretSettingsIn = <T>(
  connection: HostConnection,
  id: string,
  workdir: string,
  schema: z.ZodType<T>,
): Promise<T | undefined> => jsonIn(connection, id, `${secretDirectory(workdir)}/secret.json`, schema);
