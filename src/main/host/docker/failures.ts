/**
 * Explains why a request to an engine ended without a response. An SSH channel drops the reason for which it was destroyed, so Node reports
 * a request that reached its time limit, an engine that stopped and a lost connection all as "socket hang up".
 */
import { IncomingMessage } from 'node:http';
import type Docker from 'dockerode';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { DockerTimeout } from './errors.js';

const isReset = (error: Error): boolean => 'code' in error && error.code === 'ECONNRESET';

/** Returns whether SSH works, but sshd could not connect to the socket or `dial-stdio` exited without a response. */
export const isRefusal = (error: Error): boolean =>
  (error.cause instanceof Error && 'reason' in error.cause) || isReset(error);

const isTimeout = (reason: unknown): boolean =>
  reason instanceof DOMException && reason.name === 'TimeoutError';

/**
 * Makes a client fail with {@link DockerTimeout} when a request's `abortSignal` is a time limit that has passed, and otherwise with the cause.
 * @param whyRefused returns the error for an engine that has stopped; undefined if it works again, or if that is unknown
 */
export function explainFailures(
  { modem }: Docker,
  host: string,
  whyRefused: () => Promise<RaftyardError | undefined>,
): void {
  const lost = (cause: Error): RaftyardError =>
    new RaftyardError('connection-lost', msg`the connection to Docker was lost before it responded`, {
      host,
      retryable: true,
      hint: msg`Try again. If Docker restarted, \`journalctl -u docker\` shows why.`,
      cause,
    });
  const dial = modem.dial.bind(modem);
  modem.dial = (options, callback) => {
    const { abortSignal: signal } = options;
    const began = performance.now();
    let isAnswered = false;
    let stream: IncomingMessage | undefined;
    const answer: NonNullable<typeof callback> = (error, result) => {
      if (!isAnswered) callback?.(error, result);
      isAnswered = true;
    };
    const late = (): void => {
      if (!isTimeout(signal?.reason)) return;
      const error = new DockerTimeout(host, performance.now() - began);
      stream?.destroy(error);
      answer(error, null);
    };
    const forget = (): void => signal?.removeEventListener('abort', late);
    // This listener precedes Node's, and does not wait for the host to close the channel.
    signal?.addEventListener('abort', late, { once: true });
    if (signal?.aborted === true) late();
    dial(options, (error, result) => {
      if (result instanceof IncomingMessage) stream = result.once('close', forget);
      else forget();
      if (!error || signal?.aborted === true || !isRefusal(error)) answer(error, result);
      else void whyRefused().then((found) => answer(found ?? (isReset(error) ? lost(error) : error), result));
    });
  };
}
