/** Expected services and addresses in `status`, the headline and a watcher. */
import { describe, expect, it } from 'vitest';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { openCluster } from '../../../src/main/engine/access/index.js';
import { Observer } from '../../../src/main/engine/observe/observer.js';
import { statusLines } from '../../../src/main/features/status/cli/print.js';
import type { HostConnector } from '../../../src/main/host/types.js';
import { runningNow } from '../../../src/shared/capabilities/registrar/live/running-now.js';
import { headlineOf } from '../../../src/shared/doctor/headline.js';
import { problemRows } from '../../../src/shared/doctor/overview.js';
import { type Evidence, PENDING } from '../../../src/shared/live/evidence.js';
import type { ExpectedContainer, SiteVisit } from '../../../src/shared/live/expected/evidence.js';
import type { FailureState } from '../../../src/shared/live/failure.js';
import { Alerts, type ObservedCheck, statusOf } from '../../../src/shared/live/index.js';
import { servesAgain } from '../../../src/shared/live/rules/expected.js';
import { gapsOver } from '../../../src/shared/live/rules/index.js';
import { complete, unavailable } from '../../../src/shared/reading.js';
import { unmetIn } from '../../../src/shared/settled/unmet.js';
import { english, msg } from '../../../src/shared/text/index.js';
import type { Host } from '../../../src/shared/topology/types.js';
import { claimId } from '../../../src/shared/values/claims.js';
import type { ExpectedService } from '../../../src/shared/values/expected.js';
import { threeServers } from '../plan/fixture.js';
import {
  failed,
  healthy,
  hostSurvey,
  liveStateOf,
  member,
  NAMES,
  onAllServers,
  withHost,
  withMemberList,
  withReadings,
  withSurvey,
} from './fixture.js';

type Change = (seen: Evidence) => Evidence;

const check = (node: string, more: Partial<ObservedCheck> = {}): ObservedCheck => ({
  node,
  id: 'c',
  name: 'c',
  status: 'critical',
  output: 'no',
  service: 'web',
  serviceId: 'web',
  ...more,
});
const paused = (node: string) => check(node, { id: '_service_maintenance:web' });
const nodePaused = (node: string) => check(node, { id: '_node_maintenance', service: '', serviceId: '' });
const turn = (node: string) =>
  check(node, { status: 'passing', output: 'turn', serviceId: claimId('0'.repeat(16), 1) });

/** Registers `web` on these nodes; the first has the tag `main`. */
const web =
  (nodes: readonly string[], ...checks: ObservedCheck[]): Change =>
  (seen) =>
    withReadings(seen, {
      checks: complete(checks),
      instances: complete(
        nodes.map((node) => {
          const tags = node === 'node1' ? ['main'] : [];
          return { service: 'web', id: 'web', node, address: '192.0.2.1', port: 80, tags };
        }),
      ),
    });

const container =
  (node: string, state: ExpectedContainer['state'], isLabeled = false): Change =>
  (seen) =>
    withHost(seen, node, {
      container: complete({
        state: 'running',
        expected: [{ service: 'web', name: 'web-1', isLabeled, state }],
      }),
    });

const failing =
  (state: FailureState): Change =>
  (seen) => {
    const worker = { datacenter: 'dc1', node: 'node4', id: 'a', name: 'web-1', group: 'web', state };
    const hosts = [...seen.survey.hosts, hostSurvey('node4', { crashedWorkers: [worker] })];
    return withSurvey(seen, { hosts });
  };

const away =
  (node: string): Change =>
  (seen) =>
    withHost(seen, node, { container: complete({ state: 'exited' }) });

const unreadable =
  (node: string): Change =>
  (seen) =>
    withHost(seen, node, { container: failed('timeout') });

const clientIs =
  (status: 'left' | 'failed'): Change =>
  (seen) =>
    onAllServers(seen, (view) =>
      withMemberList(view, [...NAMES.map((name) => member(name)), member('node4', status)], 1500),
    );

