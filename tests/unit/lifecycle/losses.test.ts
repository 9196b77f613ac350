import { describe, expect, it } from 'vitest';
import { type Observed, unexcusedLosses } from '../../lifecycle/losses.js';

const LOCK_LOST = 'warning locks-lost: These locks will be lost: locks/leader on node4\n';
const SINGLE = 'warning single-instance: These services depend on one node: storefront on node4\n';
const RESTORE = 'It replaces all keys, services, sessions, ACLs and settings in dc1 of lifecycle.\n';

const lost = { isLockHeld: false };
const empty = { emptyAnswers: ['12:00 on docker01'] };
const recovery: Partial<Observed> = {
  ...empty,
  instances: ['kept', 'damaged'],
  output: 'confirm recover: Services can drop out of discovery',
};

const judge = (change: Partial<Observed>): string[] =>
  unexcusedLosses({
    holder: 'kept',
    instances: ['kept', 'kept'],
    isLockHeld: true,
    emptyAnswers: [],
    isRestore: false,
    output: '',
    ...change,
  });

describe('the judge of locks and DNS answers', () => {
  it.each<[string, Partial<Observed>]>([
    ['no loss', {}],
    ['the announced loss of a removed node’s lock', { ...lost, holder: 'removed', output: LOCK_LOST }],
    ['an announced gap of the last instance', { ...empty, instances: ['kept', 'removed'], output: SINGLE }],
    ['what a power cut causes', { ...lost, ...empty, holder: 'damaged', instances: ['damaged', 'damaged'] }],
    ['what a recovery announces', { ...lost, output: 'confirm recover: applications may lose their locks' }],
    [
      'the announced gap of a survivor that a killed recovery left stopped',
      { ...recovery, isEarlyReturn: true },
    ],
    ['what a restore announces', { ...lost, ...empty, isRestore: true, output: RESTORE }],
  ])('accepts %s', (_, change) => {
    expect(judge(change)).toEqual([]);
  });

  it.each<[string, Partial<Observed>, string]>([
    ['an avoidable loss of the lock, even if announced', { ...lost, output: LOCK_LOST }, 'its node stayed'],
    ['an avoidable gap, even if announced', { ...empty, output: SINGLE }, 'both instances stayed'],
    [
      'the loss of a lock that the plan lists as kept',
      { ...lost, holder: 'removed', output: 'warning locks-lost: other\nnote locks-held: locks/leader' },
      'no plan announced',
    ],
    [
      'an unannounced gap of the last instance',
      { ...empty, instances: ['kept', 'damaged'] },
      'no plan announced',
    ],
    ['a gap during any other recovery', recovery, 'no plan announced'],
    ['a restore that announces nothing', { ...lost, isRestore: true }, 'was lost'],
  ])('rejects %s', (_, change, reason) => {
    expect(judge(change)).toEqual([expect.stringContaining(reason)]);
  });
});
