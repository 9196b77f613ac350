/** What a watcher tells of a container that goes through several states. */
import { expect, it } from 'vitest';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import { HostEvents } from '../../../src/shared/live/host-events.js';
import { Alerts, type LiveProblem } from '../../../src/shared/live/index.js';
import { ownRemedies } from '../../../src/shared/live/remedies.js';
import { gapsOver } from '../../../src/shared/live/rules/index.js';
import type { FailedContainer, HostSurvey } from '../../../src/shared/live/survey.js';
import type { CrashedWorker } from '../../../src/shared/live/types.js';
import { complete } from '../../../src/shared/reading.js';
import { msg } from '../../../src/shared/text/index.js';
import { muteEntry } from '../../../src/shared/topology/mute.js';
import { failed, healthy, hostSurvey, liveStateOf, withReadings, withSurvey } from './fixture.js';

const REPLICA = { service: 'web', id: 'web', node: 'node2', address: '192.0.2.2', port: 80, tags: [] };
const BASE = { ...withReadings(healthy(), { instances: complete([REPLICA]) }), hasRegistrars: true };

const onHost = (readings: Partial<HostSurvey>): Evidence =>
  withSurvey(BASE, { hosts: [hostSurvey('node1', { failedContainers: complete([], 1), ...readings })] });

const MAIL = { datacenter: 'dc1', node: 'node1', group: 'mail' };
const workers = (...failures: Pick<CrashedWorker, 'state' | 'endedAt'>[]): Evidence =>
  onHost({
    crashedWorkers: failures.map((failure, index) => ({
      ...MAIL,
      id: `${index}`,
      name: `mail-${index}`,
      ...failure,
    })),
  });
const FINE = workers();
const UNREAD = onHost({ failedContainers: failed('timeout') });
const UNHEALTHY = workers({ state: 'unhealthy' });
const MINUTE = 60_000;
const dead = (minute: number) => workers({ endedAt: minute * MINUTE, state: 'down' });
const loops = (minute: number) => workers({ endedAt: minute * MINUTE, state: 'looping' });
const amber = (minute: number) => workers({ endedAt: minute * MINUTE, state: 'restarted' });
const fiveTimes = (seen: Evidence): Evidence[] => Array(5).fill(seen);
const muted = (seen: Evidence): Evidence => ({
  ...seen,
  mutes: [{ code: 'worker-failed', service: 'mail' }],
});

const WEB = { id: 'a', name: 'web-1', message: msg`crashed`, services: ['web'] };
const replica = (kind: FailedContainer['kind'], endedAt: number, more: Partial<FailedContainer> = {}) =>
  onHost({ failedContainers: complete([{ ...WEB, kind, endedAt, instances: ['web'], ...more }], 1) });
const replicaLoops = (endedAt: number) => replica('crash', endedAt, { state: 'looping' });

/** Returns what is told at each reading, which lasts until it has settled. */
function told(readings: readonly Evidence[], alerts = new Alerts()): string[] {
  return readings.map((seen, index) => {
    const liveState = liveStateOf(seen);
    const gaps = gapsOver(seen, liveState.datacenters);
    const all = [0, 6000].flatMap((ms) => alerts.next(liveState, index * 60_000 + ms, gaps) ?? []);
    expect(all.every(({ healthy }) => healthy)).toBe(true);
    const kinds = ['began', 'ended', 'withdrawn'] as const;
    const isOfContainer = ({ container }: LiveProblem): boolean => container !== undefined;
    return kinds.filter((kind) => all.some((alert) => alert[kind]?.some(isOfContainer))).join() || '-';
  });
}

function recorded(readings: readonly Evidence[]): string[] {
  const events = new HostEvents();
  const readAt = (seen: Evidence, at: number): Evidence =>
    withSurvey(seen, {
      hosts: seen.survey.hosts.map((host) => ({
        ...host,
        failedContainers: host.failedContainers && { ...host.failedContainers, at },
      })),
    });
  return readings.flatMap((seen, index) =>
    events.next(readAt(seen, index * MINUTE), '').map(({ kind }) => kind),
  );
}

const [FAILED, RECOVERED] = ['worker-failed', 'container-recovered'];

