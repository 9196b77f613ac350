/** Reads the keys that begin with a prefix, to be saved or passed to another program. */
import type { StoredKey } from '../../../shared/live/index.js';
import { complete, type Listed, partial } from '../../../shared/reading.js';
import { msg, nameList } from '../../../shared/text/index.js';
import type { Keys } from './changes.js';

export { exportedKeys } from '../../consul/kv.js';

/** Includes every write that Consul has acknowledged. @throws errors of {@link Keys} */
export async function readTree(keys: Keys, prefix: string): Promise<Listed<ReadonlyMap<string, StoredKey>>> {
  const { stored, gap } = await keys.read({ folders: [prefix], keys: [] });
  if (gap !== undefined) return partial(stored, gap);
  const misnamed = await keys.misnamed([...stored.keys()]);
  if (misnamed.length === 0) return complete(stored);
  const reason = msg`Consul garbles names that are not UTF-8, so these may each stand for several keys: ${nameList(misnamed)}`;
  return partial(stored, { cause: 'unsupported', reason, hint: msg`A snapshot preserves them.` });
}
