import { expect, it, onTestFinished, vi } from 'vitest';
import { chartMetrics } from '../../../src/main/consul/metrics.js';
import { openCluster } from '../../../src/main/engine/access/index.js';
import { Observer } from '../../../src/main/engine/observe/observer.js';
import { metricsPoller, sampledNodes } from '../../../src/main/features/watch/metrics.js';
import { columnsOf, type LiveEvent, type Sample, withSamples } from '../../../src/shared/live/index.js';
import { complete } from '../../../src/shared/reading.js';
import { threeServers } from '../plan/fixture.js';
import { healthy, liveStateOf } from './fixture.js';

const well = liveStateOf(healthy());
const silent = { ...well, datacenters: well.datacenters.map((one) => ({ ...one, staleSince: well.asOf })) };
const events: LiveEvent[] = [{ at: new Date(5000).toISOString(), kind: 'leader-moved', datacenter: 'dc1' }];
const sampled = (...seconds: number[]): readonly Sample[] =>
  seconds.reduce<readonly Sample[]>(
    (all, at) => withSamples(all, new Map(), at === 30 ? silent : well, at === 0 ? [] : events, at * 1000),
    [],
  );

it('counts an election once, and draws nothing while no server answers or none is asked', () => {
  expect(columnsOf(sampled(0, 10, 20, 30, 40, 200), 'leaderChanges', ['elections'])).toEqual([
    [0, 10, 20, 30, 40, 190, 200],
    [0, 1, 0, null, 0, null, 0],
  ]);
});

it('keeps an hour', () => {
  expect(sampled(0, 10, 3605).map(({ at }) => at / 1000)).toEqual([10, 3605]);
});

it('samples all servers, seven clients, and those that were chosen', () => {
  const nodes = Array.from({ length: 20 }, (_, n) => ({
    name: `${n}`,
    host: `${n}`,
    role: n < 19 ? ('client' as const) : ('server' as const),
    bootstrap: false,
    container: 'consul',
    agentOptions: [],
  }));
  const topology = threeServers({ datacenters: [{ name: 'dc1', nodes }] });
  expect(sampledNodes(topology, new Set(['12', 'gone'])).map(({ name }) => Number(name))).toEqual([
    19, 0, 1, 2, 3, 4, 5, 6, 12,
  ]);
});

it('counts the requests that a server receives, and those that a client sends', () => {
  const counter = (name: string, sum: number) => ({ name, sum, count: sum, min: 1, max: 1, labels: {} });
  const metrics = {
    at: '',
    gauges: [],
    samples: [],
    counters: [counter('consul.rpc.request', 50), counter('consul.client.rpc', 20)],
  };
  expect([chartMetrics(metrics, 'server').rpcPerS, chartMetrics(metrics, 'client').rpcPerS]).toEqual([5, 2]);
});

it('reports the others while a host is still being connected', async () => {
  vi.useFakeTimers();
  const topology = threeServers();
  const connector = { connect: () => new Promise<never>(() => undefined), close: async () => undefined };
  const observer = new Observer(openCluster(topology, { connector }));
  for (const link of [...observer.links.values()].slice(1))
    vi.spyOn(link, 'use')
      .mockResolvedValueOnce([])
      .mockResolvedValue(complete({ at: '', gauges: [], samples: [], counters: [] }));
  const reported: string[][] = [];
  const poller = metricsPoller(observer, undefined, (figures) =>
    reported.push(figures.map(([name]) => name)),
  );
  const watch = new AbortController();
  onTestFinished(() => {
    watch.abort();
    vi.useRealTimers();
  });
  void poller.run(watch.signal);
  await vi.advanceTimersByTimeAsync(9000);
  expect(reported).toEqual([['node2', 'node3']]);
});
