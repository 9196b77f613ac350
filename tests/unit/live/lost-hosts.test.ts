/** A host that is down is one cause, in `status`, the window, a watcher's alerts and the notification. */
import { expect, it } from 'vitest';
import { Notices } from '../../../src/main/app/notices.js';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { statusLines } from '../../../src/main/features/status/cli/print.js';
import { headlineOf } from '../../../src/shared/doctor/headline.js';
import { problemRows } from '../../../src/shared/doctor/overview.js';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import type { SiteVisit } from '../../../src/shared/live/expected/evidence.js';
import { type Alert, Alerts, statusOf } from '../../../src/shared/live/index.js';
import { gapsOver } from '../../../src/shared/live/rules/index.js';
import { complete } from '../../../src/shared/reading.js';
import { english, msg } from '../../../src/shared/text/index.js';
import {
  failed,
  healthy,
  liveStateOf,
  member,
  NAMES,
  onAllServers,
  withHost,
  withMemberList,
  withReadings,
} from './fixture.js';

type Change = (seen: Evidence) => Evidence;

const SITE = 'https://shop.example';
const ALL = [...NAMES, 'node4'];

const site =
  (outcome: SiteVisit['outcome'], url = SITE): Change =>
  (seen) => ({ ...seen, sites: [{ url, outcome, message: msg`why` }] });

const worker =
  (node: string, state: 'running' | 'stopped'): Change =>
  (seen) =>
    withHost(seen, node, {
      container: complete({
        state: 'running',
        expected: [{ service: 'mail', name: 'mail', isLabeled: false, state }],
      }),
    });

const noSsh: Change = (seen) =>
  withHost(seen, 'node4', { login: failed('no route'), container: failed('no route') });

const gossip =
  (status: 'failed' | 'left'): Change =>
  (seen) =>
    onAllServers(seen, (view) =>
      withMemberList(view, [...NAMES.map((name) => member(name)), member('node4', status)], 1500),
    );

const SERF = { node: 'node4', id: 'serfHealth', name: 'Serf', output: '', service: '', serviceId: '' };
const WEB = { service: 'web', id: 'web', node: 'node4', address: '10.0.0.4', port: 80, tags: [] };

const lost: Change = (seen) =>
  withReadings(gossip('failed')(noSsh(seen)), { checks: complete([{ ...SERF, status: 'critical' }]) });

/** node4 runs the service `web` and the expected worker `mail`. */
const shop = (...changes: Change[]): Evidence =>
  [worker('node4', 'running'), site('up'), ...changes].reduce<Evidence>((seen, change) => change(seen), {
    ...withHost(withReadings(healthy(), { instances: complete([WEB]) }), 'node1', { login: complete(true) }),
    expects: [{ service: 'mail' }],
  });

const DEAD = shop(lost, site('silent'));
const MISSED = [
  `${SITE} is down: why`,
  'service web is down: it has no healthy instance',
  'service mail is down: it is expected, but has no instance',
];

it('is the one problem of status, with what it ran below it', () => {
  const lines = statusLines(statusOf(liveStateOf(DEAD)), styleIn('en', false));
  const problems = lines.filter((line) => line.startsWith('problem:'));
  expect(problems).toEqual(['problem: host-node4 is unreachable: no route']);
  const below = lines.slice(lines.indexOf(problems[0] ?? '') + 1).map((line) => line.trim());
  expect(below.slice(0, MISSED.length)).toEqual(MISSED);
  expect(below.join()).not.toContain('expect list');
});

it('is the one row of the window, and its headline', () => {
  const liveState = liveStateOf(DEAD);
  const diagnosis = problemRows(liveState, {
    hostOf: new Map(ALL.map((node) => [node, `host-${node}`])),
    wasEdited: () => false,
    wasRemoved: () => false,
    expected: new Set(),
    offers: () => DEAD.offers,
  });
  expect(diagnosis.problems.map(({ summary }) => english(summary))).toEqual([
    `host-node4 is unreachable; not answering: ${SITE}, web, mail`,
  ]);
  const context = {
    diagnosis,
    crashCount: 0,
    listsNodes: true,
    say: english,
    time: String,
    machineOf: String,
  };
  const { text, details } = headlineOf({ liveState, watching: true, hostPresence: 'present' }, context);
  expect([text, details?.[0]]).toEqual(['host-node4 is unreachable', 'shop.example is down']);
});

it.each<[string, string, ...Change[]]>([
  ['a worker that is stopped on another host', 'mail', lost, worker('node3', 'stopped')],
  ['a silent site on another host', 'http://10.0.0.1', lost, site('silent', 'http://10.0.0.1')],
  ['a site, while only SSH fails', SITE, noSsh, site('silent')],
])('does not account for %s', (_, subject, ...changes) => {
  const { problems } = statusOf(liveStateOf(shop(...changes)));
  const own = problems.filter(({ service, address }) => (service ?? address) === subject);
  expect(own.map(({ lostHosts }) => lostHosts)).toEqual([undefined]);
});

/** Returns the alerts for readings that are six seconds apart, after a healthy one. */
function alertsFor(...readings: Evidence[]): Alert[] {
  const alerts = new Alerts();
  return [shop(), ...readings]
    .flatMap((seen, index) => {
      const state = liveStateOf(seen);
      return alerts.next(state, index * 6000, gapsOver(seen, state.datacenters)) ?? [];
    })
    .slice(1);
}

it('causes one notification, although its worker ends first and Consul’s signs change later', () => {
  const forgotten = shop(lost, gossip('left'), site('silent'));
  const alerts = alertsFor(shop(worker('node4', 'stopped')), DEAD, DEAD, forgotten, forgotten, forgotten);
  expect(alerts).toHaveLength(1);
  const shown: string[] = [];
  const notices = new Notices(
    ({ title, body }) => shown.push(title, ...body.split('\n')),
    () => 'en',
  );
  for (const alert of alerts) notices.add({ path: 'shop', name: 'shop', summary: null }, alert);
  expect(shown).toEqual([
    'shop: host-node4 is unreachable',
    'host-node4 is unreachable: no route',
    ...MISSED,
  ]);
});

it('is told with a symptom that a slow reading saw long before it', () => {
  const alerts = new Alerts();
  const told = [shop(site('silent')), DEAD, DEAD].flatMap(
    (seen, index) => alerts.next(liveStateOf(seen), index * 90_000, () => []) ?? [],
  );
  expect(told.map(({ began }) => began.map(({ code }) => code).slice(0, 2))).toEqual([
    ['host-unreachable', 'site-down'],
  ]);
});

it('still tells a site that fails later, and its return', () => {
  const alerts = alertsFor(shop(lost), shop(lost), DEAD, DEAD, shop(lost), shop(lost));
  expect(alerts.slice(1)).toMatchObject([
    { began: [{ code: 'site-down' }] },
    { ended: [{ code: 'site-down' }] },
  ]);
});

it.each([
  [SITE, '; container caddy on host-node2, which has port 80, is not running'],
  ['http://10.0.0.2', '; container caddy on host-node2, which has port 80, is not running'],
  ['http://10.0.0.3', ''],
  [`${SITE}:8443`, ''],
])('names a stopped container that would serve %s', (url, cause) => {
  const container = complete({ state: 'running' as const, stopped: [{ name: 'caddy', port: 80 }] });
  const { problems } = statusOf(liveStateOf(withHost(shop(site('silent', url)), 'node2', { container })));
  expect(problems.map(({ message }) => english(message))).toEqual([`${url} is down: why${cause}`]);
});
