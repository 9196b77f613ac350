import { expect, it } from 'vitest';
import { healthOf } from '../../../../src/renderer/app/health.js';
import { type LiveProblem, nothingSeen, problem } from '../../../../src/shared/live/index.js';
import { english, msg } from '../../../../src/shared/text/index.js';
import { healthy, NAMES, planned, snapshotOf } from '../../live/fixture.js';

const sayOf = (live: Parameters<typeof healthOf>[0]): string => healthOf(live, english, (at) => at).text;

it('calls no cluster healthy that has an error among its problems', () => {
  const after = (...found: readonly LiveProblem[]): string =>
    sayOf({ snapshot: snapshotOf({ ...healthy(), found }), watching: true, looked: 'present' });
  const place = { datacenter: 'dc1', node: 'node3' };
  expect(after()).toBe(english(msg`Healthy · leader ${'node1'}`));
  expect(after(problem('disk-filling', place, msg`full`))).toBe(english(msg`Healthy · leader ${'node1'}`));
  expect(after(problem('returned', place, msg`back`))).toBe(english(msg`1 problem`));
});

it('tells a cluster that nobody has looked at from one that does not run', () => {
  const nothing = { snapshot: null, watching: false };
  expect(sayOf({ ...nothing, looked: 'unseen' })).toBe(english(msg`not connected yet`));
  expect(sayOf({ ...nothing, looked: 'absent' })).toBe(english(msg`not running`));
  expect(sayOf({ ...nothing, looked: 'present' })).toBe(english(msg`not connected`));
  expect(sayOf({ ...nothing, watching: true, looked: 'unseen' })).toBe(english(msg`connecting…`));
  const seen = nothingSeen(planned, 0);
  const watched = { watching: true, looked: 'unseen' as const };
  expect(sayOf({ ...watched, snapshot: snapshotOf(seen) })).toBe(english(msg`connecting…`));
  const containers = Object.fromEntries([...NAMES, 'node4'].map((name) => [name, 'missing' as const]));
  expect(sayOf({ ...watched, snapshot: snapshotOf({ ...seen, containers }) })).toBe(
    english(msg`not running`),
  );
});
