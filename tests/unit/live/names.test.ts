/** The one verdict on names, in `status`, the app and a watcher. */
import { describe, expect, it } from 'vitest';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { statusLines } from '../../../src/main/features/status/cli/print.js';
import { adviceLines, adviser } from '../../../src/main/features/status/cli/remedies.js';
import { healthCheckId } from '../../../src/shared/capabilities/registrar/labels/ownership.js';
import { problemRows } from '../../../src/shared/doctor/overview.js';
import { type Evidence, PENDING } from '../../../src/shared/live/evidence.js';
import {
  Alerts,
  judgedServices,
  type ObservedCheck,
  problem,
  serviceTally,
  statusOf,
} from '../../../src/shared/live/index.js';
import { foldedByName } from '../../../src/shared/live/names/fold.js';
import { NameMemory } from '../../../src/shared/live/names/memory.js';
import { NewChecks } from '../../../src/shared/live/new-checks.js';
import { gapsOver } from '../../../src/shared/live/rules/index.js';
import { goneNote } from '../../../src/shared/live/rules/names.js';
import { complete, visibleIn } from '../../../src/shared/reading.js';
import { unmetIn } from '../../../src/shared/settled/unmet.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { claimId } from '../../../src/shared/values/claims.js';
import { isExact, type Mute, mutesExcept } from '../../../src/shared/values/mutes.js';
import { claimCheckName, type TurnReport } from '../../../src/shared/values/turn-report.js';
import { topology } from '../cli/fake-cluster.js';
import {
  failed,
  healthy,
  hostSurvey,
  liveStateOf,
  onAllServers,
  withReadings,
  withSurvey,
} from './fixture.js';

const CHECKS = {
  passes: [{ status: 'passing' }],
  warns: [{ status: 'warning' }],
  fails: [{}],
  unchecked: [],
  paused: [{}, { id: '_service_maintenance:db' }],
  unstarted: [{ output: '' }],
  silent: [{ output: '', hasChanged: true }],
  unhealthy: [{ output: '', id: healthCheckId('db') }],
  'node-failed': [{ id: 'serfHealth', serviceId: '', service: '' }],
  'node-fails': [{ serviceId: '', service: '' }],
  'node-paused': [{ id: '_node_maintenance', serviceId: '', service: '' }],
  'both-paused': [{ id: '_node_maintenance', serviceId: '', service: '' }, { id: '_service_maintenance:db' }],
  'node-warns': [{ status: 'warning', serviceId: '', service: '' }],
} satisfies Record<string, Partial<ObservedCheck>[]>;

type Instance = readonly [state: keyof typeof CHECKS, tags?: string, port?: number, service?: string];

/** Returns a cluster with one instance of `db` on each node. */
function cluster(...all: readonly Instance[]): Evidence {
  const instances = all.map(([, tags, port = 5432, service = 'db'], index) => ({
    service,
    id: 'db',
    node: `node${index + 1}`,
    address: '192.0.2.1',
    port,
    tags: tags?.split(' ') ?? [],
  }));
  const checks = all.flatMap(([state], index) =>
    CHECKS[state].map(
      (check): ObservedCheck => ({
        node: `node${index + 1}`,
        id: 'c',
        name: 'c',
        status: 'critical',
        output: 'no',
        service: 'db',
        serviceId: 'db',
        ...check,
      }),
    ),
  );
  return withReadings(healthy(), { instances: complete(instances), checks: complete(checks) });
}

/** Adds a container with the tag `master` that crashed at the time 100, and the start of another one. */
function withCrash(seen: Evidence, startedAt = 50): Evidence {
  const provides = [{ id: 'db', service: 'db', tags: ['master'] }];
  const crash = {
    name: 'db',
    message: msg`crash`,
    services: ['db'],
    instances: ['db'],
    provides,
    endedAt: 100,
  };
  return withSurvey(seen, {
    hosts: [
      hostSurvey('node4', { failedContainers: complete([{ ...crash, kind: 'crash' }]) }),
      hostSurvey('node1', { startedInstances: [{ id: 'db', service: 'db', at: startedAt }] }),
    ],
  });
}

