/** Follows the services, checks and coordinates of a datacenter with blocking queries. */

import { RaftyardError } from '../../../shared/errors.js';
import { type ObservedCheck, SERF } from '../../../shared/live/index.js';
import { mapReading, type Reading, unavailable, visibleIn } from '../../../shared/reading.js';
import type { ConsulApi, Indexed, Wait } from '../../consul/client.js';
import { gapFrom } from '../../consul/reading.js';
import { toCheck } from '../../engine/agents/answers.js';
import { readInstances } from '../../engine/observe/datacenter.js';
import { listOf, type Observer, type Source } from '../../engine/observe/observer.js';
import { UNSUPPORTED } from '../../engine/observe/servers.js';
import { letOthersRun } from '../../lib/wait.js';
import { follow } from './blocking.js';

/** Pauses grow with the lists, so that a large cluster is not downloaded back to back. */
const MS_PER = { check: 0.3, outputCharacter: 1 / 4000, service: 2 };

/** The leader records each member's state as a check, so these change when a member joins, fails or leaves. */
const membersIn = (checks: readonly ObservedCheck[]): string =>
  checks.flatMap(({ id, node, status }) => (id === SERF ? `${node} ${status}` : [])).join();

/**
 * Reads until the signal aborts; the caller then selects the next server.
 * @param onMembers called when the members have changed, whose own list cannot block
 */
export async function readFrom(
  observer: Observer,
  source: Source,
  signal: AbortSignal,
  onMembers: () => void,
): Promise<void> {
  let knownMembers: string | undefined;
  const set = (readings: Parameters<Observer['set']>[1]): void => {
    if (!signal.aborted) observer.set(source.datacenter, readings);
  };
  const blocking =
    <T>(ask: (api: ConsulApi, wait: Wait | undefined) => Promise<Indexed<T>>) =>
    async (wait: Wait | undefined): Promise<Indexed<Reading<T>>> => {
      const answer = await source.link.use(
        signal,
        listOf(source, (api) => ask(api, wait)),
      );
      return { index: visibleIn(answer)?.index ?? null, value: mapReading(answer, ({ value }) => value) };
    };

  const checks = follow(
    blocking((api, wait) => api.checks(wait)),
    async (reading) => {
      // Parsing thousands of checks and comparing them would together block the window.
      await letOthersRun();
      const checks = mapReading(reading, (all) => all.map(toCheck));
      set({ checks });
      const members = membersIn(visibleIn(checks) ?? []);
      if (members !== knownMembers) onMembers();
      knownMembers = members;
    },
    {
      // A change of the token's policies does not raise the index.
      repeats: true,
      onFailure: (error) => set({ checks: unavailable(gapFrom(error)) }),
      pauseMs: (reading) =>
        (visibleIn(reading) ?? []).reduce(
          (sum, { output }) => sum + MS_PER.check + output.length * MS_PER.outputCharacter,
          0,
        ),
    },
  );

  const coordinates = follow(
    blocking(async (api, wait) => (await api.coordinates(wait)) ?? { index: null, value: null }),
    (reading) =>
      set({
        coordinates: visibleIn(reading) ? mapReading(reading, (all) => all ?? []) : unavailable(UNSUPPORTED),
      }),
    { pauseMs: (reading) => (visibleIn(reading) ? 0 : 60_000) },
  );

  const services = follow(
    blocking((api, wait) => api.catalogServices(wait)),
    async (names) => {
      const instances = await readInstances(observer, source, mapReading(names, Object.keys), signal);
      if (instances.state === 'unavailable') throw new RaftyardError('consul-api', instances.gap.reason);
      set({ instances });
    },
    {
      onFailure: (error) => set({ instances: unavailable(gapFrom(error)) }),
      pauseMs: (names) => Object.keys(visibleIn(names) ?? {}).length * MS_PER.service,
    },
  );

  await Promise.all([checks.run(signal), coordinates.run(signal), services.run(signal)]);
}
