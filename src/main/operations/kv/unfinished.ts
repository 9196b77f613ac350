/** Records operations of several transactions while they run, so that they can be resumed. A record contains no value. */

import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { z } from 'zod';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { sha256 } from '../../lib/sha256.js';
import { writeFileAtomic } from '../../store/atomic.js';
import { acceptedNumber } from '../../store/cluster-identities.js';
import { fileError } from '../../store/file-error.js';
import { readPersistentFile } from '../../store/json-file.js';
import { messageSchema } from '../../store/message-schema.js';
import { raftyardHome } from '../../store/paths.js';
import type { Keys } from './changes.js';
import { type KeyOperation, keyOperation } from './operation.js';

const recordSchema = z.object({
  at: z.string(),
  title: messageSchema,
  operation: keyOperation,
  /** The highest index of the reviewed keys: a key with a higher one has changed since. */
  index: z.number(),
  /** One digest of everything that the operation copies. */
  source: z.string().optional(),
});
export type Unfinished = z.infer<typeof recordSchema> & { readonly id: string };

/** Each cluster that an address has led to has its own operations. */
function folderOf({ topology: { id }, datacenter }: Keys): string {
  const number = acceptedNumber(id);
  return join(
    raftyardHome(),
    'key-operations',
    number === 0 ? id : `${id}-${number}`,
    `dc-${encodeURIComponent(datacenter)}`,
  );
}

/** Returns the ID that an operation has while it is unfinished. Requesting the same operation again continues it. */
export const unfinishedId = (operation: KeyOperation): string =>
  sha256(Buffer.from(JSON.stringify(keyOperation.parse(operation)))).slice(0, 12);

const fileOf = (keys: Keys, operation: KeyOperation): string =>
  join(folderOf(keys), `${unfinishedId(operation)}.json`);

export const isUnfinished = (keys: Keys, operation: KeyOperation): boolean =>
  existsSync(fileOf(keys, operation));

/** Records an operation. @throws RaftyardError io */
export async function remember(keys: Keys, record: Omit<Unfinished, 'id' | 'at'>): Promise<void> {
  const file = fileOf(keys, record.operation);
  await writeFileAtomic(file, JSON.stringify({ ...record, at: new Date().toISOString() }), 0o600).catch(
    (error: unknown) => {
      throw fileError(msg`cannot write ${file}`, error);
    },
  );
}

export const forget = (keys: Keys, operation: KeyOperation): Promise<void> =>
  rm(fileOf(keys, operation), { force: true });

function readRecord(file: string): Omit<Unfinished, 'id'> | null {
  try {
    return readPersistentFile(file, recordSchema);
  } catch (cause) {
    throw new RaftyardError('io', msg`cannot read ${file}`, {
      cause,
      hint: msg`Delete this file, and request the unfinished operation again.`,
    });
  }
}

/** Returns the record of an operation; null unless it is unfinished. @throws RaftyardError io */
export const recordOf = (keys: Keys, operation: KeyOperation) => readRecord(fileOf(keys, operation));

/** Returns the unfinished operations of a datacenter, latest first. @throws RaftyardError io */
export async function unfinished(keys: Keys): Promise<readonly Unfinished[]> {
  const folder = folderOf(keys);
  return (existsSync(folder) ? await readdir(folder) : [])
    .flatMap((name) => {
      const record = name.endsWith('.json') ? readRecord(join(folder, name)) : null;
      return record === null ? [] : { ...record, id: basename(name, '.json') };
    })
    .sort((a, b) => b.at.localeCompare(a.at));
}

/** @throws RaftyardError usage if there is none with this ID */
export async function findUnfinished(keys: Keys, id: string): Promise<Unfinished> {
  const found = (await unfinished(keys)).find((one) => one.id === id);
  if (found === undefined) throw new RaftyardError('usage', msg`there is no unfinished operation ${id}`);
  return found;
}
