/** Crashed containers, resolvers and registrars in problems, alerts and events. */
import { expect, it } from 'vitest';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { problemRows } from '../../../src/shared/doctor/overview.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { besideButtons } from '../../../src/shared/live/container-advice.js';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import { HostEvents } from '../../../src/shared/live/host-events.js';
import { Alerts, problem, statusOf } from '../../../src/shared/live/index.js';
import { ownRemedies } from '../../../src/shared/live/remedies.js';
import type { FailedContainer, HostSurvey } from '../../../src/shared/live/survey.js';
import { complete, mapReading } from '../../../src/shared/reading.js';
import { unmetIn } from '../../../src/shared/settled/unmet.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { muteEntry } from '../../../src/shared/topology/mute.js';
import type { Mute } from '../../../src/shared/values/mutes.js';
import { storedBy } from '../earlier-releases/stored-by.js';
import { failed, healthy, hostSurvey, liveStateOf, withReadings, withSurvey } from './fixture.js';

const onHost = (readings: Partial<HostSurvey>): Evidence =>
  withSurvey(withReadings(healthy(), { instances: complete([]) }), {
    hosts: [hostSurvey('node4', readings)],
  });
const containers = (...kinds: FailedContainer['kind'][]) => ({
  failedContainers: complete(
    kinds.map((kind, index) => ({
      name: `api${index}`,
      kind,
      message: msg`${kind}`,
      services: ['api'],
      instances: [],
    })),
    1,
  ),
});
const CRASH = containers('crash');

it.each<[string, Partial<HostSurvey>, string[]]>([
  ['the crash of the last instance', CRASH, ['error service-crashed', 'error name-down']],
  ['an unproven crash', containers('exit'), ['note container-crashed']],
  ['invalid labels', containers('unregistered'), ['note container-unregistered']],
  ['unread containers', { failedContainers: failed('timeout') }, ['note unchecked']],
])('reports %s', (_, readings, expected) => {
  expect(liveStateOf(onHost(readings)).problems.map(({ severity, code }) => `${severity} ${code}`)).toEqual(
    expected,
  );
});

it('leaves the health unknown if the effect of a crash cannot be read', () => {
  const { problems } = liveStateOf(withReadings(onHost(CRASH), { troubled: failed('timeout') }));
  expect(problems.map(({ code }) => code)).toEqual(['unreadable', 'container-crashed']);
});

it('names the log of a crashed container, and lets no change wait for it', () => {
  const { problems } = statusOf(liveStateOf(onHost(CRASH)));
  expect(english(problems[0]?.hint ?? '')).toContain('docker logs api0');
  expect(unmetIn(onHost(CRASH))).toEqual(unmetIn(healthy()));
});

it.each([
  [{}, 'down', ['start-container', 'container-log', 'containers']],
  [{ state: 'looping', restarting: true }, 'looping', ['container-log', 'containers']],
] as const)(
  'keeps a crashed container with %j as data with the state %s, and offers %j',
  (more, state, kinds) => {
    const data = { id: 'a'.repeat(64), exitCode: 3, endedAt: 1000, ...more };
    const failedContainers = mapReading(CRASH.failedContainers, (all) =>
      all.map((one) => ({ ...one, ...data })),
    );
    const [crash] = statusOf(liveStateOf(onHost({ failedContainers }))).problems;
    expect(crash?.container).toEqual({ ...data, state, name: 'api0', services: ['api'] });
    expect(crash && ownRemedies(crash).map(({ kind }) => kind)).toEqual(kinds);
    expect(english(besideButtons(msg`Crashed. ${crash?.hint ?? ''}`))).toBe(
      'Crashed. Its log may show the cause.',
    );
  },
);

it('advises a start instead of the log if Docker could not start a container', () => {
  const failedContainers = mapReading(CRASH.failedContainers, (all) =>
    all.map((one) => ({ ...one, state: 'not-started' as const })),
  );
  const { problems } = statusOf(liveStateOf(onHost({ failedContainers })));
  expect(problems.map(({ hint = '' }) => english(hint))).toEqual([
    expect.stringContaining('docker start api0'),
    expect.stringContaining('mute'),
  ]);
});

it('counts a service with two crashed containers once on the Overview', () => {
  const { problems } = problemRows(liveStateOf(onHost(containers('crash', 'crash'))), {
    offers: () => healthy().offers,
    hostOf: new Map(),
    wasRemoved: () => false,
    wasEdited: () => false,
    expected: new Set(),
  });
  expect(problems).toMatchObject([{ code: 'name-down', serviceDown: true, problems: [{}, {}, {}] }]);
});

