import { describe, expect, it } from 'vitest';
import { Alerts, type LiveProblemCode, problem } from '../../../src/shared/live/index.js';
import { msg } from '../../../src/shared/text/index.js';
import { healthy, liveStateOf } from './fixture.js';

/** A gap that is always there must not keep a problem from being resolved. */
const LASTING_GAP = { subject: 'WAN gossip', cause: 'no-access' } as const;

/** Returns the alerts for a sequence of problem lists, three seconds apart. */
function alertsFor(...moments: readonly (readonly LiveProblemCode[])[]): string[] {
  const alerts = new Alerts();
  return moments.flatMap((codes, index) => {
    const problems = codes.map((code) => problem(code, { datacenter: 'dc1' }, msg`${index}`));
    const alert = alerts.next({ ...liveStateOf(healthy()), problems }, index * 3000, () => [
      LASTING_GAP,
      ...(codes.includes('stale') ? [{ subject: '', cause: 'failed' as const }] : []),
    ]);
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
  it('report lasting problems once, in a batch, and report their resolution', () => {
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

  it('report a problem again when its cause changes, without calling it resolved', () => {
    const alerts = new Alerts();
    const broken = problem('container-dns-broken', { datacenter: 'dc1', host: 'a' }, msg`no names`);
    const causes = ['address-lost', 'address-lost', 'firewall', 'firewall', 'firewall'] as const;
    const told = causes.flatMap(
      (cause, index) =>
        alerts.next(
          { ...liveStateOf(healthy()), problems: [{ ...broken, cause }] },
          index * 5000,
          () => [],
        ) ?? [],
    );
    expect(told).toMatchObject([
      { began: [{ cause: 'address-lost' }], ended: [] },
      { began: [{ cause: 'firewall' }], ended: [] },
    ]);
  });

  it('ignore elections and maintenance', () => {
    expect(alertsFor([], ['no-leader'], ['no-leader'], ...lasting('node-maintenance'))).toEqual(['true']);
  });

  it('report nothing as resolved while no server responds', () => {
    expect(alertsFor(...lasting('check-critical'), ...lasting('stale'))).toEqual([
      'false +check-critical',
      'false +stale',
    ]);
  });

  it('do not repeat a problem after a restart, but report its resolution', () => {
    const problems = [problem('node-failed', { datacenter: 'dc1' }, msg`node3`)];
    const alerts = new Alerts(problems);
    const well = liveStateOf(healthy());
    expect([0, 9000].map((now) => alerts.next({ ...well, problems }, now, () => [LASTING_GAP]))).toEqual([
      null,
      null,
    ]);
    expect([18_000, 27_000].map((now) => alerts.next(well, now, () => [LASTING_GAP])?.ended)).toEqual([
      undefined,
      problems,
    ]);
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