it.each<[string, Evidence[], string, string[]]>([
  ['a crash', [FINE, dead(1), dead(1), amber(1), FINE], '- began - - ended', [FAILED, RECOVERED]],
  ['a failed HEALTHCHECK', [FINE, UNHEALTHY, FINE], '- began ended', ['worker-unhealthy', RECOVERED]],
  [
    'a loop',
    [FINE, amber(1), loops(2), amber(3), loops(4), FINE],
    '- began began - - ended',
    [FAILED, FAILED, RECOVERED],
  ],
  [
    'a loop after a start',
    [FINE, dead(1), amber(1), loops(2), loops(3)],
    '- began - began -',
    [FAILED, FAILED],
  ],
  ['a loop that Docker gives up', [FINE, loops(1), dead(1), dead(1)], '- began began -', [FAILED, FAILED]],
  [
    'a loop beside failed reads',
    [FINE, loops(1), ...fiveTimes(UNREAD), UNREAD, loops(9)],
    '- began - - - - - - -',
    [FAILED],
  ],
  [
    'a second failed HEALTHCHECK within the hour of a crash',
    [FINE, amber(1), UNHEALTHY, amber(1), UNHEALTHY, ...fiveTimes(amber(1)), amber(1), UNHEALTHY],
    '- began began - - - - - - - - began',
    [FAILED, 'worker-unhealthy', 'worker-unhealthy'],
  ],
  [
    'a crash after a start',
    [FINE, dead(1), amber(1), dead(2), dead(2)],
    '- began - began -',
    [FAILED, FAILED],
  ],
  [
    'a second replica',
    [FINE, dead(1), workers({ endedAt: MINUTE, state: 'down' }, { endedAt: 2 * MINUTE, state: 'down' })],
    '- began began',
    [FAILED, FAILED],
  ],
  ['a crash beside failed reads', [FINE, UNREAD, dead(1), UNREAD, dead(1)], '- - began - -', [FAILED]],
  ['an earlier crash', [UNREAD, dead(1), amber(1), FINE], '- - - -', [RECOVERED]],
  ['an earlier loop', [loops(1), amber(2), loops(3)], '- - -', []],
  ['a crash after an earlier one', [amber(1), amber(1), amber(2), amber(3)], '- - began -', [FAILED]],
  ['a muted crash', [muted(FINE), muted(dead(1))], '- -', [FAILED]],
  ['a crash that is then muted', [FINE, dead(1), muted(dead(1))], '- began withdrawn', [FAILED]],
  [
    'the loop of a labeled replica',
    [FINE, replicaLoops(1), replica('restarted', 1, { state: 'restarted' }), replicaLoops(2), FINE],
    '- began - - ended',
    ['service-crashed', RECOVERED],
  ],
  [
    'a replica that Docker restarted at once',
    [FINE, replica('restarted', 1, { state: 'restarted' })],
    '- began',
    ['service-crashed'],
  ],
  [
    'a replica that a power cut has ended',
    [FINE, replica('exit', 1), FINE],
    '- began ended',
    [FAILED, RECOVERED],
  ],
])('tells of %s', (_, readings, alerts, events) => {
  expect([told(readings).join(' '), recorded(readings)]).toEqual([alerts, events]);
});

it.each([
  ['a worker’s crash', dead(1), 1],
  ['a failed HEALTHCHECK', UNHEALTHY, 0],
])('gives %s this many alerts before it has settled', (_, seen, count) => {
  const alerts = new Alerts();
  told([FINE], alerts);
  expect(alerts.next(liveStateOf(seen), MINUTE, () => [])?.began ?? []).toHaveLength(count);
});

it('keeps a warning open after a restart of the app', () => {
  const before = new Alerts();
  told([FINE, dead(1)], before);
  expect(before.reported).toMatchObject([{ code: 'worker-failed', severity: 'warning' }]);
  expect(told([dead(1), FINE], new Alerts(before.reported))).toEqual(['-', 'ended']);
  expect(told([dead(2)], new Alerts(before.reported))).toEqual(['began']);
});

it('reads the flags of a warning that an earlier release has kept', () => {
  const before = new Alerts();
  told([FINE, loops(1)], before);
  const stored = JSON.stringify(before.reported, (key, value) => (key === 'state' ? undefined : value));
  expect(new Alerts(JSON.parse(stored)).reported).toMatchObject([{ container: { state: 'looping' } }]);
});

it('offers a valid mute for a worker, and no start while it runs', () => {
  const entries = muted(FINE).mutes ?? [];
  expect(entries.map((entry) => muteEntry.parse(entry))).toHaveLength(1);
  expect(liveStateOf(UNHEALTHY).problems.flatMap(ownRemedies)).toMatchObject([
    { kind: 'container-log' },
    { kind: 'containers' },
    { kind: 'mute', entries },
  ]);
});

it('does not call a proxy’s crash resolved when it becomes a loop', () => {
  const proxy = (state: 'restarted' | 'looping', endedAt: number): Evidence =>
    onHost({ crashedWorkers: [{ ...MAIL, id: 'p', name: 'proxy', publishes: true, state, endedAt }] });
  const alerts = new Alerts();
  const lines = [FINE, proxy('restarted', MINUTE), proxy('looping', 2 * MINUTE), FINE].flatMap(
    (seen, index) =>
      [0, 6000, 12_000].flatMap((ms) => {
        const { began = [], ended = [] } =
          alerts.next(liveStateOf(seen), index * MINUTE + ms, () => []) ?? {};
        return [...began.map(({ code }) => `began ${code}`), ...ended.map(({ code }) => `ended ${code}`)];
      }),
  );
  expect(lines).toEqual(['began worker-failed', 'began container-down', 'ended container-down']);
  expect(alerts.reported).toEqual([]);
});

it('does not call the crash of an expected worker resolved when it is removed', () => {
  const alerts = new Alerts();
  const removed = liveStateOf({ ...FINE, expects: [{ service: 'mail' }] });
  const states = [liveStateOf(FINE), liveStateOf(amber(1)), removed, removed];
  const last = states.map((state, index) => alerts.next(state, index * 5000, () => [])).at(-1);
  expect(last).toMatchObject({ began: [{ code: 'name-down' }], ended: [], withdrawn: [{ code: FAILED }] });
});
