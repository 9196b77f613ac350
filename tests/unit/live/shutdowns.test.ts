/** A watcher keeps a name down that a host's shutdown has deregistered. */
import { describe, expect, it } from 'vitest';
import { type Evidence, PENDING } from '../../../src/shared/live/evidence.js';
import type { ObservedCheck } from '../../../src/shared/live/index.js';
import { NameMemory } from '../../../src/shared/live/names/memory.js';
import { complete } from '../../../src/shared/reading.js';
import { failed, healthy, hostSurvey, liveStateOf, withHost, withReadings, withSurvey } from './fixture.js';

type Gossip = 'passing' | 'critical' | 'left';

const check = (id: string, service: string, status: ObservedCheck['status']): ObservedCheck => ({
  ...{ node: 'node4', id, name: id, status, output: 'text' },
  ...{ service, serviceId: service },
});

describe.each(['the window', 'the background'])('a watcher in %s', (watcher) => {
  /** Returns a cluster in which db runs on these nodes, and node4 has this state in gossip. */
  function cluster(nodes: readonly string[], gossip: Gossip = 'passing'): Evidence {
    const instances = nodes.map((node) => ({
      service: 'db',
      id: 'db',
      node,
      address: '192.0.2.1',
      port: 5432,
      tags: ['main'],
    }));
    const checks = complete([
      ...(gossip === 'left' ? [] : [check('serfHealth', '', gossip)]),
      ...nodes.map((node) => ({ ...check('tcp', 'db', 'passing'), node })),
    ]);
    const listed = complete(instances.slice(0, 1).map(({ service, tags }) => ({ service, tags })));
    return withReadings(
      healthy(),
      watcher === 'the window'
        ? { checks, instances: complete(instances) }
        : { checks, instances: PENDING, troubled: complete(instances), listed },
    );
  }

  const [UP, REMOVED, DOWN, LEFT] = [
    cluster(['node4']),
    cluster([]),
    cluster([], 'critical'),
    cluster([], 'left'),
  ];
  const CLIENT_OFF = withHost(LEFT, 'node4', { login: failed('no route to host') });
  const MUTED: Evidence = { ...DOWN, mutes: [{ service: 'db', state: 'down' }] };

  /** Adds what node4 says of its containers. */
  const withContainer = (seen: Evidence, state: 'running' | 'gone' | 'unread'): Evidence => {
    const startedInstances = state === 'running' ? [{ service: 'db', id: 'db', at: 0 }] : [];
    const failedContainers = state === 'unread' ? failed('no route to host') : complete([]);
    return withSurvey(seen, { hosts: [hostSurvey('node4', { failedContainers, startedInstances })] });
  };
  const DELETED = [withContainer(UP, 'running'), withContainer(UP, 'gone'), withContainer(REMOVED, 'gone')];
  const REBOOTING = withContainer(DOWN, 'unread');
  const FAILED = [withContainer(UP, 'running'), withContainer(cluster(['node4'], 'critical'), 'running')];
  const DROPPED = withContainer(CLIENT_OFF, 'unread');

  /** A number is a pause in seconds. */
  function namesDownAfter(steps: readonly (Evidence | number | 'dismiss')[]): unknown[] {
    let now = 1e9;
    let dismissedAt: number | undefined;
    const memory = new NameMemory(() => dismissedAt);
    let last = healthy();
    for (const step of steps) {
      if (step === 'dismiss') dismissedAt = now;
      else if (typeof step === 'number') now += step * 1000;
      else {
        now += 1000;
        last = memory.next(step, now).evidence;
      }
    }
    return liveStateOf(last).problems.flatMap(({ code, service }) => (code === 'name-down' ? service : []));
  }

  it.each<[string, Parameters<typeof namesDownAfter>[0]]>([
    ['its host fails soon after it has vanished', [UP, REMOVED, 30, DOWN]],
    ['both happen between two readings', [UP, DOWN, DOWN]],
    ['its client has left, and the host is silent', [UP, REMOVED, LEFT, 60, CLIENT_OFF]],
    ['the host stays down', [UP, REMOVED, DOWN, DOWN, 3600, DOWN]],
    ['its container has vanished, and its host cannot be read', [...DELETED, REBOOTING, 60, REBOOTING]],
    ['its container runs again, unregistered', [...DELETED, REBOOTING, withContainer(REMOVED, 'running')]],
    ['Consul drops the failed node of its container', [...FAILED, 3600, DROPPED]],
    ['that node stays away', [...FAILED, DROPPED, DROPPED, 3600, DROPPED]],
    ['the host returns without it', [UP, REMOVED, DOWN, 60, REMOVED]],
  ])('keeps a name down if %s', (_case, steps) => expect(namesDownAfter(steps)).toEqual(['db']));

  it.each<[string, Parameters<typeof namesDownAfter>[0]]>([
    ['it was removed from a host that stays up', [UP, REMOVED, 60, REMOVED]],
    ['it was removed long before the host failed', [UP, REMOVED, 600, DOWN]],
    ['an apply has removed its node', [UP, REMOVED, LEFT]],
    ['it ran on another host', [cluster(['node1']), REMOVED, DOWN]],
    ['it has moved', [UP, REMOVED, cluster(['node1']), cluster(['node1'], 'critical')]],
    ['it answers again', [UP, REMOVED, DOWN, UP]],
    ['it is removed after it has returned', [UP, DOWN, UP, REMOVED]],
    ['its host returns without its container', [...DELETED, REBOOTING, withContainer(REMOVED, 'gone')]],
    ['only the agent stops after its container was removed', [...DELETED, 120, withContainer(DOWN, 'gone')]],
    ['a dropped node returns without its container', [...FAILED, DROPPED, withContainer(REMOVED, 'gone')]],
    ['it is muted', [UP, REMOVED, MUTED]],
    ['it is dismissed', [UP, REMOVED, DOWN, 'dismiss', DOWN, DOWN]],
  ])('does not if %s', (_case, steps) => expect(namesDownAfter(steps)).toEqual([]));
});