const restart =
  (scope: string, state: 'running' | 'locked' | 'stopped' = 'running', minutesAgo = 1): Change =>
  (seen) => {
    const at = new Date(seen.startedAt - minutesAgo * 60_000).toISOString();
    const work = complete([{ run: 'r', operation: 'restart' as const, who: 'ann', at, state, scope }]);
    return withSurvey(seen, { hosts: [hostSurvey('node1', { work })] });
  };

const visited =
  (outcome: SiteVisit['outcome'], url = 'https://shop.example/products'): Change =>
  (seen) => ({ ...seen, sites: [...(seen.sites ?? []), { url, outcome, message: msg`why` }] });

const online: Change = (seen) => withHost(seen, 'node1', { login: complete(true) });
const offline: Change = (seen) => ({
  ...seen,
  hosts: seen.hosts.map((host) => ({ ...host, login: failed('no route') })),
});

const expecting = (entry: Partial<ExpectedService> | undefined, ...changes: Change[]): Evidence =>
  [web([]), ...changes].reduce<Evidence>((seen, change) => change(seen), {
    ...healthy(),
    ...(entry && { expects: [{ service: 'web', ...entry }] }),
  });

const TWO = { instances: 2 };
const BOTH = ['node1', 'node2'];
const muted: Change = (seen) => ({ ...seen, mutes: [{ service: 'web', state: 'down' }] });
const CODES = { down: ['name-down'], degraded: ['too-few-instances'], unknown: ['expected-unknown'] };

it.each<[string, string, Partial<ExpectedService>, ...Change[]]>([
  ['enough instances', 'up', TWO, web(BOTH)],
  ['another spelling', 'up', { service: 'WEB', tag: 'Main' }, web(BOTH)],
  ['an instance that warns', 'up', {}, web(['node1'], check('node1', { status: 'warning' }))],
  ['no instance', 'down', {}],
  ['too few instances', 'degraded', TWO, web(['node1'])],
  ['a muted failure', 'down', {}, web(['node1'], check('node1')), muted],
  ['a tag without an instance', 'down', { tag: 'main' }, web(['node2'])],
  ['a redeploy’s turn', 'excused', TWO, web(['node1'], turn('node2'))],
  ['the turn of the last instance', 'down', {}, web([], turn('node2'))],
  ['maintenance', 'excused', TWO, web(BOTH, paused('node2'))],
  ['maintenance of the last instance', 'down', {}, web(['node1'], paused('node1'))],
  ['maintenance beside a missing instance', 'degraded', { instances: 3 }, web(BOTH, paused('node2'))],
  ['maintenance of a node without it', 'degraded', TWO, web(['node1'], nodePaused('node3'))],
  [
    'a stopped container on a node in maintenance',
    'excused',
    TWO,
    web(['node1'], nodePaused('node3')),
    container('node3', 'stopped', true),
  ],
  ['a restart of its node', 'excused', {}, container('node4', 'running', true), restart('node4')],
  ['another computer’s restart', 'excused', {}, clientIs('left'), restart('node4', 'locked')],
  [
    'a lock that a killed run left on another computer',
    'down',
    {},
    container('node4', 'stopped', true),
    restart('node4', 'locked', 31),
  ],
  ['a long run of this computer', 'excused', {}, clientIs('left'), restart('node4', 'running', 31)],
  ['a restart of another node', 'down', {}, container('node4', 'stopped', true), restart('node2')],
  ['an interrupted restart', 'down', {}, container('node4', 'running', true), restart('node4', 'stopped')],
  ['a change, while it is nowhere', 'down', {}, restart('node4')],
  ['an unlabeled container', 'up', {}, container('node4', 'running')],
  ['a stopped one', 'down', {}, container('node4', 'stopped')],
  ['an unhealthy one', 'down', {}, container('node4', 'unhealthy')],
  ['one that loops', 'down', {}, container('node4', 'running'), failing('looping')],
  ['one without its network', 'down', {}, container('node4', 'running'), failing('cut-off')],
  ['one that has recovered', 'up', {}, container('node4', 'running'), failing('restarted')],
  ['one that was started after the survey', 'up', {}, container('node4', 'running'), failing('down')],
  ['a stopped one during a change', 'down', {}, container('node4', 'stopped'), restart('dc1')],
  ['a stopped service during a change', 'down', {}, container('node4', 'stopped', true), restart('dc1')],
  ['a loop during a change', 'down', {}, container('node4', 'running'), restart('dc1'), failing('looping')],
  [
    'one that a change stopped with its agent',
    'excused',
    {},
    container('node4', 'stopped'),
    restart('dc1'),
    clientIs('left'),
  ],
  ['one of two', 'degraded', TWO, container('node3', 'running'), container('node4', 'stopped')],
  ['a labeled container that is not registered', 'down', {}, container('node4', 'running', true)],
  [
    'a failing service beside its container',
    'down',
    {},
    web(['node4'], check('node4')),
    container('node4', 'running'),
  ],
  ['a host that cannot be read', 'unknown', {}, unreadable('node4')],
  ['enough on the other hosts', 'up', {}, unreadable('node4'), container('node3', 'running')],
  ['a host that is down', 'down', {}, unreadable('node4'), clientIs('failed')],
  ['a service, whatever the hosts', 'degraded', TWO, web(['node1']), unreadable('node4')],
  [
    'a host that is still being read',
    'pending',
    {},
    (seen) => withHost(seen, 'node4', { container: PENDING }),
  ],
  ['a datacenter that does not exist', 'unknown', { datacenter: 'dc9' }, web(BOTH)],
])('judges %s as %s', (_, state, entry, ...changes) => {
  const { expected, problems } = statusOf(liveStateOf(expecting(entry, ...changes)));
  expect(expected?.map((one) => one.state)).toEqual([state]);
  expect(problems.filter((one) => one.expected).map(({ code }) => code)).toEqual(
    CODES[state as keyof typeof CODES] ?? [],
  );
});

