/**
 * Reads and verifies archives of Consul snapshots without a Consul program: a gzipped tar with meta.json, state.bin and their SHA256SUMS.
 * Source: https://github.com/hashicorp/consul/blob/main/snapshot/archive.go
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { extract } from 'tar-stream';
import { z } from 'zod';
import { RaftyardError } from '../../../shared/errors.js';
import type { SnapshotContent } from '../../../shared/snapshots/index.js';
import { RecordCounter } from '../../../shared/snapshots/state.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { stopIfAborted } from '../../lib/wait.js';
import { fileError } from '../file-error.js';
import { decrypted } from './encrypted.js';

const META = 'meta.json';
const STATE = 'state.bin';
const SUMS = 'SHA256SUMS';
/** Everything but the state is kilobytes. */
const MAX_SMALL = 1 << 20;
/** Real state compresses about 10:1; only a gzip bomb exceeds both limits. */
const MAX_UNPACKED = { times: 200, bytes: 64 << 20 };
/** With the default sizes, passing chunks between streams takes longer than unpacking them. */
const CHUNK = 1 << 20;

const metaSchema = z.object({
  Index: z.number().int().nonnegative(),
  Term: z.number().int().nonnegative(),
  Configuration: z
    .object({ Servers: z.array(z.object({ ID: z.string(), Address: z.string() })).nullish() })
    .nullish(),
});

class Damaged extends Error {
  constructor(readonly text: Message) {
    super();
  }
}

interface Entry {
  readonly sum: string;
  readonly size: number;
  readonly text: string;
}

/** Returns all files of the archive with their checksums; the text of small ones. */
async function entriesOf(
  path: string,
  packed: () => AsyncIterable<Uint8Array>,
  counter: RecordCounter,
  signal: AbortSignal | undefined,
): Promise<ReadonlyMap<string, Entry>> {
  const found = new Map<string, Entry>();
  const files = extract();
  const most = Math.max(MAX_UNPACKED.bytes, (await stat(path)).size * MAX_UNPACKED.times);
  const bounded = async function* (unpacked: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    let size = 0;
    for await (const chunk of unpacked) {
      stopIfAborted({ signal });
      size += chunk.length;
      if (size > most) throw new Damaged(msg`it unpacks to more than ${MAX_UNPACKED.times} times its size`);
      yield chunk;
    }
  };
  const done = pipeline(packed(), createGunzip({ chunkSize: CHUNK }), bounded, files);
  // The loop below throws read errors.
  done.catch(() => undefined);
  for await (const file of files) {
    const { name } = file.header;
    if (![META, STATE, SUMS].includes(name) || found.has(name))
      throw new Damaged(msg`it contains an unexpected file`);
    const hash = createHash('sha256');
    const kept: Buffer[] = [];
    let size = 0;
    for await (const chunk of file as AsyncIterable<Buffer>) {
      hash.update(chunk);
      size += chunk.length;
      if (name === STATE) counter.add(chunk);
      else if (size > MAX_SMALL) throw new Damaged(msg`${name} is too large`);
      else kept.push(chunk);
    }
    found.set(name, { sum: hash.digest('hex'), size, text: Buffer.concat(kept).toString('utf8') });
  }
  // The checksum of gzip comes last.
  await done;
  return found;
}

function verified(entries: ReadonlyMap<string, Entry>): Readonly<Record<'meta' | 'state', Entry>> {
  const [meta, state, sums] = [entries.get(META), entries.get(STATE), entries.get(SUMS)];
  if (meta === undefined || state === undefined || sums === undefined)
    throw new Damaged(msg`it is incomplete`);
  const listed = new Map(
    sums.text.split('\n').flatMap((line) => {
      const [, sum = '', name = ''] = /^([0-9a-f]{64}) [ *](.+)$/.exec(line) ?? [];
      return sum === '' ? [] : [[name, sum] as const];
    }),
  );
  for (const [name, { sum }] of [
    [META, meta],
    [STATE, state],
  ] as const)
    if (listed.get(name) !== sum) throw new Damaged(msg`the checksum of ${name} does not match`);
  return { meta, state };
}

interface ReadOptions {
  /** File name to use in errors. */
  readonly name?: string;
  /** Opens an encrypted archive. */
  readonly seal?: string | undefined;
  /** Receives each key, before the checksums are verified. */
  readonly onKey?: RecordCounter['onKey'];
  /** Receives the tokens and the Connect CA root in the same way. */
  readonly credentials?: RecordCounter['credentials'];
}

/**
 * Verifies the checksums of a snapshot's archive and returns what it contains.
 * @throws RaftyardError io if it is damaged, incomplete or no snapshot; cancelled
 */
export async function readSnapshot(
  path: string,
  signal?: AbortSignal,
  { name = path, seal, onKey, credentials }: ReadOptions = {},
): Promise<SnapshotContent> {
  const counter = new RecordCounter(onKey, credentials);
  const packed = () =>
    seal === undefined ? createReadStream(path, { highWaterMark: CHUNK }) : decrypted(path, seal);
  try {
    const { meta, state } = verified(await entriesOf(path, packed, counter, signal));
    const { Index, Term, Configuration } = metaSchema.parse(JSON.parse(meta.text));
    return {
      index: Index,
      term: Term,
      stateSize: state.size,
      servers: (Configuration?.Servers ?? []).map(({ ID, Address }) => ({ id: ID, address: Address })),
      records: counter.counts,
      services: counter.services,
      ...(counter.caProvider === undefined ? {} : { caProvider: counter.caProvider }),
    };
  } catch (error) {
    if (error instanceof RaftyardError) throw error;
    const { code, syscall } = error as NodeJS.ErrnoException;
    // The file cannot be read at all; gzip's errors have a code too, but no system call.
    if (code !== undefined && syscall !== undefined) throw fileError(msg`cannot read ${name}`, error);
    const why =
      error instanceof Damaged
        ? error.text
        : code === 'Z_BUF_ERROR' || /unexpected end/i.test((error as Error).message)
          ? msg`it is truncated`
          : msg`it is not a Consul archive`;
    throw new RaftyardError('io', msg`${name} is not a valid snapshot: ${why}`, { cause: error });
  }
}
