import { expect, it } from 'vitest';
import type { ObservedCheck } from '../../../src/shared/live/index.js';
import { NewChecks } from '../../../src/shared/live/new-checks.js';
import { complete, unavailable } from '../../../src/shared/reading.js';
import { msg } from '../../../src/shared/text/index.js';
import { healthy, liveStateOf, withReadings } from './fixture.js';

const web = (status: ObservedCheck['status'], output = ''): ObservedCheck[] => [
  { node: 'node2', id: 'service:web', name: 'http', status, output, serviceId: 'web', service: 'web' },
];

/** Returns, for readings that are 25 seconds apart, what is said of the check. null is a failed read. */
function verdicts(...readings: readonly (readonly ObservedCheck[] | null)[]): string[] {
  const newChecks = new NewChecks();
  return readings.map((checks, index) => {
    const reading =
      checks === null ? unavailable({ cause: 'failed', reason: msg`failed` }) : complete(checks);
    const seen = newChecks.without(withReadings(healthy(), { checks: reading }), index * 25_000);
    if (liveStateOf(seen).problems.some(({ code }) => code === 'check-critical')) return 'critical';
    return newChecks.waiting ? 'waiting' : '';
  });
}

it('waits for the first run of a new check', () => {
  expect(verdicts([], web('critical'), web('passing', 'OK'))).toEqual(['', 'waiting', '']);
  expect(verdicts([], web('critical'), web('critical', 'refused'))).toEqual(['', 'waiting', 'critical']);
});

it('reports a new check that has not run after a minute', () => {
  expect(verdicts([], ...Array(4).fill(web('critical'))).slice(3)).toEqual(['waiting', 'critical']);
});

it('reports a failure without output at once, unless the check is known to be new', () => {
  expect(verdicts(web('critical'), web('critical'))).toEqual(['critical', 'critical']);
  expect(verdicts([], web('passing'), web('critical'))).toEqual(['', '', 'critical']);
  expect(verdicts(web('passing'), null, web('critical'))).toEqual(['', '', 'critical']);
  expect(verdicts(null, web('critical'))).toEqual(['', 'critical']);
});