it.each<[string, boolean, Partial<ExpectedService> | undefined, ...Change[]]>([
  ['its agent, with expect', true, {}, restart('node2'), away('node2')],
  ['its agent', true, undefined, restart('node2'), away('node2')],
  ['another agent', false, undefined, restart('dc1'), away('node3')],
  ['no agent yet', false, undefined, restart('dc1')],
])('judges a failing last instance during a restart of %s', (_, isHealthy, entry, ...changes) => {
  const seen = expecting(entry, web(['node2'], check('node2')), ...changes);
  const { healthy, problems, warnings } = statusOf(liveStateOf(seen));
  expect(healthy).toBe(isHealthy);
  expect((isHealthy ? warnings : problems).map(({ code }) => code)).toContain('name-down');
});

it('gives the advice of the reading that an expected container lacks', () => {
  const denied = unavailable({ cause: 'no-access', reason: msg`denied`, hint: msg`Allow sudo.` });
  const { problems } = liveStateOf(withHost(expecting({}), 'node4', { container: denied }));
  const hints = problems.flatMap(({ code, hint }) =>
    code === 'expected-unknown' && hint ? english(hint) : [],
  );
  expect(hints).toEqual(['Allow sudo.']);
});

it('leaves health unknown if the catalog cannot be read', () => {
  const seen = withReadings(expecting({}), { instances: failed('timeout') });
  expect(statusOf(liveStateOf(seen))).toMatchObject({ unknown: true, expected: [{ state: 'unknown' }] });
});

it('reports a service once, offers no mute for it, and lets no change wait for it', () => {
  const entries = [
    { service: 'web', instances: 3 },
    { service: 'web', tag: 'main' },
  ];
  const seen = { ...expecting({}, web(BOTH, check('node1'))), expects: entries };
  expect(liveStateOf(seen).problems.filter(({ code }) => code !== 'check-critical')).toEqual([
    expect.objectContaining({ code: 'name-down', tags: ['main'], nodes: ['node1'] }),
  ]);
  expect(liveStateOf(seen).problems.flatMap(({ mutes = [] }) => mutes)).toEqual([]);
  expect(unmetIn(expecting({}, visited('failed')))).toEqual(unmetIn(healthy()));
});