/** Adds an instance of another service on the first node. */
function withInstance(seen: Evidence, service: string): Evidence {
  const instances = visibleIn(seen.datacenters[0]?.instances ?? PENDING) ?? [];
  const added = instances.slice(0, 1).map((instance) => ({ ...instance, service, id: service }));
  return withReadings(seen, { instances: complete([...instances, ...added]) });
}

const muting = (seen: Evidence, ...mutes: Mute[]): Evidence => ({ ...seen, mutes });
const withAgents = (seen: Evidence, self: object): Evidence =>
  onAllServers(seen, (view) => ({ ...view, self: complete(self) }));
const codesOf = (problems: readonly { code: string; tags?: readonly string[] }[] = []): string =>
  problems.map(({ code, tags }) => (tags ? `${code}:${tags}` : code)).join(' ');

const DEAD_MASTER = cluster(['fails', 'master'], ['passes', 'replica']);
const NEW_TAG = cluster(['unstarted', 'v2'], ['passes', 'v1']);
const DOWN: Mute = { service: 'db', state: 'down' };
const DEGRADED: Mute = { service: 'db', state: 'degraded' };
const FIRST = { node: 'node1', instance: 'db' };
const DEAD: Mute = { ...DOWN, ...FIRST };
const STANDBY: Mute = { ...DEGRADED, ...FIRST };
const WARNS: Mute = { ...STANDBY, check: 'warning' };
const REPLICA_CRASHED = withCrash(cluster(['passes', 'master']));
const NODE_FAILS = cluster(['node-fails'], ['passes']);
/** Its host has no crashed container. */
const surveyed = (seen: Evidence): Evidence => withSurvey(seen, { hosts: [hostSurvey('node1', {})] });

