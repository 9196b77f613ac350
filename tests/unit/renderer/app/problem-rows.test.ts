import { expect, it } from 'vitest';
import { healthOf } from '../../../../src/renderer/ui/health.js';
import { problemRows } from '../../../../src/shared/doctor/overview.js';
import { toneOfRow } from '../../../../src/shared/doctor/row-rank.js';
import {
  type Edits,
  type LiveProblem,
  type LiveProblemCode,
  problem,
} from '../../../../src/shared/live/index.js';
import { english, msg } from '../../../../src/shared/text/index.js';
import { healthy, liveStateOf, withFound } from '../../live/fixture.js';

const EDITS: Edits = {
  offers: () => ({ hosts: true, agent: true, agents: true, secrets: true }),
  hostOf: new Map(),
  wasRemoved: () => false,
  wasEdited: () => false,
  expected: new Set(),
};
const PLACE = { datacenter: 'dc1', node: 'node1', host: 'host-node1' };

const of = (code: LiveProblemCode, service?: string): LiveProblem =>
  problem(code, { ...PLACE, ...(service && { service }) }, msg`${code}`);

const worker = (name: string, more: Partial<LiveProblem['container']> = {}): LiveProblem => ({
  ...problem('worker-failed', PLACE, { template: name, values: [] }),
  container: { id: name, name, group: name, state: 'down', services: [], ...more },
});

const stateWith = (...found: LiveProblem[]) => liveStateOf(withFound(healthy(), found));

it('orders and colors problems by what they cost the site', () => {
  const liveState = stateWith(
    of('version-unsupported'),
    worker('accepted', { muted: true }),
    of('clock-apart'),
    worker('recovered', { state: 'restarted' }),
    worker('crashed'),
    of('certificate-expired'),
    of('name-down', 'db'),
  );
  expect(problemRows(liveState, EDITS).problems.map((row) => [english(row.summary), toneOfRow(row)])).toEqual(
    [
      ['name-down', 'bad'],
      ['certificate-expired', 'bad'],
      ['crashed', 'bad'],
      ['recovered', 'warn'],
      ['clock-apart', 'warn'],
      ['accepted', 'muted'],
      ['version-unsupported', 'warn'],
    ],
  );
});

it.each([
  ['bad', worker('crashed')],
  ['bad', of('name-down', 'db')],
  ['bad', of('certificate-expired')],
  ['good', of('version-unsupported')],
])('makes the top bar %s (%#)', (tone, found) => {
  const live = { liveState: stateWith(found), watching: true, hostPresence: 'present' } as const;
  expect(healthOf(live, english, String).tone).toBe(tone);
});