it.each<[string, string, string, Evidence]>([
  ['Consul is healthy', 'Consul is healthy', 'good', expecting(undefined)],
  ['1 of 1 service up', '1 of 1 service up', 'good', expecting(TWO, web(BOTH))],
  [
    'shop.example is up · 1 of 1 service',
    'shop.example is up · 1 of 1 service up',
    'good',
    expecting({}, web(BOTH), visited('up')),
  ],
  [
    'shop.example is up · 0 of 1 service · unhealthy',
    '0 of 1 service up · shop.example is up · Consul is healthy',
    'bad',
    expecting({}, visited('up')),
  ],
  ['0 of 1 service up · unhealthy', '0 of 1 service up · Consul is healthy', 'bad', expecting({})],
  [
    '0 of 1 service up · unhealthy',
    '0 of 1 service up · Consul is healthy',
    'bad',
    expecting(TWO, web(['node1'])),
  ],
  [
    'shop.example is down · unhealthy',
    'shop.example is down · Consul is healthy',
    'bad',
    expecting(undefined, visited('up', 'https://blog.example'), visited('silent'), online),
  ],
  [
    'shop.example is down · 1 of 1 service up · unhealthy',
    'shop.example is down · 1 of 1 service up · Consul is healthy',
    'bad',
    expecting({}, web(BOTH), visited('silent'), online),
  ],
  [
    'shop.example cannot be checked · health unknown',
    'shop.example cannot be checked · Consul is healthy',
    'muted',
    expecting(undefined, visited('barred')),
  ],
])('is titled "%s"', (title, headline, tone, seen) => {
  const liveState = liveStateOf(seen);
  expect(statusLines(statusOf(liveState), styleIn('en', false))[0]).toBe(`shop: ${title}`);
  const diagnosis = problemRows(liveState, {
    hostOf: new Map(),
    wasEdited: () => false,
    wasRemoved: () => false,
    expected: new Set(),
    offers: () => seen.offers,
  });
  const context = {
    diagnosis,
    crashCount: 0,
    listsNodes: true,
    say: english,
    time: String,
    machineOf: String,
  };
  const health = headlineOf({ liveState, watching: true, hostPresence: 'present' }, context);
  expect([health.text, ...(health.details ?? [])]).toEqual(headline.split(' · '));
  expect(health.tone).toBe(tone);
});

it('takes silence for unknown while this computer reaches no host, but not an error page', () => {
  const stateOf = (outcome: SiteVisit['outcome']) =>
    liveStateOf(expecting(undefined, visited(outcome), offline)).expected?.[0]?.state;
  expect([stateOf('silent'), stateOf('failed')]).toEqual(['unknown', 'down']);
});

describe('a watcher', () => {
  /** Returns what it says of each reading, once that has lasted. */
  function told(...readings: Evidence[]): string[][] {
    const alerts = new Alerts();
    return readings.map((seen, index) => {
      const state = liveStateOf(seen);
      const names = { gone: [], answers: (one: (typeof state.problems)[number]) => servesAgain(seen, one) };
      const all = [0, 6000].map((ms) =>
        alerts.next(state, index * 60_000 + ms, gapsOver(seen, state.datacenters), names),
      );
      return (['began', 'ended', 'withdrawn'] as const)
        .flatMap((kind) =>
          all
            .flatMap((alert) => alert?.[kind] ?? [])
            .flatMap((one) => (one.expected ? `${kind} ${english(one.message)}` : [])),
        )
        .sort();
    });
  }

  it('keeps an outage while it cannot be seen, and resolves it when the container runs', () => {
    const down = 'service web is down: container web-1 on host-node4 is not running';
    const unknown = 'web cannot be checked: the containers of host-node4 cannot be read';
    expect(
      told(
        expecting({}, container('node4', 'stopped')),
        expecting({}, container('node4', 'stopped'), restart('node4')),
        expecting({}, unreadable('node4')),
        expecting({}, container('node4', 'running')),
      ),
    ).toEqual([[`began ${down}`], [], [`began ${unknown}`], [`ended ${down}`, `ended ${unknown}`]]);
  });

  it('reports each address, and does not take a 429 for a repair', () => {
    const sites = (a: SiteVisit['outcome'], b: SiteVisit['outcome']) =>
      expecting(undefined, visited(a, 'https://a.example'), visited(b, 'https://b.example'));
    expect(told(sites('failed', 'up'), sites('barred', 'failed'))).toEqual([
      ['began https://a.example is down: why'],
      ['began https://a.example cannot be checked: why', 'began https://b.example is down: why'],
    ]);
  });
});