it.each<[string, Evidence, string]>([
  ['passing instances', cluster(['passes'], ['unchecked']), ''],
  ['a dead service once, despite its tags', cluster(['fails', 'a b']), 'check-critical name-down'],
  ['a dead master beside a replica', DEAD_MASTER, 'check-critical name-down:master'],
  ['a tag that is no name', cluster(['fails', 'role=master'], ['passes']), 'check-critical name-degraded'],
  [
    'names in another case',
    cluster(['fails', 'A'], ['unchecked', 'a', 1, 'DB']),
    'check-critical name-degraded',
  ],
  ['an instance without a check on a failed node', cluster(['node-failed']), 'name-down'],
  ['one warning', cluster(['warns'], ['passes']), 'name-degraded'],
  ['warnings on all instances', cluster(['warns'], ['warns']), 'service-unavailable'],
  ['a warning under only_passing', withAgents(cluster(['warns']), { onlyPassing: true }), 'name-down'],
  ['a node’s warning', cluster(['node-warns']), 'service-unavailable'],
  [
    'a node’s warning where DNS is used',
    withAgents(cluster(['node-warns']), { isNameServer: true }),
    'name-degraded',
  ],
  ['maintenance', cluster(['paused', 'a']), 'service-withheld service-maintenance'],
  ['maintenance beside an answer', cluster(['paused'], ['passes']), 'service-maintenance'],
  [
    'the maintenance of a tag',
    cluster(['paused', 'a'], ['passes']),
    'service-withheld:a service-maintenance',
  ],
  ['the maintenance of a node', cluster(['node-paused']), 'service-withheld node-maintenance'],
  ['the maintenance of a muted service', muting(cluster(['paused', 'a']), DOWN), 'service-maintenance'],
  [
    'maintenance despite a muted standby',
    muting(cluster(['paused']), DEGRADED),
    'service-withheld service-maintenance',
  ],
  ['a new tag', NEW_TAG, 'check-critical name-degraded'],
  ['a new tag of a service that may be degraded', muting(NEW_TAG, DEGRADED), ''],
  ['a new tag that is muted as down', muting(NEW_TAG, { ...DEAD, tag: 'v2' }), ''],
  [
    'a new tag of a service that is down',
    muting(cluster(['unstarted', 'v2']), DEGRADED),
    'check-critical name-down',
  ],
  [
    'a new instance of a dead tag',
    muting(cluster(['unstarted', 'a'], ['fails', 'a'], ['passes']), DEGRADED),
    'check-critical check-critical name-down:a',
  ],
  [
    'a tag that has failed without output',
    muting(cluster(['silent', 'a'], ['passes']), DEGRADED),
    'check-critical name-down:a',
  ],
  [
    'a tag with a failing HEALTHCHECK',
    muting(cluster(['unhealthy', 'a'], ['passes']), DEGRADED),
    'check-critical name-down:a',
  ],
  [
    'a failure beside maintenance',
    cluster(['paused'], ['fails']),
    'check-critical name-down service-maintenance',
  ],
  ['a job that has not run', cluster(['unstarted', 'a', 0]), 'name-waiting'],
  ['a job that has failed without output', cluster(['silent', 'a', 0]), 'check-critical name-down'],
  ['a job that has failed', cluster(['fails', 'a', 0]), 'check-critical name-down'],
  ['a new check of a port', cluster(['unstarted']), 'check-critical name-down'],
  ['a HEALTHCHECK without a port', cluster(['unhealthy', 'a', 0]), 'check-critical name-down'],
  ['a crashed master', withCrash(cluster(['passes'])), 'service-crashed name-down:master'],
  ['a crash before another start', withCrash(cluster(['passes']), 150), 'container-crashed name-degraded'],
  ['a muted standby', muting(cluster(['fails'], ['passes']), DEGRADED), ''],
  ['an outage despite a muted standby', muting(DEAD_MASTER, DEGRADED), 'check-critical name-down:master'],
  ['a dead tag of a service that may be down', muting(DEAD_MASTER, DOWN), 'check-critical name-down:master'],
  ['a muted tag', muting(DEAD_MASTER, { ...DOWN, tag: 'Master' }), ''],
  [
    'a dead service with a muted tag',
    muting(cluster(['fails', 'a']), { ...DOWN, tag: 'a' }),
    'check-critical name-down',
  ],
  ['a muted service', muting(cluster(['fails', 'a']), DOWN), ''],
  [
    'a mute for elsewhere',
    muting(cluster(['fails']), { ...DOWN, datacenter: 'dc2' }),
    'check-critical name-down',
  ],
  ['the mute of a risk', muting(cluster(['fails']), { code: 'service-down' }), 'check-critical name-down'],
  [
    'two dead tags beside another failure',
    cluster(['fails', 'a b'], ['warns'], ['fails']),
    'check-critical check-critical name-down:a,b',
  ],
  ['an exact standby', muting(cluster(['fails'], ['passes']), STANDBY), ''],
  [
    'a failure beside it',
    muting(cluster(['fails'], ['passes'], ['fails']), STANDBY),
    'check-critical name-degraded',
  ],
  [
    'an outage beside it',
    muting(cluster(['fails'], ['fails']), STANDBY),
    'check-critical check-critical name-down',
  ],
  ['its dead tag', muting(DEAD_MASTER, STANDBY), 'check-critical name-down:master'],
  ['an exact tag', muting(DEAD_MASTER, { ...DEAD, tag: 'Master' }), ''],
  [
    'another dead tag of that instance',
    muting(cluster(['fails', 'a b'], ['passes']), { ...DEAD, tag: 'a' }),
    'check-critical name-down:b',
  ],
  ['an exact dead instance', muting(cluster(['fails', 'a']), { ...DEAD, node: 'NODE1' }), ''],
  ['a second dead instance', muting(cluster(['fails'], ['fails']), DEAD), 'check-critical name-down'],
  ['an exact crash', muting(withCrash(cluster()), { ...DEAD, node: 'node4' }), 'container-crashed'],
  ['an exact warning', muting(cluster(['warns']), WARNS), ''],
  [
    'the failure of an instance that warned',
    muting(cluster(['fails'], ['passes']), WARNS),
    'check-critical name-degraded',
  ],
  ['a recovered instance', muting(cluster(['passes']), STANDBY), 'mute-outdated'],
  [
    'a name that answers again',
    muting(cluster(['fails'], ['passes']), DEAD),
    'check-critical mute-outdated name-degraded',
  ],
  [
    'a tag that answers again',
    muting(cluster(['paused', 'a'], ['passes', 'a']), { ...DEAD, tag: 'a' }),
    'mute-outdated service-maintenance',
  ],
  ['a muted instance in maintenance', muting(cluster(['paused']), DEAD), 'service-maintenance'],
  ['a muted instance that has left', muting(surveyed(cluster()), DEAD), 'mute-unused'],
  ['one that may have crashed on an unread host', muting(cluster(), DEAD), ''],
  [
    'an exact mute for a datacenter that is gone',
    muting(cluster(['passes']), { ...DEAD, datacenter: 'dc2' }),
    'mute-unused',
  ],
  [
    'a recovery in an unread catalog',
    muting(withReadings(cluster(['passes']), { troubled: failed('timeout') }), DEAD),
    'unreadable',
  ],
  ['a released entry of a healthy service', muting(cluster(['passes']), DOWN, DEGRADED), ''],
  ['an unread catalog', withReadings(cluster(['warns']), { troubled: failed('timeout') }), 'unreadable'],
])('judges %s', (_, seen, expected) => {
  const { problems } = liveStateOf(seen);
  expect(codesOf(problems)).toBe(expected);
  const offered = problems.flatMap(({ mutes = [] }) => mutes);
  const kept = mutesExcept(
    seen.mutes ?? [],
    problems.flatMap(({ prune = [] }) => prune),
  );
  expect(offered.filter((mute) => !isExact(mute))).toEqual([]);
  if (offered.length > 0)
    expect(
      liveStateOf(muting(seen, ...kept, ...offered)).problems.filter(
        ({ severity, mutes, prune }) => severity !== 'note' || mutes || prune,
      ),
    ).toEqual([]);
});

