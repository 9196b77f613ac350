/** Uploads a large file to a host, and resumes after a lost connection. */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path/posix';
import { Transform } from 'node:stream';
import { RaftyardError } from '../../../../shared/errors.js';
import { quote } from '../../../../shared/shell/quote.js';
import { msg } from '../../../../shared/text/index.js';
import type { HostConnection } from '../../../host/types.js';
import { pause, stopIfAborted } from '../../../lib/wait.js';

/** Pauses after consecutive connection losses without progress; an upload that makes any progress continues. */
const PAUSES_MS = [500, 1000, 2000, 4000, 8000] as const;
/** Long, because keep-alive detects dead connections and slow ones may take their time. */
const SENDING_MS = 12 * 3_600_000;
const DIGEST_MS = 600_000;

export interface Upload {
  /** Local file. */
  readonly from: string;
  /** Absolute path on the host; its directory must exist. */
  readonly to: string;
  readonly signal: AbortSignal;
  /** Reports progress: bytes on the host, and the size of the file. */
  readonly onBytes: (sent: number, size: number) => void;
  /** Milliseconds before each retry; the upload fails after the last one. Default: half a second to 8 s. */
  readonly pausesMs?: readonly number[];
}

/** Returns the SHA-256 of the first bytes of a local file. */
async function digest(path: string, bytes: number): Promise<string> {
  const hash = createHash('sha256');
  if (bytes > 0)
    for await (const chunk of createReadStream(path, { end: bytes - 1 })) hash.update(chunk as Buffer);
  return hash.digest('hex');
}

/** Returns the size and digest of the file on the host; null if there is none. */
async function onHost(
  connection: HostConnection,
  path: string,
  signal: AbortSignal,
): Promise<{ readonly size: number; readonly sha256: string } | null> {
  const result = await connection.exec(
    ['sh', '-c', '[ -f "$1" ] || exit 3; wc -c < "$1"; sha256sum < "$1"', 'sh', path],
    { root: true, signal, timeoutMs: DIGEST_MS },
  );
  if (result.code !== 0) return null;
  const [size, sum] = result.stdout.trim().split(/\s+/);
  return { size: Number(size), sha256: sum ?? '' };
}

/** Returns how many bytes need not be sent again: the size of the file on the host if it is the beginning of the local file, else 0. */
async function resumeAt(connection: HostConnection, upload: Upload, size: number): Promise<number> {
  const there = await onHost(connection, upload.to, upload.signal);
  if (there === null) return 0;
  const beginning = there.size <= size && there.sha256 === (await digest(upload.from, there.size));
  if (beginning) return there.size;
  await connection.exec(['rm', '-f', upload.to], { root: true });
  return 0;
}

async function send(connection: HostConnection, upload: Upload, start: number, size: number): Promise<void> {
  let sent = start;
  const counted = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      sent += chunk.length;
      upload.onBytes(sent, size);
      done(null, chunk);
    },
  });
  const file = createReadStream(upload.from, { start });
  file.on('error', (error) => counted.destroy(error));
  try {
    const result = await connection.exec(['sh', '-c', 'umask 077; exec cat >> "$1"', 'sh', upload.to], {
      root: true,
      stdin: file.pipe(counted),
      signal: upload.signal,
      timeoutMs: SENDING_MS,
    });
    if (result.code !== 0)
      throw new RaftyardError('io', msg`cannot write ${upload.to}: ${result.stderr.trim()}`, {
        host: connection.host.name,
        hint: msg`Check the free disk space in ${quote(dirname(upload.to))} on the host.`,
      });
  } finally {
    file.destroy();
    counted.destroy();
  }
}

const isLoss = (error: unknown): boolean =>
  error instanceof RaftyardError && (error.code === 'connection-lost' || error.code === 'host-unreachable');

/**
 * Uploads a file to a host. After a lost connection, reconnects and resumes after the bytes already on the host, if their digest matches
 * this file; a later run resumes the same way.
 *
 * @throws RaftyardError connection-lost after repeated losses without progress; io, cancelled
 */
export async function upload(connection: HostConnection, wanted: Upload): Promise<void> {
  const { size } = await stat(wanted.from);
  const cancellable = { signal: wanted.signal, host: connection.host.name };
  let losses = 0;
  let furthest = 0;
  for (;;) {
    try {
      const start = await resumeAt(connection, wanted, size);
      if (start > furthest) losses = 0;
      furthest = Math.max(furthest, start);
      wanted.onBytes(start, size);
      if (start === size) return;
      await send(connection, wanted, start, size);
    } catch (error) {
      if (!isLoss(error)) throw error;
      // If the connection is lost and the run cancelled at the same time, report the cancellation.
      stopIfAborted(cancellable);
      const ms = (wanted.pausesMs ?? PAUSES_MS)[losses];
      losses += 1;
      if (ms === undefined) throw error;
      await pause(ms, cancellable);
    }
  }
}
