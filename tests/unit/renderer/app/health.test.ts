import { describe, expect, it } from 'vitest';
import { healthOf } from '../../../../src/renderer/ui/health.js';
import {
  type LiveDatacenter,
  type LiveProblem,
  type LiveState,
  type ObservedCheck,
  problem,
  summariseCluster,
} from '../../../../src/shared/live/index.js';
import { outlineOf } from '../../../../src/shared/live/outline.js';
import type { FailedContainer, HostSurvey } from '../../../../src/shared/live/survey.js';
import { complete } from '../../../../src/shared/reading.js';
import { english, msg } from '../../../../src/shared/text/index.js';
import {
  emptyObservation,
  failed,
  healthy,
  hostSurvey,
  liveStateOf,
  NAMES,
  onAllServers,
  planned,
  withContainers,
  withFound,
  withReadings,
  withSurvey,
} from '../../live/fixture.js';

/** Returns the verdict, and then its details. */
function sayOf(live: Parameters<typeof healthOf>[0]): string {
  const { text, details = [] } = healthOf(live, english, (at) => at);
  return [text, ...details].join(' · ');
}

it('never reports a cluster with an error as healthy', () => {
  const after = (...found: readonly LiveProblem[]): string =>
    sayOf({ liveState: liveStateOf(withFound(healthy(), found)), watching: true, hostPresence: 'present' });
  const place = { datacenter: 'dc1', node: 'node3' };
  expect(after()).toBe('Consul is healthy');
  expect(after(problem('disk-filling', place, msg`full`))).toBe('Consul is healthy');
  for (const code of ['check-critical', 'service-missing'] as const)
    expect(after(problem(code, { ...place, service: 'web' }, msg`web`))).toBe('Consul is healthy');
  expect(after(problem('returned', place, msg`back`))).toBe('node3 has a problem');
  expect(after(problem('certificate-expired', place, msg`old`))).toBe('A certificate has expired');
});

it('counts the services without a healthy instance beside a healthy cluster', () => {
  const instances = ['cart', 'payments'].flatMap((service) =>
    NAMES.map((node) => ({ service, id: service, node, address: '192.0.2.1', port: 80, tags: [] })),
  );
  const failing = (service: string, nodes: readonly string[] = NAMES, id = service): ObservedCheck[] =>
    nodes.map((node) => ({
      node,
      id,
      name: id,
      status: 'critical',
      output: '',
      service,
      serviceId: service,
    }));
  const after = (...checks: readonly ObservedCheck[]) => {
    const seen = withReadings(healthy(), { checks: complete(checks), instances: complete(instances) });
    return healthOf(
      { liveState: liveStateOf(seen), watching: true, hostPresence: 'present' },
      english,
      String,
    );
  };
  expect(after(...failing('cart', ['node1']))).toMatchObject({
    tone: 'good',
    text: 'Consul is healthy',
  });
  const one = { tone: 'bad', text: '1 service down', details: ['Consul is healthy'] };
  expect(after(...failing('cart'))).toMatchObject(one);
  expect(after(...failing('cart', NAMES, '_service_maintenance:cart'))).toMatchObject({ tone: 'good' });
  expect(after(...failing('cart'), ...failing('payments')).text).toBe('2 services down');
});