const severitiesOf = (seen: Evidence): string[] =>
  liveStateOf(seen).problems.map(({ severity, code }) => `${severity} ${code}`);
const rowsOf = (seen: Evidence) =>
  problemRows(liveStateOf(seen), {
    offers: () => seen.offers,
    hostOf: new Map(),
    wasRemoved: () => false,
    wasEdited: () => false,
    expected: new Set(),
  }).problems;
const printed = (seen: Evidence): string[] => statusLines(statusOf(liveStateOf(seen)), styleIn('en', false));

describe('a crashed replica', () => {
  it('is one warning of a healthy cluster, for which no change waits', () => {
    expect(statusOf(liveStateOf(REPLICA_CRASHED))).toMatchObject({
      healthy: true,
      warnings: [{ code: 'container-crashed', service: 'db' }],
    });
    expect(printed(REPLICA_CRASHED).filter((line) => /^(warning|note):|^ +crash$/.test(line))).toEqual([
      'warning: service db is degraded: it answers with 1 of 2 instances',
      '    crash',
    ]);
    expect(rowsOf(REPLICA_CRASHED)).toMatchObject([{ code: 'name-degraded', severity: 'warning' }]);
    expect(unmetIn(REPLICA_CRASHED)).toEqual(unmetIn(cluster(['passes'])));
  });

  it.each([DEGRADED, { ...STANDBY, node: 'node4' }])('is a note with the mute %j', (mute) => {
    const seen = muting(REPLICA_CRASHED, mute);
    expect(severitiesOf(seen)).toEqual(['note container-crashed']);
    expect(rowsOf(seen)).toMatchObject([{ severity: 'note' }]);
  });
});

describe('a name that maintenance withholds', () => {
  const PAUSED = cluster(['both-paused']);

  it('is a warning that ends the maintenance of both the instance and its node', () => {
    const { healthy, warnings } = statusOf(liveStateOf(PAUSED));
    expect([healthy, warnings.length]).toEqual([true, 1]);
    expect(rowsOf(PAUSED)[0]).toMatchObject({
      severity: 'warning',
      remedies: [
        { kind: 'end-maintenance', node: 'node1' },
        { kind: 'end-maintenance', node: 'node1', id: 'db' },
        { kind: 'service' },
      ],
    });
    expect(unmetIn(PAUSED)).toEqual(unmetIn(cluster(['passes'])));
  });

  it('has Raftyard’s commands for the nodes of a document', () => {
    const { warnings } = statusOf(liveStateOf(PAUSED));
    expect(
      warnings.flatMap((warning) =>
        adviceLines(adviser('shop', topology, [])(warning), styleIn('en', false)),
      ),
    ).toEqual([
      '    Try: raftyard maintenance shop --off --node node1',
      '    Try: raftyard maintenance shop --off --node node1 --service db',
      '    Try: raftyard lookup shop db --datacenter dc1',
    ]);
  });

  it('has Consul’s commands without a login on the hosts', () => {
    expect(printed({ ...PAUSED, offers: { ...PAUSED.offers, hosts: false } })).toContain(
      '    If the maintenance is over, end it: `consul maint -disable` on node1, `consul maint -disable -service=db` on node1.',
    );
  });
});

