/** Images offered for selection: from the registry and from the built-in release table. */

import type { ErrorEnvelope } from '../../../../shared/errors.js';
import type { Response } from '../../../../shared/ipc/index.js';
import { pullReference, repositoryOf, withoutTag } from '../../../../shared/values/index.js';
import { offeredImages } from '../../../../shared/versions/index.js';
import { call } from '../../../lib/ipc.js';
import { queryClient, readQuery, useRead } from '../../../lib/queries.js';
import { useDocument } from '../../../stores/document.js';

const TABLE: readonly string[] = [...offeredImages().map(({ image }) => image), 'progrium/consul'];

/** Returns the key of an image source (registry, repository and user), by which version lists are cached. */
export function sourceKey(image: string, mirror: string, user: string): string {
  const { registry, repository } = repositoryOf(pullReference(image, mirror === '' ? undefined : mirror));
  return JSON.stringify([registry, repository, user]);
}

interface Offers {
  /** Images of the document's repository, as listed by its registry. */
  readonly listed: readonly string[];
  readonly known: readonly string[];
}

/**
 * Returns the images to offer.
 *
 * @param versions versions in the registry; undefined if unknown: only the built-in table is then offered
 * @param typed limits the images to those that contain this text, unless none does
 */
export function offersOf(image: string, versions: readonly string[] | undefined, typed = ''): Offers {
  const own = withoutTag(image);
  const all: Offers =
    versions === undefined
      ? { listed: [], known: TABLE }
      : {
          listed: versions.map((version) => `${own}:${version}`),
          known: TABLE.filter((entry) => withoutTag(entry) !== own),
        };
  const narrow = (entries: readonly string[]): string[] => entries.filter((entry) => entry.includes(typed));
  const some: Offers = { listed: narrow(all.listed), known: narrow(all.known) };
  return some.listed.length + some.known.length === 0 ? all : some;
}

export type Versions =
  | { readonly state: 'asking' }
  | ({ readonly state: 'listed' } & Response<'cluster:versions'>)
  | { readonly state: 'failed'; readonly error: ErrorEnvelope };

const listVersions = (thorough: boolean) => (task: string) =>
  call('cluster:versions', { task, text: useDocument.getState().text, ...(thorough ? { thorough } : {}) });

/** Returns the query for the versions at an image source ({@link sourceKey}). The response is kept while the document is open. */
export const versionsQuery = (place: string, thorough = false) => ({
  ...readQuery(['versions', place], listVersions(thorough)),
  gcTime: Number.POSITIVE_INFINITY,
  staleTime: thorough ? 0 : Number.POSITIVE_INFINITY,
});

/** Queries the registry once per image source. With `thorough`, queries it again, may prompt for the password, and tries through the hosts. */
export const askRegistry = (place: string, thorough = false): Promise<void> =>
  queryClient.prefetchQuery(versionsQuery(place, thorough));

/** Cancels the request to the registry, and restores the previous response. */
export const cancelRegistry = (place: string): Promise<void> =>
  queryClient.cancelQueries(versionsQuery(place));

/** Returns the result of {@link askRegistry}; undefined until it is called. */
export function useRegistry(place: string): Versions | undefined {
  const { data, error, loading } = useRead(['versions', place], listVersions(false), { enabled: false });
  if (loading) return { state: 'asking' };
  if (error !== null && error.code !== 'cancelled') return { state: 'failed', error };
  return data && { state: 'listed', ...data };
}
