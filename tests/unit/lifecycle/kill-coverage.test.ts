import { describe, expect, it } from 'vitest';
import { killReport, kindsIn, openKills } from '../../lifecycle/kill-coverage.js';
import type { KillResult } from '../../lifecycle/results.js';

const result = (after: string | null, passed: boolean): KillResult => ({
  at: '2026-01-02',
  consul: '1.16.3',
  commit: 'abc',
  scenario: 'destroy',
  kinds: ['snapshot', 'leave', 'record'],
  followed: [],
  seconds: 1,
  after,
  passed,
});
const RESULTS = [result(null, true), result('snapshot', true), result('leave', false)];

describe('the kills of the lifecycle test', () => {
  it('take their kinds from the steps that ended, and from the parts of a restore', () => {
    const events = [
      { type: 'step', step: 'a/file/1', state: 'done' },
      { type: 'step', step: 'b/file/1', state: 'done' },
      { type: 'step', step: 'a/file-remove/1', state: 'skipped' },
      { type: 'step', step: 'a/leave/1', state: 'running' },
      { type: 'progress', part: 'save' },
      { type: 'progress', part: 'send' },
    ];
    expect(kindsIn(events.map((event) => JSON.stringify(event)).join('\n'))).toEqual([
      'file',
      'file-remove',
      'send',
    ]);
  });

  it('begin without a kill on another Consul version', () => {
    expect(openKills(RESULTS, '1.8.7', 'destroy', { since: '2026-01-01' })).toEqual([null]);
  });

  it('continue past a failure, and repeat it at the end of the next run', () => {
    expect(openKills(RESULTS, '1.16.3', 'destroy', { since: '2026-01-01' })).toEqual(['record']);
    expect(openKills(RESULTS, '1.16.3', 'destroy', { since: '2026-01-03' })).toEqual(['record', 'leave']);
  });

  it('are counted without the run that was not killed', () => {
    expect(killReport(RESULTS, '1.16.3', ['destroy'])[0]).toBe(
      'Consul 1.16.3: 1 of 3 kills passed, 1 failed',
    );
  });
});
