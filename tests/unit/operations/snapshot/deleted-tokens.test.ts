/** A missing token counts as deleted only if the cluster's state has grown out of the snapshot's. */
import { expect, it } from 'vitest';
import type { NamedRun } from '../../../../src/shared/run/history.js';
import { reachesBackTo, wentBackSince } from '../../../../src/shared/run/went-back.js';
import { survivors } from '../../../../src/shared/snapshots/deleted-tokens.js';

const SNAPSHOT = { datacenter: 'dc1', index: 70, term: 2 };
const [BEFORE, TAKEN, AFTER] = ['2026-03-01T10:00:00Z', '2026-03-01T11:00:00Z', '2026-03-01T12:00:00Z'];
const run = (fields: Partial<NamedRun>): NamedRun => ({
  run: 'one',
  at: AFTER,
  who: 'ann@one',
  kind: 'apply',
  operation: 'apply',
  titles: [],
  plan: '',
  image: '',
  what: [],
  ...fields,
});
const other = { operation: 'restore', restored: { ...SNAPSHOT, index: 50 } } as const;

it.each<[string, Partial<NamedRun>, boolean]>([
  ['an apply', { operation: 'apply' }, false],
  ['a recovery', { operation: 'recovery' }, true],
  ['a recovery before the snapshot', { operation: 'recovery', at: BEFORE }, false],
  ['the restore of another snapshot', other, true],
  [
    'the restore that saved the snapshot',
    { ...other, at: BEFORE, end: { at: AFTER, result: 'done', changed: 1 } },
    true,
  ],
  ['a restore by an earlier release', { operation: 'restore' }, true],
  ['a restore of the same snapshot', { operation: 'restore', restored: SNAPSHOT }, false],
  [
    'a restore of another datacenter',
    { ...other, restored: { ...other.restored, datacenter: 'east' } },
    false,
  ],
])('decides whether %s may have lost tokens', (_, fields, expected) => {
  expect(wentBackSince([run(fields)], SNAPSHOT, Date.parse(TAKEN))).toBe(expected);
});

it('trusts a history only if no restore since the snapshot can have dropped out of it', () => {
  const reaches = (...runs: NamedRun[]) => reachesBackTo(runs, Date.parse(TAKEN));
  expect(reaches(run({ at: BEFORE }), run({}))).toBe(true);
  expect(reaches(run({ at: BEFORE, operation: 'restart' }), run({}))).toBe(false);
});

it('takes no token of servers that started empty for one of the snapshot', () => {
  const anonymous = { accessor: '00000000-0000-0000-0000-000000000002', createdAt: 1000, local: false };
  const undated = { accessor: 'legacy', createdAt: 0, local: false };
  expect(survivors([anonymous, undated], [anonymous, undated])).toEqual([anonymous]);
  expect(survivors([anonymous], [{ ...anonymous, createdAt: 2000 }])).toEqual([]);
});
