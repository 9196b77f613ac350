import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Notices } from '../../../src/main/app/notices.js';
import { Alerts, type LiveProblem, problem, summariseCluster } from '../../../src/shared/live/index.js';
import { msg } from '../../../src/shared/text/index.js';
import { healthy, liveStateOf } from '../live/fixture.js';

let shown: string[];
let notices: Notices;
const failed = (node: string) => problem('node-failed', { datacenter: 'dc1', node }, msg`${node}`);
const tell = (name: string, began: string[], ended: string[] = []): void =>
  notices.add(
    { path: name, name, summary: null },
    { healthy: false, began: began.map(failed), ended: ended.map(failed) },
  );

beforeEach(() => {
  vi.useFakeTimers();
  shown = [];
  notices = new Notices(
    ({ path, body }) => shown.push(`${path} ${body}`),
    () => 'en',
  );
});
afterEach(() => void vi.useRealTimers());

it('notifies of each cluster’s first change immediately, and batches later ones', () => {
  tell('shop', []);
  tell('shop', ['a']);
  tell('shop', ['b']);
  tell('bank', ['x']);
  tell('shop', ['c'], ['a']);
  expect(shown).toEqual(['shop a', 'bank x']);
  vi.runAllTimers();
  expect(shown.slice(2)).toEqual(['shop b\nc\nresolved: a']);
});

it('notifies after a pause only of what is still true', () => {
  notices.muted = true;
  tell('shop', ['a', 'b']);
  tell('shop', [], ['a']);
  expect(shown).toEqual([]);
  vi.runAllTimers();
  expect(shown).toEqual(['shop b']);
});

it('does not let a host inject markup', () => {
  tell('shop', ['<a href="https://example.org">mend it</a>']);
  expect(shown).toEqual([expect.not.stringContaining('<')]);
});

const critical = problem('check-critical', { datacenter: 'dc1', node: 'node1', service: 'web' }, msg`web`);
const worker: LiveProblem = {
  ...problem('worker-failed', { datacenter: 'dc1', node: 'node1' }, msg`mail`),
  container: { id: 'a', name: 'mail', state: 'down', services: [] },
};

it.each<[string, LiveProblem[]]>([
  ['shop: Consul is healthy, with warnings', [critical]],
  ['shop: 1 container failed · Consul is healthy', [critical, worker]],
  ['shop: unhealthy', [critical, failed('node2')]],
])('has the title %j, while the alert for scripts is not healthy', (expected, problems) => {
  const liveState = { ...liveStateOf(healthy()), problems };
  const alerts = new Alerts();
  const alert = alerts.next(liveState, 0, () => []) ?? alerts.next(liveState, 60_000, () => []);
  if (alert === null) throw new Error('no alert');
  const titles: string[] = [];
  new Notices(
    ({ title }) => titles.push(title),
    () => 'en',
  ).add({ path: 'shop', name: 'shop', summary: summariseCluster(liveState, undefined) }, alert);
  expect([alert.healthy, titles]).toEqual([false, [expected]]);
});

it('leads with a service that is down, and names it once', () => {
  const down = problem('name-down', { datacenter: 'dc1', service: 'web' }, msg`web is down`);
  notices.add(
    { path: 'shop', name: 'shop', summary: null },
    { healthy: false, began: [failed('node1'), critical, down], ended: [] },
  );
  expect(shown).toEqual(['shop web is down\nnode1']);
});
