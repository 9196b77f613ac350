/** Which events the live view reports while its observations are still arriving. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { StatePublisher } from '../../../src/main/features/watch/publisher.js';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import type { ObservedCheck } from '../../../src/shared/live/index.js';
import { complete } from '../../../src/shared/reading.js';
import {
  emptyObservation,
  healthy,
  liveStateOf,
  onAllServers,
  planned,
  withContainers,
  withNoAnswer,
  withReadings,
} from './fixture.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Returns a cluster whose checks and services were read, with these critical checks. */
function withCritical(...ids: readonly string[]): Evidence {
  const checks = ids.map(
    (id): ObservedCheck => ({
      node: 'node2',
      id,
      name: id,
      status: 'critical',
      output: 'refused',
      serviceId: '',
      service: '',
    }),
  );
  return withReadings(healthy(), { checks: complete(checks), instances: complete([]) });
}

const locked = (seen: Evidence): Evidence => withReadings(seen, { permissions: complete([]) });

function eventsOf(first: Evidence, ...later: readonly Evidence[]): string[] {
  const events: string[] = [];
  let seen = first;
  const publisher = new StatePublisher(() => seen, {
    onState: () => undefined,
    onEvents: (all) => events.push(...all.map(({ kind, check }) => `${kind} ${check}`)),
  });
  publisher.start();
  for (const next of [first, ...later]) {
    seen = next;
    publisher.schedule();
    vi.advanceTimersByTime(3000);
  }
  publisher.stop();
  return events;
}

it('reports no check that was critical before the checks were first read', () => {
  expect(eventsOf(healthy(), withCritical('old'), withCritical('old', 'new'))).toEqual([
    'check-critical new',
  ]);
});

it('reports no check that a token brings into view', () => {
  expect(eventsOf(locked(withCritical()), withCritical('hidden'), withCritical('hidden', 'new'))).toEqual([
    'check-critical new',
  ]);
});

it('reports the checks that are visible without a token', () => {
  expect(eventsOf(locked(withCritical()), locked(withCritical('new')))).toEqual(['check-critical new']);
});

/** Returns a cluster with one check in this state. */
const withCheck = (status: ObservedCheck['status'], output = ''): Evidence =>
  withReadings(withCritical(), {
    checks: complete([{ node: 'node2', id: 'new', name: 'new', status, output, serviceId: '', service: '' }]),
  });

it('reports neither a failure nor a recovery for a new check that passes its first run', () => {
  expect(
    eventsOf(withCritical(), withCheck('critical'), withCheck('critical'), withCheck('passing')),
  ).toEqual([]);
});

it('reports a new check that fails its first run, and a later failure without output', () => {
  const states = [withCheck('critical'), withCheck('critical', 'refused'), withCheck('passing')];
  expect(eventsOf(withCritical(), ...states, withCheck('critical'), withCheck('passing'))).toEqual([
    'check-critical new',
    'check-passing new',
    'check-critical new',
    'check-passing new',
  ]);
});

it('shows no outage for a document that is not applied yet, which status reports as unhealthy', () => {
  const silent = onAllServers(emptyObservation(planned, 0), (view) => withNoAnswer(view, 'refused'));
  const absent = withContainers(silent, {
    node1: 'missing',
    node2: 'missing',
    node3: 'missing',
    node4: 'missing',
  });
  const shown = (seen: Evidence) => {
    const publisher = new StatePublisher(() => seen, { onState: vi.fn(), onEvents: vi.fn() });
    publisher.start();
    vi.advanceTimersByTime(100);
    return publisher.latest?.problems.map(({ code }) => code);
  };
  expect(shown(absent)).toEqual([]);
  expect(shown(withContainers(absent, { node1: 'exited' }))).toContain('stale');
  expect(liveStateOf(absent).problems.map(({ code }) => code)).toContain('stale');
});
