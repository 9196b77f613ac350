/** Which events the live view reports while its observations are still arriving. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { StatePublisher } from '../../../src/main/features/watch/publisher.js';
import {
  type ObservedCheck,
  type ObservedCluster,
  updateDatacenter,
  updateServer,
} from '../../../src/shared/live/index.js';
import { healthy, planned } from './fixture.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Returns a cluster whose checks and services were read, with these critical checks. */
function withCritical(...ids: readonly string[]): ObservedCluster {
  const checks = ids.map(
    (id): ObservedCheck => ({
      node: 'node2',
      id,
      name: id,
      status: 'critical',
      output: '',
      serviceId: '',
      service: '',
    }),
  );
  const read = { checksRead: true, servicesRead: true };
  return updateDatacenter(healthy(), 'dc1', (datacenter) => ({ ...datacenter, ...read, checks }));
}

const locked = (seen: ObservedCluster): ObservedCluster =>
  updateServer(seen, 'dc1', 'node1', (view) => ({ ...view, locked: true }));

function eventsOf(first: ObservedCluster, ...later: readonly ObservedCluster[]): string[] {
  const events: string[] = [];
  let seen = first;
  const publisher = new StatePublisher(planned, () => seen, {
    onState: () => undefined,
    onEvents: (all) => events.push(...all.map(({ kind, check }) => `${kind} ${check}`)),
  });
  publisher.start();
  for (const next of [first, ...later]) {
    seen = next;
    publisher.schedule();
    vi.advanceTimersByTime(100);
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
