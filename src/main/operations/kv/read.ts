/** The lists, counts and values that the app polls. All functions throw the errors of {@link Keys}. */

import type { KvListing, KvValue } from '../../../shared/ipc/types.js';
import { type StoredKey, textOfValue } from '../../../shared/live/index.js';
import type { Completeness, FolderCounts } from '../../../shared/live/key-operations.js';
import { byRank, folderCounts, naturalRank } from '../../../shared/live/key-paths.js';
import { gapOf, visibleIn } from '../../../shared/reading.js';
import { flatMapInSlices, letOthersRun } from '../../lib/wait.js';
import { completeness, type Keys, type ReadOptions } from './changes.js';

/** Consul's size limit for values (https://developer.hashicorp.com/consul/api-docs/kv). */
const MAX_BYTES = 512 * 1024;
const ROW_BYTES = 2048;

const polling = (through: string | undefined): ReadOptions => ({ stale: true, unlock: false, through });

/**
 * Returns the keys one level below a prefix, in natural order.
 * @param search instead, the keys at any depth whose names contain this, in any case
 */
export async function readKv(
  keys: Keys,
  prefix: string,
  through?: string,
  search = '',
): Promise<KvListing & Completeness> {
  const names = await keys.names([prefix], { ...polling(through), deep: search !== '' });
  const wanted = search.toLowerCase();
  const found = await flatMapInSlices(visibleIn(names), (key) =>
    key.toLowerCase().includes(wanted) ? { key, rank: naturalRank(key) } : [],
  );
  return {
    prefix,
    keys: found.sort(byRank).map(({ key }) => key),
    path: names.path,
    ...completeness(gapOf(names)),
  };
}

/** Counts the keys below a prefix and in each of its folders. */
export async function countKv(
  keys: Keys,
  prefix: string,
  through?: string,
): Promise<FolderCounts & Completeness> {
  const names = await keys.names([prefix], { ...polling(through), deep: true });
  return { ...folderCounts(prefix, visibleIn(names)), ...completeness(gapOf(names)) };
}

function shownValue(key: string, entry: StoredKey, maxBytes: number): KvValue {
  const whole = Buffer.from(entry.base64, 'base64');
  const bytes = whole.subarray(0, maxBytes);
  return {
    key,
    // The cut may split a character, so the whole value is validated.
    text: textOfValue(entry.base64) === null ? null : bytes.toString('utf8'),
    base64: bytes.toString('base64'),
    bytes: whole.length,
    truncated: whole.length > maxBytes,
    modifyIndex: entry.modifyIndex,
    flags: entry.flags,
    ...(entry.session === undefined ? {} : { session: entry.session }),
  };
}

/** Returns a key's value, cut at 512 KiB (then `truncated`); null if the key does not exist. */
export async function readKvValue(keys: Keys, key: string, through?: string): Promise<KvValue | null> {
  const entry = (await keys.read({ folders: [], keys: [key] }, polling(through))).stored.get(key);
  return entry === undefined ? null : shownValue(key, entry, MAX_BYTES);
}

/** Returns the values of those keys that exist, cut to what a row of the table needs. */
export async function readKvRows(keys: Keys, names: readonly string[], through?: string): Promise<KvValue[]> {
  const { stored } = await keys.read({ folders: [], keys: names }, polling(through));
  const rows: KvValue[] = [];
  for (const [key, entry] of stored) {
    rows.push(shownValue(key, entry, ROW_BYTES));
    if (entry.base64.length > ROW_BYTES) await letOthersRun();
  }
  return rows;
}
