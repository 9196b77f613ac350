/** Reads keys as folders, and their values. */
import { useEffect, useState } from 'react';
import type { ErrorEnvelope } from '../../../shared/errors.js';
import type { KvListing, KvValue } from '../../../shared/ipc/index.js';
import { call } from '../../lib/ipc.js';
import { keepReading } from '../../lib/tasks.js';

interface Kv {
  readonly listing: KvListing | null;
  readonly value: KvValue | null;
  readonly error: ErrorEnvelope | null;
  readonly loading: boolean;
}

interface Source {
  readonly datacenter: string;
  readonly through: string | null;
  readonly search: string;
  /** Nothing is read meanwhile, and everything at once afterwards. */
  readonly paused: boolean;
}

/** Returns the content of a folder and the value of the selected key, refreshed while the component is mounted. */
export function useKv(
  { datacenter, through, search, paused }: Source,
  prefix: string,
  key: string | null,
): Kv {
  const [state, setState] = useState<Kv>({ listing: null, value: null, error: null, loading: true });
  useEffect(() => {
    if (paused) return;
    setState((before) => ({ ...before, value: null, loading: true }));
    const from = { datacenter, ...(through === null ? {} : { through }) };
    return keepReading(
      async () => ({
        listing: await call('kv:list', { ...from, prefix, search }),
        value: key === null ? null : await call('kv:value', { ...from, key }),
      }),
      (read) => setState({ ...read, error: null, loading: false }),
      (error) => setState((before) => ({ ...before, error, loading: false })),
    );
  }, [datacenter, through, search, paused, prefix, key]);
  return state;
}

interface Crumb {
  readonly name: string;
  readonly prefix: string;
}

/** Returns the breadcrumbs of a prefix: `a/b/` → a (`a/`), b (`a/b/`). */
export function crumbs(prefix: string): Crumb[] {
  const parts = prefix.split('/').slice(0, -1);
  return parts.map((name, i) => ({
    name: name === '' ? '·' : name,
    prefix: `${parts.slice(0, i + 1).join('/')}/`,
  }));
}

/** Returns the last part of a key, as shown in its folder: `a/b/c` → c, `a/b/` → b/. */
export function lastPart(key: string): string {
  const folder = key.endsWith('/');
  const name = (folder ? key.slice(0, -1) : key).split('/').at(-1) ?? '';
  return folder ? `${name}/` : name;
}

/** Returns JSON text indented; other text unchanged. */
export function pretty(text: string): string {
  if (!/^\s*[[{]/.test(text)) return text;
  try {
    return JSON.stringify(JSON.parse(text), null, 2);
  } catch {
    return text;
  }
}
