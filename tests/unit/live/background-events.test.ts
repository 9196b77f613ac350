import { expect, it } from 'vitest';
import { BackgroundEvents, ReportedEvents } from '../../../src/main/features/watch/background-events.js';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import type { LiveEvent } from '../../../src/shared/live/types.js';
import { complete } from '../../../src/shared/reading.js';
import {
  emptyObservation,
  failed,
  healthy,
  liveStateOf,
  onAllServers,
  planned,
  withNoAnswer,
  withReadings,
} from './fixture.js';

const withCheck = (status: 'passing' | 'critical', seen = healthy()): Evidence =>
  withReadings(seen, {
    checks: complete([
      { node: 'node4', id: 'c', name: 'http', status, output: 'x', serviceId: 'web-1', service: 'web' },
    ]),
  });
const silent = onAllServers(emptyObservation(planned, 0), (view) => withNoAnswer(view, 'refused'));

/** Returns the events of readings that are a second apart, each as its second and its kind. */
function timeline(...readings: Evidence[]): string[] {
  const events = new BackgroundEvents();
  return readings.flatMap((reading, second) =>
    events
      .next(liveStateOf(reading, null, second * 1000), reading)
      .map(({ at, kind }) => `${Date.parse(at) / 1000} ${kind}`),
  );
}

it('dates a failure and a recovery without reading the catalog', () => {
  const readings = (['passing', 'critical', 'critical', 'passing'] as const).map((one) => withCheck(one));
  expect(timeline(...readings)).toEqual(['1 check-critical', '3 check-passing']);
});

it('takes a check that is failing at the first reading for no event', () => {
  expect(timeline(withCheck('critical'), withCheck('critical'))).toEqual([]);
});

it.each([
  ['over SSH', silent],
  ['by address', { ...silent, datacenters: [] }],
])('reports silence %s once, and then only what has changed', (_how, none) => {
  expect(timeline(withCheck('passing'), none, none, withCheck('critical', healthy('node2')))).toEqual([
    '1 stale',
    '3 fresh',
    '3 leader-moved',
    '3 check-critical',
  ]);
});

it('does not report checks that only come back into view', () => {
  const unread = withReadings(healthy(), { checks: failed('timeout') });
  expect(timeline(withCheck('critical'), unread, withCheck('critical'))).toEqual([]);
});

const event = (kind: LiveEvent['kind'], more: Partial<LiveEvent>): LiveEvent => ({
  at: '',
  datacenter: 'dc1',
  kind,
  ...more,
});
const stopped = event('container-stopped', { node: 'node1' });
const started = event('container-started', { node: 'node1' });

/** Returns what remains of the live view's reports, after the low-rate watch has reported some events. */
function remaining(
  background: readonly LiveEvent[],
  ...reports: readonly (readonly LiveEvent[])[]
): LiveEvent[] {
  const reported = new ReportedEvents();
  reported.add(background);
  return reports.flatMap((events) => reported.without(events));
}

it('drops its own events when the live view finds them again, also in a later report', () => {
  const [moved, elsewhere] = [event('leader-moved', { to: 'node2' }), event('leader-moved', { to: 'node3' })];
  expect(remaining([moved, stopped], [moved], [stopped])).toEqual([]);
  expect(remaining([moved], [elsewhere])).toEqual([elsewhere]);
});

it('keeps an event that happens again', () => {
  expect(remaining([stopped], [stopped], [started], [stopped])).toEqual([started, stopped]);
  expect(remaining([stopped, started], [stopped], [started])).toEqual([stopped, started]);
});
