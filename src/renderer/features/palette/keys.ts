/** Searches the names of keys in the KV store. Values are never read. */
import { useDebouncedValue } from '@mantine/hooks';
import { type Message, msg } from '../../../shared/text/index.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { useDocument } from '../../stores/document.js';
import { hasAgents, useLive } from '../../stores/live.js';
import { keyEntry } from './items.js';
import type { Entry } from './search.js';

const PAUSE_MS = 200;
const MIN_LENGTH = 2;
const MAX_KEYS = 8;

interface Keys {
  readonly entries: readonly Entry[];
  readonly loading: boolean;
  /** Why keys may be missing. */
  readonly note: Message | undefined;
}

/** Returns the matching keys of every datacenter, once typing has paused. */
export function useKeys(query: string): Keys {
  const open = useDocument((state) => state.key !== null);
  const connected = useLive((live) => live.watching && hasAgents(live));
  const typed = query.trim();
  const [search] = useDebouncedValue(typed, PAUSE_MS);
  const wanted = open && typed.length >= MIN_LENGTH;
  const { data, loading } = useRead(
    ['palette-keys', search],
    () =>
      Promise.allSettled(
        (useLive.getState().liveState?.datacenters ?? []).map(async ({ name: datacenter }) => {
          const { keys } = await call('kv:list', { datacenter, prefix: '', search, limit: MAX_KEYS });
          return keys.map((key) => ({ key, datacenter }));
        }),
      ),
    { enabled: connected && search.length >= MIN_LENGTH },
  );
  if (!wanted || !connected)
    return { entries: [], loading: false, note: wanted ? msg`Connect to search keys.` : undefined };
  const results = search === typed ? (data ?? []) : [];
  return {
    entries: results
      .flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
      .map(({ key, datacenter }) => keyEntry(key, datacenter)),
    loading: loading || search !== typed,
    note: results.some(({ status }) => status === 'rejected')
      ? msg`Some keys could not be searched.`
      : undefined,
  };
}
