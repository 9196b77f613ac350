/** The wait after a change ends, and never fails the change. */
import { afterEach, expect, it, vi } from 'vitest';
import * as observing from '../../../src/main/engine/observe/index.js';
import { expectSettled } from '../../../src/main/engine/settle/index.js';
import type { Site } from '../../../src/main/engine/types.js';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import type { Expectation } from '../../../src/shared/settled/pending.js';
import { english } from '../../../src/shared/text/index.js';
import { healthy, onAllServers, withLeader } from '../live/fixture.js';
import { threeServers } from '../plan/fixture.js';

afterEach(() => void vi.restoreAllMocks());

const leaderless = onAllServers(healthy(), (view) => withLeader(view, '', 1500));
const NO_LEADER = 'dc1 has no leader: Consul rejects writes';

/** Waits for a leader while the cluster gives these readings in turn. */
async function waitOn(
  readings: readonly (Evidence | Error)[],
  withinMs: number,
  signal = new AbortController().signal,
) {
  const observe = vi.spyOn(observing, 'observe');
  for (const one of readings)
    observe.mockImplementationOnce(() => (one instanceof Error ? Promise.reject(one) : Promise.resolve(one)));
  observe.mockRejectedValue(new Error('one reading too many'));
  const site = { topology: threeServers(), context: { connector: {}, signal }, secrets: undefined } as Site;
  const expectation: Expectation = {
    datacenters: ['dc1'],
    conditions: ['leader'],
    withinMs,
    nodes: { changed: [] },
  };
  const wait = await expectSettled(site, expectation);
  expect(observe).not.toHaveBeenCalled();
  const pending = await wait();
  expect(observe).toHaveBeenCalledTimes(readings.length);
  return pending.map(({ message }) => english(message));
}

it('reads again until the cluster has settled', async () => {
  expect(await waitOn([leaderless, healthy()], 60_000)).toEqual([]);
});

it('visits the hosts during a long wait only when Consul shows a change', async () => {
  const readings = [...Array<Evidence>(5).fill(leaderless), healthy(), healthy()];
  expect(await waitOn(readings, 60_000)).toEqual([]);
  const skipped = vi.mocked(observing.observe).mock.calls.map(([, options]) => options?.skipsHosts);
  expect(skipped.slice(-3)).toEqual([true, true, false]);
});

it('returns what is pending when the time runs out, or the user cancels', async () => {
  expect(await waitOn([leaderless], 0)).toEqual([NO_LEADER]);
  vi.restoreAllMocks();
  expect(await waitOn([leaderless], 60_000, AbortSignal.abort())).toEqual([NO_LEADER]);
});

it('does not take a cluster that cannot be read for a settled one', async () => {
  expect(await waitOn([new Error('no route')], 60_000)).toEqual(['the state of dc1 is unknown: no route']);
});