it('gives doctor a fault and notes', () => {
  const { evidence } = parseReport(storedBy('4c2b636b').text('doctor-report.json'), 'report');
  const found = containers('crash', 'exit', 'unregistered');
  const hosts = evidence.survey.hosts.map((one, index) => (index === 0 ? { ...one, ...found } : one));
  const { findings, notes } = evaluate({ ...evidence, survey: { ...evidence.survey, hosts } });
  expect(
    [...findings, ...notes].flatMap(({ severity, code, service }) =>
      service === 'api' ? `${severity} ${code}` : [],
    ),
  ).toEqual(['fault service-crashed', 'note container-crashed', 'note container-unregistered']);
});

it.each([
  [{}, 'down'],
  [{ restarting: true }, 'looping'],
  [{ notStarted: true }, 'not-started'],
  [{ running: 'unhealthy' }, 'unhealthy'],
  [{ state: 'cut-off' }, 'cut-off'],
])('reads the flags %j of a report as the state %s', (flags, state) => {
  const report = JSON.parse(storedBy('4c2b636b').text('doctor-report.json'));
  const worker = { datacenter: 'dc1', node: 'node1', id: 'a', name: 'mail', group: 'mail' };
  const labeled = { name: 'api', kind: 'crash', message: 'crashed', services: [], instances: [] };
  Object.assign(report.evidence.survey.hosts[0], {
    crashedWorkers: [{ ...worker, ...flags }],
    failedContainers: complete([{ ...labeled, ...flags }], 1),
  });
  const [host] = parseReport(JSON.stringify(report), 'report').evidence.survey.hosts;
  expect(host?.crashedWorkers).toMatchObject([{ ...worker, state }]);
  expect(host?.failedContainers).toMatchObject({ value: [{ state }] });
});

it('alerts to a note once, and not as a problem', () => {
  const alerts = new Alerts();
  const next = (seen: Evidence) => alerts.next(liveStateOf(seen), 0, () => []);
  next(healthy());
  const seen = onHost(containers('exit'));
  expect(next(seen)).toMatchObject({ healthy: true, began: [], notes: [{ code: 'container-crashed' }] });
  expect([next(seen), next(healthy())]).toEqual([null, null]);
});

function eventsOf(...readings: Partial<HostSurvey>[]): string[] {
  const events = new HostEvents();
  return readings.flatMap((one) =>
    events.next(onHost({ ...containers(), ...one }), '').map(({ kind }) => kind),
  );
}

it.each([
  ['resolver', 'standalone'],
  ['registrar', 'capabilities'],
] as const)('records the outage of a %s, and takes no failed read for its end', (name, key) => {
  const works = { [key]: [complete([], 1)] };
  const down = { [key]: [complete([problem(`${name}-down`, { datacenter: 'dc1' }, msg`down`)], 1)] };
  const unread = { [key]: [failed('timeout')] };
  expect(eventsOf(works, down, unread, down, unread, works)).toEqual([`${name}-failed`, `${name}-working`]);
  expect(eventsOf(down, { [key]: [complete([], 0)] })).toEqual([]);
  expect(eventsOf(down, down)).toEqual([]);
});

it('records a crash once, unless it is older than the watch', () => {
  expect(eventsOf(containers(), { failedContainers: failed('timeout') }, CRASH, CRASH)).toEqual([
    'service-crashed',
  ]);
  expect(eventsOf(CRASH, CRASH)).toEqual([]);
});

it.each<[string[], Mute[], string[]]>([
  [['shop', 'staging'], [], ['service-shared']],
  [['shop', 'shop'], [], []],
  [['shop', 'staging'], [muteEntry.parse({ code: 'service-shared', service: 'db' })], []],
])('judges a service of the Compose projects %j, with the mutes %j', (projects, mutes, codes) => {
  const hosts = projects.map((project, index) =>
    hostSurvey(`node${index + 1}`, { startedInstances: [{ id: 'db', service: 'db', at: 1, project }] }),
  );
  const status = statusOf(liveStateOf({ ...withSurvey(healthy(), { hosts }), mutes }));
  expect([status.healthy, status.warnings.map(({ code }) => code)]).toEqual([true, codes]);
});
