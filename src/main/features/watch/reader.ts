/** Reads services, checks and coordinates from one server with blocking queries. */
import { toEnvelope } from '../../../shared/errors.js';
import type { NodeCoordinate, ObservedDatacenter } from '../../../shared/live/index.js';
import { reuse } from '../../../shared/live/index.js';
import { readServices, toCheck } from '../../cluster/sessions/answers.js';
import { follow } from './blocking.js';
import type { WatchedServer } from './server.js';

const ANSWER_TIMEOUT_MS = 10_000;
/** Limits the download of check output to about 4 MB per second. */
const OUTPUT_PER_MS = 4000;

export type Update = (change: (datacenter: ObservedDatacenter) => ObservedDatacenter) => void;

/** Reads until the signal aborts; the caller then selects the next server. */
export async function readFrom(server: WatchedServer, update: Update, signal: AbortSignal): Promise<void> {
  const { link, container } = server;
  const ask = <T>(own: AbortSignal, question: Parameters<typeof link.ask<T>>[3]): Promise<T> =>
    link.ask(container, ANSWER_TIMEOUT_MS, own, question);

  const checks = follow(
    (wait, own) => ask(own, (api) => api.checks(wait)),
    (value) =>
      update((seen) => ({
        ...seen,
        checks: reuse(seen.checks, (value ?? []).map(toCheck)),
        checksRead: true,
        checksError: undefined,
      })),
    {
      onFailure: (error) => update((seen) => ({ ...seen, checksError: toEnvelope(error).message })),
      pauseMs: (value) => value.reduce((sum, { output }) => sum + output.length, 0) / OUTPUT_PER_MS,
    },
  );

  const coordinates = follow(
    (wait, own) => ask(own, (api) => api.coordinates(wait)),
    (value: readonly NodeCoordinate[] | null) =>
      update((seen) => ({ ...seen, coordinates: reuse(seen.coordinates, value) })),
  );

  const services = follow(
    (wait, own) => ask(own, (api) => api.catalogServices(wait)),
    async (value, own) => {
      const { instances, truncated } = await readServices(Object.keys(value ?? {}), (name) =>
        ask(own, (api) => api.serviceInstances(name)),
      );
      const sorted = instances.toSorted((a, b) =>
        a.service + a.node + a.id < b.service + b.node + b.id ? -1 : 1,
      );
      update((seen) => ({
        ...seen,
        instances: reuse(seen.instances, sorted),
        servicesTruncated: truncated,
        servicesRead: true,
        servicesError: undefined,
      }));
    },
    { onFailure: (error) => update((seen) => ({ ...seen, servicesError: toEnvelope(error).message })) },
  );

  await Promise.all([checks.run(signal), coordinates.run(signal), services.run(signal)]);
}
