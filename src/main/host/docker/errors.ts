/** Converts errors from Docker's Engine API. */

import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg } from '../../../shared/text/index.js';

/** The engine did not respond in time. It may only be slow, so the request can be repeated. */
export class DockerTimeout extends RaftyardError {
  constructor(host: string, waitedMs: number) {
    super('timeout', msg`Docker did not respond within ${Math.max(1, Math.round(waitedMs / 1000))} s`, {
      host,
      retryable: true,
      hint: msg`The host may be overloaded. Try again, or see \`journalctl -u docker\`.`,
    });
  }
}

/** Returns the HTTP status of an error from the engine; undefined for any other error. */
export const dockerStatus = (error: unknown): number | undefined =>
  (error as { readonly statusCode?: number } | null | undefined)?.statusCode;

/**
 * Wraps an error from Docker as RaftyardError docker-failed; returns a RaftyardError unchanged.
 * @param what the failed operation, such as “cannot start consul1”
 */
export function dockerError(host: string, what: Message, error: unknown): RaftyardError {
  if (error instanceof RaftyardError) return error;
  // dockerode puts the status before the engine's message, which may end with a line break.
  const own = (error as { readonly json?: { readonly message?: unknown } } | null | undefined)?.json?.message;
  const reason = typeof own === 'string' ? own : error instanceof Error ? error.message : String(error);
  return new RaftyardError('docker-failed', msg`${what}: ${reason.trim()}`, { host, cause: error });
}

/** Returns the answer; null if Docker responds with 404. */
export async function orNull<T>(question: Promise<T>): Promise<T | null> {
  try {
    return await question;
  } catch (error) {
    if (dockerStatus(error) === 404) return null;
    throw error;
  }
}