it.each<[string, Evidence, string[]]>([
  ['an instance is not muted', NODE_FAILS, ['error check-critical', 'note name-degraded']],
  ['its instances are muted', muting(NODE_FAILS, STANDBY), ['note check-critical']],
  [
    'the instances of another service are not muted',
    muting(withInstance(NODE_FAILS, 'cache'), STANDBY),
    ['error check-critical', 'error name-down'],
  ],
  ['it has no instance', withReadings(NODE_FAILS, { instances: complete([]) }), ['error check-critical']],
  [
    'its instances are unread',
    withReadings(muting(NODE_FAILS, STANDBY), { troubled: failed('timeout') }),
    ['error check-critical', 'error unreadable'],
  ],
])('judges the check of a node if %s', (_, seen, expected) => {
  expect(severitiesOf(seen)).toEqual(expected);
});

it('gives an accepted check of a node no warning in the app', () => {
  expect(rowsOf(muting(NODE_FAILS, STANDBY))).toMatchObject([{ severity: 'note' }]);
});

it('does not call a node unregistered that is only in the catalog', () => {
  const external = cluster(...Array<Instance>(8).fill(['passes']), ['node-fails']);
  expect(codesOf(liveStateOf(muting(external, { node: 'node9', state: 'down' })).problems)).toBe(
    'check-critical name-degraded',
  );
});

it.each<[string, Evidence, Mute[]]>([
  ['one instance', cluster(['warns'], ['passes']), []],
  ['a node where DNS is used', withAgents(cluster(['node-warns']), { isNameServer: true }), []],
  ['an instance beside a dead tag', cluster(['fails', 'a'], ['warns'], ['passes']), [{ ...DEAD, tag: 'a' }]],
  ['the only instance', cluster(['warns']), [WARNS]],
])('offers to mute the warning of %s only if it fails', (_, seen, expected) => {
  expect(liveStateOf(seen).problems.flatMap(({ mutes = [] }) => mutes)).toEqual(expected);
});

it.each<[string, Evidence, Mute[] | undefined]>([
  ['a switchover', cluster(['passes'], ['fails']), [DEGRADED]],
  ['a recovery', cluster(['passes'], ['passes']), undefined],
  ['a recovery beside a warning', cluster(['passes'], ['warns']), undefined],
  ['a recovery beside a dead tag', cluster(['passes'], ['fails', 'a']), undefined],
])('offers the entry for the whole service only after a switchover: %s', (_, seen, expected) => {
  const muted = muting(seen, { node: 'node3', state: 'down' }, STANDBY);
  expect(foldedByName(liveStateOf(muted).problems).find(({ prune }) => prune)?.mutes).toEqual(expected);
  expect(printed(muted).filter((line) => line.includes('{ service: db, state: degraded }'))).toHaveLength(
    expected?.length ?? 0,
  );
});

it('keeps the row of a crashed service, and counts a crash among its instances', () => {
  const tallies = (seen: Evidence) => {
    const { services, verdicts } = liveStateOf(seen);
    return judgedServices(services, verdicts).map(serviceTally);
  };
  expect(tallies(withCrash(cluster()))).toMatchObject([{ instances: 1, failing: 1, verdict: 'down' }]);
  expect(tallies(withCrash(cluster(['passes', 'master'])))).toMatchObject([
    { instances: 2, failing: 1, verdict: 'degraded' },
  ]);
});

it('gives all outdated entries one line with the command', () => {
  const { problems } = liveStateOf(
    muting(cluster(['passes']), DEAD, STANDBY, { node: 'node2', state: 'down' }),
  );
  expect(foldedByName(problems).map(({ message, prune }) => [english(message), prune?.length])).toEqual([
    [
      expect.stringMatching(
        /^service db.*db on node1.* node2 pass their checks again, .*\(raftyard mute FILE --prune\)$/,
      ),
      3,
    ],
  ]);
});

