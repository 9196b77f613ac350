/** Reads the rows of the table: a folder with its counts or the results of a search, and the values in view. */
import { useDebouncedCallback } from '@mantine/hooks';
import { useCallback, useMemo, useState } from 'react';
import type { Completeness, FolderCounts } from '../../../shared/live/key-operations.js';
import { isFolder } from '../../../shared/live/key-paths.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { call } from '../../lib/ipc.js';
import { POLL_MS, queryClient, useRead } from '../../lib/queries.js';
import { useDocument } from '../../stores/document.js';

/** For reads that cost the agents more: counts, which need the name of every key below the folder, and what is {@link LARGE}. */
const SLOW_POLL_MS = 30_000;
const LARGE = { rows: 5000, bytes: 1024 * 1024 };
const SCROLL_MS = 50;

export type Counts = FolderCounts & Completeness;

export interface From {
  readonly datacenter: string;
  /** Node whose agent is queried; absent: a server of the datacenter. */
  readonly through?: string;
}

export interface Row {
  readonly key: string;
  readonly line?: number | null;
  readonly excerpt?: string;
}

interface Scope {
  readonly prefix: string;
  readonly search: string;
  readonly inValues: boolean;
}

export interface Listing extends Scope {
  readonly rows: readonly Row[];
  /** False if ACLs may hide rows. */
  readonly complete: boolean;
  /** What the rows leave out. */
  readonly notes: readonly Message[];
}

async function list(from: From, scope: Scope, task: string): Promise<Listing> {
  const { prefix, search, inValues } = scope;
  // A folder can also exist as a key of its own, which is not one of its entries.
  const inside = ({ key }: Row): boolean => key !== prefix;
  if (inValues) {
    const { matches, total, complete, warnings } = await call('kv:search', {
      task,
      datacenter: from.datacenter,
      prefix,
      text: search,
    });
    const cut =
      total > matches.length ? [msg`The first ${matches.length} of ${total} matches are shown.`] : [];
    return { ...scope, rows: matches.filter(inside), complete, notes: [...cut, ...warnings] };
  }
  const { keys, complete, warnings } = await call('kv:list', { ...from, prefix, search });
  return {
    ...scope,
    rows: keys.map((key) => ({ key })).filter(inside),
    complete,
    notes: warnings,
  };
}

/** @param paused stops polling */
export function useListing(from: From, scope: Scope, paused: boolean) {
  const { prefix, search } = scope;
  const polls = !paused && search === '';
  const [large, setLarge] = useState(false);
  const { data, error, previous } = useRead(['kv', 'list', from, scope], (task) => list(from, scope, task), {
    keepPrevious: true,
    ...(polls ? { pollMs: large ? SLOW_POLL_MS : POLL_MS } : {}),
  });
  if (large !== (data?.rows.length ?? 0) > LARGE.rows) setLarge(!large);
  const folders = useMemo(() => data?.rows.filter(({ key }) => isFolder(key)).length, [data]);
  // The list does not wait for the counts, nor compete with them. A new folder is counted at once.
  const { data: counts } = useRead(
    ['kv', 'counts', from, prefix, folders],
    () => call('kv:counts', { ...from, prefix }),
    {
      enabled: data?.prefix === prefix && data.search === '',
      ...(polls ? { pollMs: SLOW_POLL_MS } : {}),
    },
  );
  return { listing: data, counts, error, loading: previous || (data === undefined && error === null) };
}

/** Reads the values of the rows that are rendered. Each calls `watch`, and its result when it disappears. */
export function useRowValues(from: From, enabled: boolean, paused: boolean) {
  const [rendered] = useState(() => new Set<string>());
  const [keys, setKeys] = useState<readonly string[]>([]);
  const settle = useDebouncedCallback(() => setKeys([...rendered].sort()), SCROLL_MS);
  const watch = useCallback(
    (key: string) => {
      rendered.add(key);
      settle();
      return () => {
        rendered.delete(key);
        settle();
      };
    },
    [rendered, settle],
  );
  const [large, setLarge] = useState(false);
  const { data, error } = useRead(['kv', 'rows', from, keys], () => call('kv:rows', { ...from, keys }), {
    enabled: enabled && keys.length > 0,
    keepPrevious: true,
    ...(paused ? {} : { pollMs: large ? SLOW_POLL_MS : POLL_MS }),
  });
  if (large !== (data ?? []).reduce((sum, { bytes }) => sum + bytes, 0) > LARGE.bytes) setLarge(!large);
  const values = useMemo(() => new Map(data?.map((value) => [value.key, value])), [data]);
  return { values, error, watch };
}

/** Reads everything on the page again, and waits for what a write leads to: the values in view, and unfinished operations. */
export async function refreshKeys(): Promise<void> {
  const refresh = (part: string) =>
    queryClient.invalidateQueries({ queryKey: [useDocument.getState().key, 'kv', part] });
  for (const part of ['list', 'counts']) void refresh(part);
  await Promise.all(['value', 'rows', 'unfinished'].map(refresh));
}

export const useUnfinished = (datacenter: string) =>
  useRead(['kv', 'unfinished', datacenter], () => call('kv:unfinished', { datacenter }));
