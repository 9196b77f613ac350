/** Reads a user's file up to its limit. The bytes are counted while reading, because pipes and devices do not report their size. */
import { closeSync, createReadStream, openSync, readSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { decodeText, FILE_KINDS, type FileKind, tooLarge } from '../../shared/user-files.js';
import { reasonOf } from './file-error.js';

const CHUNK_BYTES = 64 * 1024;

/** Reads a text file, by default a document. @throws RaftyardError io */
export const readText = async (file: string, kind: FileKind = FILE_KINDS.document): Promise<string> =>
  decodeText(file, await readBytes(file, kind), kind);

/** Reads certificates or keys. @throws RaftyardError io */
export const readPemText = (file: string): Promise<string> => readText(file, FILE_KINDS.keyOrCertificate);

/** Reads a file, or a stream under that name. @throws RaftyardError io */
export async function readBytes(file: string, kind: FileKind, stream?: Readable): Promise<Buffer> {
  try {
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of (stream ?? createReadStream(file)) as AsyncIterable<Buffer>) {
      size += chunk.length;
      if (size > kind.maxBytes) throw tooLarge(file, kind);
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    if (error instanceof RaftyardError) throw error;
    throw new RaftyardError('io', msg`cannot read ${file}: ${reasonOf(error as Error)}`, { cause: error });
  }
}

/** Reads a file, or a descriptor under that name, and closes it. @throws RaftyardError io if it is too large; otherwise Node's error */
export function readBytesSync(file: string, kind: FileKind, fd = openSync(file, 'r')): Buffer {
  try {
    const chunks: Buffer[] = [];
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    let size = 0;
    for (let count = readSync(fd, buffer); count > 0; count = readSync(fd, buffer)) {
      size += count;
      if (size > kind.maxBytes) throw tooLarge(file, kind);
      chunks.push(Buffer.from(buffer.subarray(0, count)));
    }
    return Buffer.concat(chunks);
  } finally {
    closeSync(fd);
  }
}
