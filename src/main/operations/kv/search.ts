/** Searches the names and values of keys. Consul has no search, so the folder is downloaded. */
import type { KeyMatch, KeySearch } from '../../../shared/live/key-operations.js';
import { letOthersRun } from '../../lib/wait.js';
import { completeness, type Keys } from './changes.js';

/** Other requests are served after this many milliseconds of searching. */
const SLICE_MS = 10;
const CONTEXT = { before: 40, after: 120 };

function matchAt(key: string, value: string, at: number): KeyMatch {
  const lines = value.slice(0, at).split('\n');
  const before = lines.at(-1) ?? '';
  const [after = ''] = value.slice(at).split('\n', 1);
  const excerpt =
    (before.length > CONTEXT.before ? `…${before.slice(-CONTEXT.before)}` : before) +
    (after.length > CONTEXT.after ? `${after.slice(0, CONTEXT.after)}…` : after);
  return { key, line: lines.length, excerpt: excerpt.replace(/\p{Cc}/gu, ' ').trim() };
}

/** Returns the keys below a prefix whose name or value contains a text, in any case. @throws errors of {@link Keys} */
export async function searchKeys(
  keys: Keys,
  prefix: string,
  text: string,
  limit: number,
): Promise<KeySearch> {
  const { stored, gap } = await keys.read({ folders: [prefix], keys: [] }, { stale: true });
  const pattern = new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'iu');
  const matches: KeyMatch[] = [];
  let total = 0;
  let due = 0;
  for (const [key, { base64 }] of stored) {
    if (performance.now() > due) {
      await letOthersRun(keys);
      due = performance.now() + SLICE_MS;
    }
    const value = Buffer.from(base64, 'base64').toString();
    const at = value.search(pattern);
    if (at < 0 && !pattern.test(key)) continue;
    total += 1;
    if (total <= limit) matches.push(at < 0 ? { key, line: null, excerpt: '' } : matchAt(key, value, at));
  }
  return { matches, total, searched: stored.size, ...completeness(gap) };
}