it('does not take a muted instance for recovered while its new check has yet to run', () => {
  const checks = new NewChecks();
  checks.without(muting(cluster(), DEAD), 0);
  expect(liveStateOf(checks.without(muting(cluster(['unstarted']), DEAD), 1)).problems).toEqual([]);
});

it('gives the many services that a node degrades one line', () => {
  const notes = [...'abcd'].map((service) =>
    problem('name-degraded', { datacenter: 'dc1', service }, msg`${service}`),
  );
  expect(foldedByName(notes).map(({ message }) => english(message))).toEqual([
    expect.stringMatching(/^a; also degraded: b, c.* d$/),
  ]);
});

it('keeps a crashed service down while its host cannot be read', () => {
  const names = new NameMemory();
  names.next(withCrash(cluster()), 0);
  const unread = withSurvey(cluster(), {
    hosts: [hostSurvey('node4', { failedContainers: failed('timeout') })],
  });
  expect(codesOf(liveStateOf(names.next(unread, 1).evidence).problems)).toBe('name-down unchecked');
});

describe('a watcher', () => {
  const UP = cluster(['passes']);
  const FAILING = cluster(['fails']);
  const EMPTY = cluster();
  const BOTH = 'check-critical name-down';

  /** Returns what is reported for the last state. Each state lasts until it has settled, and a number is a pause in seconds. */
  function reportedAfter(steps: readonly (Evidence | number | 'dismiss')[]): string {
    let now = 1e9;
    let dismissedAt: number | undefined;
    let lines: string[] = [];
    const names = new NameMemory(() => dismissedAt);
    const alerts = new Alerts();
    const read = (seen: Evidence): string[] => {
      now += 5000;
      const { evidence, events } = names.next(seen, now);
      const state = liveStateOf(evidence);
      const gone = events.map((event) => goneNote(event, false));
      const alert = alerts.next(state, now, gapsOver(evidence, state.datacenters), {
        gone,
        answers: (one) => names.answers(one),
      });
      return (['began', 'ended', 'withdrawn', 'notes'] as const).flatMap((key) =>
        alert?.[key]?.length ? `${key} ${codesOf(alert[key])}` : [],
      );
    };
    for (const step of steps) {
      if (step === 'dismiss') dismissedAt = now;
      else if (typeof step === 'number') now += step * 1000;
      else lines = [...read(step), ...read(step)];
    }
    return lines.join('; ');
  }

  it.each([
    ['instance', withReadings(FAILING, { instances: complete([]) })],
    ['check', cluster(['unchecked'])],
  ])('tells a removal once if its %s goes first', (_first, halfGone) => {
    const [names, alerts] = [new NameMemory(), new Alerts()];
    const ends = [UP, FAILING, FAILING, halfGone, EMPTY, EMPTY, EMPTY].flatMap((seen, index) => {
      const now = 1e9 + index * 5000;
      const { evidence } = names.next(seen, now);
      const state = liveStateOf(evidence);
      const known = { gone: [], answers: names.answers.bind(names) };
      const alert = alerts.next(state, now, gapsOver(evidence, state.datacenters), known);
      return alert?.withdrawn ? codesOf(alert.withdrawn) : [];
    });
    expect(ends).toEqual([BOTH]);
  });

  it.each<[string, Parameters<typeof reportedAfter>[0], string]>([
    ['reports a repair', [FAILING, UP], `ended ${BOTH}`],
    ['keeps a reaped name down', [UP, FAILING, 60, EMPTY], 'notes name-down'],
    ['keeps a reaped tag down', [DEAD_MASTER, cluster(['passes', 'replica'])], 'notes name-down:master'],
    [
      'notices the reaping if the check goes first',
      [FAILING, cluster(['unchecked']), EMPTY],
      'began name-down',
    ],
    ['ends the outage when the name answers', [FAILING, EMPTY, 3600, UP], `ended ${BOTH}`],
    ['withdraws a reaped name that is muted', [FAILING, EMPTY, muting(EMPTY, DOWN)], `withdrawn ${BOTH}`],
    [
      'mutes the tags of a reaped service with it',
      [cluster(['fails', 'a']), EMPTY, muting(EMPTY, DOWN), EMPTY],
      '',
    ],
    [
      'keeps a reaped tag of a muted service that answers',
      [DEAD_MASTER, muting(cluster(['passes', 'replica']), DOWN)],
      'notes name-down:master',
    ],
    ['withdraws a reaped instance that is muted', [FAILING, EMPTY, muting(EMPTY, DEAD)], `withdrawn ${BOTH}`],
    [
      'reports the recovery of a muted instance',
      [muting(FAILING, DEAD), muting(UP, DEAD)],
      'began mute-outdated',
    ],
    ['reports its next failure', [muting(UP, DEAD), muting(FAILING, DEAD)], `began ${BOTH}`],
    [
      'accepts an entry that was removed and added again',
      [muting(UP, DEAD), FAILING, muting(FAILING, DEAD)],
      `withdrawn ${BOTH}`,
    ],
    [
      'remembers no recovery if only the check was missing for a moment',
      [muting(cluster(['unchecked']), DEAD), muting(FAILING, DEAD)],
      'ended mute-outdated',
    ],
    [
      'remembers the recovery of an instance without a check that has lasted',
      [muting(cluster(['unchecked']), DEAD), 30, muting(cluster(['unchecked']), DEAD), muting(FAILING, DEAD)],
      `began ${BOTH}`,
    ],
    ['withdraws a dismissed name', [FAILING, EMPTY, 'dismiss', EMPTY], `withdrawn ${BOTH}`],
    [
      'keeps the next outage of a dismissed name',
      [FAILING, EMPTY, 'dismiss', UP, FAILING, 60, EMPTY],
      'notes name-down',
    ],
    [
      'notes a removal that is too early for a reaping',
      [UP, FAILING, EMPTY],
      `withdrawn ${BOTH}; notes name-gone`,
    ],
    ['notes the removal of a healthy service', [cluster(['passes', 'a b']), EMPTY], 'notes name-gone'],
    ['notes the removal of a tag', [cluster(['passes', 'a']), UP], 'notes name-gone:a'],
    [
      'notes the removal of a crashed container',
      [
        withCrash(EMPTY),
        withSurvey(EMPTY, { hosts: [hostSurvey('node4', { failedContainers: complete([]) })] }),
      ],
      'withdrawn service-crashed name-down; notes name-gone',
    ],
    [
      'takes unread containers for no change',
      [
        withCrash(EMPTY),
        withSurvey(EMPTY, { hosts: [hostSurvey('node4', { failedContainers: failed('timeout') })] }),
      ],
      '',
    ],
    [
      'takes an unread catalog for no removal',
      [FAILING, withReadings(EMPTY, { troubled: failed('timeout') })],
      'began unreadable',
    ],
    [
      'does not call maintenance a repair',
      [FAILING, cluster(['paused'])],
      `began service-withheld; withdrawn ${BOTH}`,
    ],
    ['reports the end of a maintenance', [cluster(['paused']), UP], 'ended service-withheld'],
    [
      'does not call the removal of a withheld service a repair',
      [cluster(['paused']), EMPTY],
      'withdrawn service-withheld; notes name-gone',
    ],
    [
      'warns once of a crashed replica',
      [UP, REPLICA_CRASHED],
      'began container-crashed; notes name-degraded',
    ],
    [
      'does not resolve that crash when the last replica fails',
      [REPLICA_CRASHED, withCrash(FAILING)],
      'began check-critical service-crashed name-down',
    ],
    [
      'does not resolve it while the catalog is unread',
      [REPLICA_CRASHED, withReadings(REPLICA_CRASHED, { troubled: failed('timeout') })],
      'began unreadable; notes container-crashed',
    ],
    [
      'does not call its mute a repair',
      [REPLICA_CRASHED, muting(REPLICA_CRASHED, DEGRADED)],
      'withdrawn container-crashed; notes container-crashed',
    ],
    [
      'does not call a node’s check repaired once its instances are muted',
      [NODE_FAILS, muting(NODE_FAILS, STANDBY)],
      'withdrawn check-critical',
    ],
    [
      'does not keep a new tag down that is removed',
      [NEW_TAG, 60, cluster(['passes', 'v1'])],
      'ended check-critical; notes name-gone:v2',
    ],
    [
      'does not call a mute a repair',
      [cluster(['fails'], ['passes']), muting(cluster(['fails'], ['passes']), DEGRADED)],
      'withdrawn check-critical',
    ],
  ])('%s', (_, steps, expected) => {
    expect(reportedAfter(steps)).toBe(expected);
  });
});

