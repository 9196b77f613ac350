/** Loads and polls data from the main process with React Query. The first screen must not import this module. */
import { QueryClient, queryOptions, useQuery } from '@tanstack/react-query';
import { type ErrorEnvelope, toEnvelope } from '../../shared/errors.js';
import { useDocument } from '../stores/document.js';
import { cancellable } from './ipc.js';

// Requests use IPC, so they work offline. A retry could prompt for a password again. Responses can contain secrets, so they are
// dropped as soon as no component uses them.
const DEFAULTS = { networkMode: 'always', retry: false, gcTime: 0 } as const;

/** Passed to each hook, because a provider would put React Query into the first screen's bundle. */
export const queryClient = new QueryClient({
  defaultOptions: {
    queries: { ...DEFAULTS, refetchOnWindowFocus: false, refetchIntervalInBackground: true },
    mutations: DEFAULTS,
  },
});

useDocument.subscribe(({ key }, before) => {
  if (key !== before.key) queryClient.removeQueries({ queryKey: [before.key] });
});

/** Default polling interval: a request costs the agents more than the live view does. */
export const POLL_MS = 3000;

/** Identifies a request: its name, and every value that the response depends on. */
type Key = readonly [name: string, ...values: unknown[]];

/** Errors are cached like data, so that they stay on screen during the next poll. */
interface Outcome<T> {
  /** The last successful response. */
  readonly data?: T;
  readonly error?: ErrorEnvelope;
}

/** Returns the query for a request about the open document. Cancelling the query cancels the task that `read` receives. */
export function readQuery<T>(key: Key, read: (task: string) => Promise<T>) {
  return queryOptions({
    queryKey: [useDocument.getState().key, ...key],
    queryFn: async ({ queryKey, signal }): Promise<Outcome<T>> => {
      try {
        return { data: await cancellable(key[0], signal, read) };
      } catch (cause) {
        const error = toEnvelope(cause);
        // A dismissed prompt is not a response, so it is not cached.
        if (error.code === 'cancelled') throw cause;
        return { ...queryClient.getQueryData<Outcome<T>>(queryKey), error };
      }
    },
  });
}

interface ReadOptions {
  readonly enabled?: boolean;
  /** Reads again this long after each response. */
  readonly pollMs?: number;
  /** After the key changes, returns the previous response until the new one arrives. */
  readonly keepPrevious?: boolean;
}

/** Reads when the component mounts and whenever the key changes. Unmounting or a new key cancels the request. */
export function useRead<T>(
  key: Key,
  read: (task: string) => Promise<T>,
  { enabled = true, pollMs, keepPrevious = false }: ReadOptions = {},
) {
  const document = useDocument((state) => state.key);
  const options = readQuery(key, read);
  const query = useQuery(
    {
      ...options,
      enabled,
      refetchInterval: pollMs ?? false,
      placeholderData: (previous, from) =>
        keepPrevious && from?.queryKey[0] === document ? previous : undefined,
    },
    queryClient,
  );
  return {
    data: query.data?.data,
    error: query.data?.error ?? (query.error === null ? null : toEnvelope(query.error)),
    // React Query renders again for what has been accessed, so each poll would otherwise render twice without a change.
    get loading(): boolean {
      return query.isFetching;
    },
    /** Whether the response belongs to the previous key. */
    previous: query.isPlaceholderData,
    /** Reads again, discarding a request that is still running. */
    again: async (): Promise<void> => {
      await queryClient.cancelQueries(options);
      await query.refetch();
    },
  };
}