it('proposes the healthy instances and the running workers', () => {
  const { services } = liveStateOf(expecting(undefined, web(NAMES, check('node3'))));
  const worker = { worker: true, state: 'running' } as const;
  const mail = { ...worker, project: 'shop', composeService: 'mail' };
  const containers = [
    { ...mail, name: 'shop-mail-1' },
    { ...mail, name: 'shop-mail-2' },
    { ...worker, name: 'web' },
    { ...worker, name: 'old', state: 'exited' },
    { name: 'consul-node1', state: 'running' },
  ];
  expect(runningNow(services, containers).map(({ entry }) => entry)).toEqual([
    { service: 'web', instances: 2 },
    { service: 'shop-mail', instances: 2 },
  ]);
});

it('does not wait for the containers of hosts whose agents run outside Docker, which are never read', () => {
  const topology = threeServers();
  const hosts = NAMES.map((node) => ({
    ...(topology.hosts[0] as Host),
    name: `host-${node}`,
    unmanaged: { form: 'systemd' as const },
  }));
  const access = openCluster(
    { ...topology, hosts: [...topology.hosts, ...hosts] },
    { connector: {} as HostConnector },
  );
  const seen = expecting({}, container('node4', 'stopped'));
  const unread = new Observer(access, {}).evidence.hosts;
  const evidence = {
    ...seen,
    hosts: seen.hosts.map((one) => unread.find(({ name }) => name === one.name) ?? one),
  };
  expect(statusOf(liveStateOf(evidence))).toMatchObject({ healthy: false, expected: [{ state: 'down' }] });
});

describe('an instance to which other hosts cannot connect', () => {
  const blocked =
    (isReached: boolean): Change =>
    (seen) => {
      const instance = { service: 'web', id: 'web', node: 'node1', host: 'host-node1', port: 80 };
      const found = complete([{ ...instance, from: ['host-node2'], isReached }]);
      return withSurvey(seen, { connections: [{ datacenter: 'dc1', blocked: found }] });
    };
  const accepted: Change = (seen) => ({ ...seen, mutes: [{ code: 'instance-blocked', service: 'web' }] });
  const ONE = web(['node1']);

  it.each<[string, string, boolean, ...Change[]]>([
    ['if none can', 'down', true, ONE, blocked(false)],
    ['if none can, beside one that works', 'up', true, web(BOTH), blocked(false)],
    ['if none can, whatever is muted', 'down', true, ONE, blocked(false), accepted],
    ['if none can, muted beside one that works', 'up', false, web(BOTH), blocked(false), accepted],
    ['if some can', 'up', true, ONE, blocked(true)],
    ['if some can, and that is muted', 'up', false, ONE, blocked(true), accepted],
    ['during its release', 'up', false, web(BOTH, turn('node1')), blocked(false)],
    ['during a change of its host', 'up', false, ONE, blocked(false), restart('node1')],
    ['during a change of the caller', 'up', false, ONE, blocked(false), restart('node2')],
    ['during a change elsewhere', 'down', true, ONE, blocked(false), restart('node3')],
  ])('%s, leaves its service %s', (_, state, isProblem, ...changes) => {
    const { expected, problems } = statusOf(liveStateOf(expecting({}, ...changes)));
    expect(expected?.map((one) => one.state)).toEqual([state]);
    expect(
      problems.flatMap(({ code, message }) => (code === 'instance-blocked' ? english(message) : [])),
    ).toEqual(isProblem ? ['host-node2 cannot connect to web on host-node1, at port 80'] : []);
  });
});
