import { describe, expect, it } from 'vitest';
import { Alerts, type LiveProblemCode, problem } from '../../../src/shared/live/index.js';
import { msg } from '../../../src/shared/text/index.js';
import { healthy, liveStateOf } from './fixture.js';

/** Returns the alerts for a sequence of problem lists, three seconds apart. */
function alertsFor(...moments: readonly (readonly LiveProblemCode[])[]): string[] {
  const alerts = new Alerts();
  return moments.flatMap((codes, index) => {
    const problems = codes.map((code) => problem(code, { datacenter: 'dc1' }, msg`${index}`));
    const alert = alerts.next({ ...liveStateOf(healthy()), problems }, index * 3000);
    if (alert === null) return [];
    return [
      alert.healthy,
      ...alert.began.map(({ code }) => `+${code}`),
      ...alert.ended.map(({ code }) => `-${code}`),
    ].join(' ');
  });
}
const lasting = (...codes: LiveProblemCode[]) => [codes, codes, codes, codes];

describe('alerts', () => {
  it('tell what lasts once, together, and its end', () => {
    expect(
      alertsFor(
        [],
        ...lasting('node-failed', 'quorum-at-risk'),
        [],
        ...lasting('node-failed', 'quorum-at-risk'),
        ...lasting(),
      ),
    ).toEqual(['true', 'false +node-failed +quorum-at-risk', 'true -node-failed -quorum-at-risk']);
  });

  it('tell neither an election nor maintenance', () => {
    expect(alertsFor([], ['no-leader'], ['no-leader'], ...lasting('node-maintenance'))).toEqual(['true']);
  });

  it('call nothing resolved while no server answers', () => {
    expect(alertsFor(...lasting('check-critical'), ...lasting('stale'))).toEqual([
      'false +check-critical',
      'false +stale',
    ]);
  });

  it('tell nothing again after a restart, but its end', () => {
    const problems = [problem('node-failed', { datacenter: 'dc1' }, msg`node3`)];
    const alerts = new Alerts(problems);
    const well = liveStateOf(healthy());
    expect([0, 9000].map((now) => alerts.next({ ...well, problems }, now))).toEqual([null, null]);
    expect([18_000, 27_000].map((now) => alerts.next(well, now)?.ended)).toEqual([undefined, problems]);
  });

  it('do not call a risk resolved that has come true', () => {
    expect(
      alertsFor(...lasting('quorum-at-risk', 'autopilot-unhealthy'), ...lasting('quorum-lost')).at(-1),
    ).toBe('false +quorum-lost');
  });

  it('do not call a full disk resolved while its host may be down', () => {
    expect(alertsFor(...lasting('disk-filling'), ...lasting('node-failed')).at(-1)).toBe(
      'false +node-failed',
    );
  });

  it('do not leave a cluster called unhealthy after a brief error', () => {
    const disk = ['disk-filling'] as const;
    expect(alertsFor(disk, disk, [...disk, 'no-leader'], disk, disk)).toEqual([
      'true',
      'false +disk-filling',
      'true',
    ]);
  });
});
