/** Limits for Docker Engine responses: a malicious or broken host cannot fill the memory or block a caller. */
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { DockerTimeout } from './errors.js';

/** Lists and inspections of a thousand containers take a tenth of this. */
const MAX_BYTES = 32 * 1024 * 1024;
/** Longer than an engine is normally silent: on a query, when it stops or removes something large, and during a pull. */
const SILENCE_MS = { read: 30_000, write: 90_000, pull: 15 * 60_000 };

/** Responses read as they arrive, with the limits of stream.ts, and waits for a container. */
const STREAMS =
  /\/(events|attach|stats|wait|build)(\?|$)|\/images\/(create|load|get)|\/images\/.*\/(push|get)(\?|$)|\/exec\/[^/]+\/start|\/logs\?(.*&)?follow=(1|true)/;

export const isStream = (path: string): boolean => STREAMS.test(path);

/** An engine sends nothing about a pull while it queries the registry. */
const PULL = /\/images\/create(\?|$)/;

/** Docker responds to a stop or a restart only when the container has ended, for which it waits `t` seconds. */
const STOP = /\/(?:stop|restart)\?(?:.*&)?t=(-?\d+)/;
const LONGEST_STOP_MS = 6 * 3_600_000;

/** Returns how long to wait for a container with this stop timeout. A negative one means no limit to Docker. */
export const stopMs = (seconds: number): number =>
  seconds < 0 ? LONGEST_STOP_MS : Math.min(seconds * 1000, LONGEST_STOP_MS);

/** Ends a request whose response is too large or does not arrive. For a stream, this covers only its start and error responses. */
export function guardRequest(request: ClientRequest, socket: Duplex, host: string): void {
  if (!isStream(request.path)) {
    const writeMs = SILENCE_MS.write + stopMs(Number(STOP.exec(request.path)?.[1] ?? 0));
    bound(request, socket, host, request.method === 'GET' ? SILENCE_MS.read : writeMs);
    return;
  }
  const free = PULL.test(request.path) ? bound(request, socket, host, SILENCE_MS.pull) : undefined;
  request.once('response', (answer) => {
    free?.();
    if ((answer.statusCode ?? 0) >= 400) bound(request, socket, host, SILENCE_MS.read, answer);
  });
}

/** @returns a function that lifts the limits */
function bound(
  request: ClientRequest,
  socket: Duplex,
  host: string,
  silenceMs: number,
  answer?: IncomingMessage,
): () => void {
  const end = (error: RaftyardError): void => {
    // A destroyed channel gives no reason, and in the middle of a response possibly no event at all.
    if (answer === undefined) request.emit('error', error);
    else answer.emit('error', error);
    request.destroy();
    socket.destroy();
  };
  let received = 0;
  const timer = setTimeout(() => end(new DockerTimeout(host, silenceMs)), silenceMs);
  timer.unref();
  const count = (chunk: Buffer): void => {
    received += chunk.length;
    timer.refresh();
    if (received > MAX_BYTES)
      end(
        new RaftyardError(
          'docker-failed',
          msg`Docker's response is larger than ${MAX_BYTES / 1024 / 1024} MB`,
          { host },
        ),
      );
  };
  socket.on('data', count);
  const lift = (): void => {
    clearTimeout(timer);
    socket.off('data', count);
  };
  // The channel may serve another request.
  request.once('close', lift);
  return lift;
}