it.each([
  ['a removal', cluster()],
  ['a crash', withCrash(cluster())],
])('reports once that a service answers again after %s', (_case, missing) => {
  const memory = new NameMemory();
  const states = [cluster(['passes']), missing, cluster(['fails']), cluster(['passes']), cluster(['passes'])];
  expect(states.map((seen, second) => memory.next(seen, second * 1000).returns.length)).toEqual([
    0, 0, 0, 1, 0,
  ]);
});

describe('a redeploy', () => {
  const problemsWith = (phase: string, name: string, ...all: readonly Instance[]) => {
    const evidence = cluster(...all);
    const claim: ObservedCheck = {
      ...{ node: 'node2', id: 'claim', name, status: 'passing', output: phase },
      ...{ service: 'DB', serviceId: claimId('0'.repeat(16), 0) },
    };
    const checks = complete([...(visibleIn(evidence.datacenters[0]?.checks ?? PENDING) ?? []), claim]);
    return liveStateOf(withReadings(evidence, { checks })).problems;
  };
  const codes = (phase: string, ...all: readonly Instance[]): string[] =>
    problemsWith(phase, 'claim', ...all)
      .flatMap(({ code, service }) => (service === undefined ? [] : code))
      .sort();

  /** Returns the words of the warnings about a claim with this report. */
  const stalled = (report: Partial<TurnReport>, phase = 'turn'): string[] => {
    const processes = { machine: 'runner', programPid: 100, commandPid: 101 };
    const name = claimCheckName({
      stage: 'command',
      stageSeconds: 600,
      turnSeconds: 660,
      ...processes,
      ...report,
    });
    return problemsWith(phase, name, ['passes'])
      .filter(({ code, severity }) => code === 'redeploy-stalled' && severity === 'warning')
      .map(({ message, hint = '' }) => `${english(message)}. ${english(hint)}`);
  };

  it('is a warning after ten minutes in one stage, which says how to end it', () => {
    expect(stalled({})).toEqual([
      'node2 has held the turn to redeploy DB for 11 min, and its command has been running for 10 min. It reports that redeploy is process 100 on runner, and its command is process 101. To end the turn, run "kill 101 $(pgrep -P 101)" there, with -9 if necessary. Make sure that nothing else of the command keeps running.',
    ]);
    expect(stalled({ stage: 'checks' })).toEqual([expect.stringContaining('run "kill 100" there.')]);
    expect([stalled({ stageSeconds: 599 }), stalled({}, 'waiting'), stalled({}, 'failed')]).toEqual([
      [],
      [],
      [],
    ]);
  });

  it.each([
    { commandPid: -1 },
    { commandPid: 0 },
    { commandPid: 1 },
    { machine: '$(id)' },
    { machine: '-x' },
  ])('gets no advice from a report with %j', (report) =>
    expect(stalled(report)).toEqual([expect.stringContaining('find redeploy with "pgrep')]),
  );

  it.each<[string, string, Instance[], string[]]>([
    ['is a note after the withdrawal', 'turn', [['passes']], ['service-redeploying']],
    ['excuses the instance that is starting', 'turn', [['passes'], ['fails']], ['service-redeploying']],
    [
      'excuses no other host',
      'turn',
      [['fails'], ['passes']],
      ['check-critical', 'name-degraded', 'service-redeploying'],
    ],
    [
      'excuses nothing while it waits',
      'waiting',
      [['passes'], ['fails']],
      ['check-critical', 'name-degraded', 'service-redeploying'],
    ],
    [
      'excuses nothing once it has failed',
      'failed',
      [['passes'], ['fails']],
      ['check-critical', 'name-degraded'],
    ],
    ['is void on a failed node', 'turn', [['passes'], ['node-failed']], ['name-degraded']],
    [
      'hides no name that is down',
      'turn',
      [['paused'], ['fails']],
      ['check-critical', 'name-down', 'service-maintenance', 'service-redeploying'],
    ],
  ])('%s', (_title, phase, all, expected) => expect(codes(phase, ...all)).toEqual(expected));
});