describe('crashed containers', () => {
  const worker = {
    datacenter: 'dc1',
    node: 'node1',
    id: 'a',
    name: 'shop-worker-1',
    group: 'shop-worker',
    state: 'down',
  } as const;
  const web: FailedContainer = {
    id: 'b',
    name: 'web',
    kind: 'crash',
    message: msg`crashed`,
    services: ['web'],
    instances: ['web'],
  };
  const replica = { service: 'web', id: 'web', node: 'node2', address: '192.0.2.2', port: 80, tags: [] };
  const withWeb = (instances: readonly (typeof replica)[], crashedWorkers: (typeof worker)[] = []) =>
    liveStateOf(
      withSurvey(withReadings(healthy(), { instances: complete(instances) }), {
        hosts: [hostSurvey('node1', { failedContainers: complete([web]), crashedWorkers })],
      }),
    );
  const textOf = (liveState: LiveState): string =>
    sayOf({ liveState, watching: true, hostPresence: 'present' });

  it('are counted, also as workers, and as replicas of a service that answers', () => {
    expect(textOf(withWeb([replica]))).toBe('1 container failed · Consul is healthy');
    expect(textOf(withWeb([replica], [worker]))).toBe('2 containers failed · Consul is healthy');
  });

  it('may exist until every host has been read', () => {
    const after = (failedContainers: HostSurvey['failedContainers']): string => {
      const hosts = ['node1', 'node2', 'node3', 'node4'].map((node) =>
        hostSurvey(node, { failedContainers: node === 'node2' ? failedContainers : complete([]) }),
      );
      return textOf(liveStateOf(withSurvey({ ...healthy(), hasRegistrars: true }, { hosts })));
    };
    expect([undefined, failed('timeout'), complete([])].map(after)).toEqual([
      'connecting…',
      'Containers not read · Consul is healthy',
      'Consul is healthy',
    ]);
  });

  it('include a replica that fails its check', () => {
    const check = {
      node: 'node2',
      id: 'http',
      name: 'http',
      output: 'refused',
      service: 'web',
      serviceId: 'web',
    };
    const seen = withReadings(healthy(), {
      instances: complete([replica, { ...replica, node: 'node1' }]),
      checks: complete([{ ...check, status: 'critical' }]),
    });
    const hosts = [hostSurvey('node2', { startedInstances: [{ id: 'web', service: 'web', at: 1 }] })];
    expect(textOf(liveStateOf(withSurvey(seen, { hosts })))).toBe('1 instance failing · Consul is healthy');
  });

  it('follow the services that are down, which only the loss of the leader precedes', () => {
    const down = withWeb([]);
    const changed = (change: (datacenter: LiveDatacenter) => Partial<LiveDatacenter>): string =>
      textOf({
        ...down,
        datacenters: down.datacenters.map((datacenter) => ({ ...datacenter, ...change(datacenter) })),
      });
    expect(textOf(down)).toBe('1 service down · 1 container failed · Consul is healthy');
    expect(
      changed(({ nodes }) => ({
        nodes: nodes.map((node) => (node.name === 'node3' ? { ...node, status: 'failed' } : node)),
      })),
    ).toBe('1 service down · Degraded · 3 of 4 alive · 1 container failed');
    expect(changed(() => ({ leader: null }))).toMatch(/^No leader · writes have stopped · 1 service down/);
  });
});

it('says that health is unknown over SSH if the checks or all members are hidden', () => {
  const denied = failed('Permission denied', 'denied');
  for (const seen of [
    withReadings(healthy(), { checks: denied }),
    onAllServers(healthy(), (view) => ({ ...view, members: denied })),
  ]) {
    const liveState = liveStateOf(seen);
    expect(sayOf({ liveState, watching: true, hostPresence: 'present' })).toBe('Health unknown');
    expect(outlineOf(liveState, true)?.health).toBe('unknown');
    expect(summariseCluster(liveState, undefined).unknown).toBe(true);
  }
});

it('does not count a locked vault as an error of the cluster', () => {
  const found = [
    problem('token-needed', { datacenter: 'dc1' }, msg`locked`),
    problem('check-critical', { datacenter: 'dc1', node: 'node3', service: 'web' }, msg`web`),
  ];
  const liveState = liveStateOf(withFound(healthy(), found));
  expect(sayOf({ liveState, watching: true, hostPresence: 'present' })).toBe('Health unknown');
});

it('distinguishes an uninspected cluster from one that is not running', () => {
  const nothing = { liveState: null, watching: false };
  expect(sayOf({ ...nothing, hostPresence: 'unseen' })).toBe(english(msg`not connected yet`));
  expect(sayOf({ ...nothing, hostPresence: 'absent' })).toBe(english(msg`not running`));
  expect(sayOf({ ...nothing, hostPresence: 'present' })).toBe(english(msg`not connected`));
  expect(sayOf({ ...nothing, watching: true, hostPresence: 'unseen' })).toBe(english(msg`connecting…`));
  const seen = emptyObservation(planned, 0);
  const watched = { watching: true, hostPresence: 'unseen' as const };
  expect(sayOf({ ...watched, liveState: liveStateOf(seen) })).toBe(english(msg`connecting…`));
  const containers = Object.fromEntries([...NAMES, 'node4'].map((name) => [name, 'missing' as const]));
  expect(sayOf({ ...watched, liveState: liveStateOf(withContainers(seen, containers)) })).toBe(
    english(msg`not running`),
  );
});
