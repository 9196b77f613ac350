import { describe, expect, it } from 'vitest';
import { problem } from '../../../src/shared/live/index.js';
import {
  byRaftCluster,
  inOrderOfRepair,
  splitProblem,
  withSafeHints,
} from '../../../src/shared/live/server-sets.js';
import { english, type HintAction, msg, suggest } from '../../../src/shared/text/index.js';

it('lists a repair before those that must wait for it', () => {
  const place = { datacenter: 'dc1' };
  const work = (action: HintAction) =>
    problem('work-unfinished', place, msg`unfinished`, msg`${suggest(action)}`);
  const [reset, recovery, destroy] = [work('acl-reset'), work('recover'), work('destroy')];
  const lost = problem('quorum-lost', place, msg`lost`);
  expect(inOrderOfRepair([reset, lost, recovery])).toEqual([recovery, lost, reset]);
  expect(inOrderOfRepair([lost, destroy, recovery])).toEqual([destroy, recovery, lost]);
});

describe('sets of servers', () => {
  const split = splitProblem('dc1', [
    { servers: [{ node: 'n1', host: 'new' }], inDocument: true, since: '2026-12-23T01:02:03.000Z', keys: 0 },
    {
      servers: [{ node: 'n1', host: 'old' }],
      inDocument: false,
      since: null,
      keys: null,
      keysUnknown: 'no token',
    },
  ]);

  it('are separate only if they share no Raft peer', () => {
    const sizes = (...peers: string[][]): number[] =>
      byRaftCluster(peers.map((some) => ({ peers: some }))).map(({ length }) => length);
    expect(sizes(['a'], ['b'], [])).toEqual([1, 1]);
    expect(sizes(['a'], ['b'], ['a', 'b'])).toEqual([3]);
  });

  it('are shown with their age and number of keys', () => {
    expect(english(split.message)).toBe(
      'dc1 has 2 sets of servers with different data: n1 on new (in the document, data since 2026-12-23 01:02 UTC, 0 keys); n1 on old (not in the document, age unknown, number of keys unknown: no token)',
    );
  });

  it('suppress the advice to apply in every other problem', () => {
    const other = problem(
      'token-rejected',
      { datacenter: 'dc1' },
      msg`rejected`,
      msg`Apply${suggest('apply')}.`,
    );
    expect(withSafeHints([other])).toEqual([other]);
    expect(withSafeHints([split, other]).map(({ hint }) => hint)).toEqual([split.hint, undefined]);
  });
});
