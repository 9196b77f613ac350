/** Response and errors of a registry request, for every transport. */
import { RaftyardError } from '../../../../shared/errors.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import { addressOf, isLoopback } from '../../../../shared/values/index.js';

export interface RegistryAnswer {
  readonly status: number;
  /** Returns a header by its lower-case name; repeated headers are joined by commas. */
  header(name: string): string | undefined;
  readonly body: string;
}

/**
 * Sends one GET request without following redirects.
 * @throws RaftyardError image-unavailable (retryable) if there is no answer; cancelled
 */
export type Ask = (url: URL, headers: Readonly<Record<string, string>>) => Promise<RegistryAnswer>;

/** Maximum response size; 10,000 tags of the longest names fit. */
export const MAX_BYTES = 2 * 1024 * 1024;

/** Returns a retryable error: another transport may succeed. */
export const noAnswer = (url: URL, reason: Text, cause?: unknown): RaftyardError =>
  new RaftyardError('image-unavailable', msg`cannot list the tags at ${url.host}: ${reason}`, {
    retryable: true,
    cause,
  });

/** Returns a final error from the registry itself: every transport would get the same. */
export const refusedBy = (url: URL, reason: Text): RaftyardError =>
  new RaftyardError('image-unavailable', msg`cannot list the tags at ${url.host}: ${reason}`);

/** Returns whether a registry is local. Docker allows only 127.0.0.0/8 and localhost without TLS, unless configured otherwise. */
export const isThisComputer = (hostname: string): boolean =>
  hostname === 'localhost' || isLoopback(addressOf(hostname));
