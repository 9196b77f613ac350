/** The decisions of `redeploy`. tests/integration/applications/redeploy.test.ts shows their effect on hosts. */

import { readFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { AgentCheck, HealthEntry } from '../../../src/registrar/agent.js';
import { Mapper } from '../../../src/registrar/mapper.js';
import { Caller, LEASE_MS } from '../../../src/registrar/redeploy/caller.js';
import { Hold } from '../../../src/registrar/redeploy/hold.js';
import { type Instance, instancesOf, isUndecided } from '../../../src/registrar/redeploy/instances.js';
import { type Claim, claimService, claimsIn, Queue } from '../../../src/registrar/redeploy/queue.js';
import { pendingIn, type Release } from '../../../src/registrar/redeploy/release.js';
import { parseRequest, UsageError } from '../../../src/registrar/redeploy/request.js';
import {
  healthyElsewhere,
  obstacleOf,
  type Survey,
  servingIn,
  tagsOnlyHere,
} from '../../../src/registrar/redeploy/survey.js';
import type {
  InspectedContainer,
  ServiceDefinition,
} from '../../../src/shared/capabilities/registrar/labels/types.js';
import { claimId } from '../../../src/shared/values/claims.js';
import { container, type Run } from '../container-labels/container.js';
import { duplexOf } from './duplex.js';

const SETTINGS = { node: 'n1', address: '10.0.0.1', agent: '', dockerSocket: '', statusFile: '' };

const web = (run: Run = {}, name = 'web') =>
  container(name, { ...run, labels: { SERVICE_NAME: 'web', SERVICE_CHECK_HTTP: '/', ...run.labels } });
const defined = (...running: InspectedContainer[]) =>
  instancesOf(new Mapper(SETTINGS).services(running), running);
const ofNode = (CheckID: string, Status = 'critical'): AgentCheck => ({ CheckID, ServiceID: '', Status });

function entry(
  node: string,
  service: ServiceDefinition,
  Status: string,
  more: AgentCheck[] = [],
  Output = 'said',
): HealthEntry {
  const own = service.Checks.map(({ CheckID, Notes = '' }) => ({
    CheckID,
    ServiceID: service.ID,
    Status,
    Output,
    Notes,
  }));
  return {
    Node: { Node: node },
    Service: { ...service, Service: service.Name, CreateIndex: 5, ModifyIndex: 6 },
    Checks: [...more, ...own],
  };
}

/** Returns the survey of a host whose agent and catalog agree. */
function survey(
  instances: readonly Instance[],
  status: string,
  more: AgentCheck[] = [],
  output?: string,
): Survey {
  const here = instances.map(({ service }) => entry('n1', service, status, more, output));
  const agent = {
    services: here.map(({ Service }) => Service),
    checks: here.flatMap(({ Checks }) => Checks),
  };
  return { name: 'web', node: 'n1', instances, agent, here, visible: here };
}

const [OLD] = defined(web({ labels: { SERVICE_TAGS: 'primary,v1,a=b' } })) as [Instance];

describe('the arguments', () => {
  it('have defaults, and name each service once', () => {
    expect(parseRequest(['web,api,Web'])).toEqual({
      services: ['Web', 'api'],
      waitMs: 10_000,
      timeoutMs: 120_000,
      last: false,
      startFirst: false,
    });
    expect(parseRequest(['--wait=0.5', 'web', '--timeout=2m', '--last'])).toMatchObject({
      waitMs: 500,
      timeoutMs: 120_000,
      last: true,
    });
  });

  it.each([
    'web,',
    '../x',
    'my.web',
    'consul',
    'web --wait=',
    'web --wait=-1',
    'web --wait=soon',
    'web --timeout=0',
    'web --force',
    'web --last=no',
  ])('are refused as "%s"', (line) => expect(() => parseRequest(line.split(' '))).toThrow(UsageError));
});

describe('the queue', () => {
  const claim = (node: string, ticket: number, change: Partial<Claim> = {}): Claim => ({
    ...{ id: node, node, service: 'web', phase: 'waiting', ticket, moves: '0', modifyIndex: ticket },
    ...change,
  });

  it.each([
    ['an earlier ticket', claim('n2', 9), ['n2'], undefined],
    ['a later ticket', claim('n2', 11), [], undefined],
    ['a later host that runs its fix at once', claim('n2', 11, { phase: 'turn' }), ['n2'], undefined],
    [
      'a turn that failed after this host joined',
      claim('n2', 9, { phase: 'failed', modifyIndex: 12 }),
      [],
      'n2',
    ],
    ['a turn that had failed before', claim('n2', 5, { phase: 'failed', modifyIndex: 8 }), [], undefined],
  ])('judges %s', (_title, other, ahead, failed) => {
    expect(new Queue(10).read([other], 10, 0)).toMatchObject({ ahead, failed });
  });

  it('lets exactly one of two hosts go first, however their claims on two services interleave', () => {
    const [a, b] = [claim('a', 4), claim('b', 3)];
    expect([new Queue(4).read([b, b], 4, 0).ahead, new Queue(3).read([a, a], 3, 0).ahead]).toEqual([
      ['b'],
      [],
    ]);
  });

  it('moves with the progress of the hosts ahead, and drops a claim that is not renewed', () => {
    const queue = new Queue(10);
    const read = (change: Partial<Claim>, now: number) => queue.read([claim('n2', 9, change)], 10, now);
    expect(read({}, 0).hasMoved).toBe(true);
    expect(read({ modifyIndex: 20 }, 20_000)).toMatchObject({ hasMoved: false, ahead: ['n2'] });
    expect(read({ modifyIndex: 21, moves: '1' }, 40_000)).toMatchObject({ hasMoved: true, ahead: ['n2'] });
    expect(read({ modifyIndex: 21, moves: '1' }, 70_000).ahead).toEqual([]);
  });

  it('knows only its own wait for a host that reports nothing', () => {
    const queue = new Queue(10);
    const read = (modifyIndex: number, now: number) =>
      queue.read([claim('n2', 9, { phase: 'turn', modifyIndex })], 10, now).turn?.report;
    expect([read(20, 0), read(21, 25_000)]).toEqual([
      { turnSeconds: 0, stageSeconds: 0 },
      { turnSeconds: 25, stageSeconds: 25 },
    ]);
  });

  it('reads the claims that a hold makes, except those of a failed node', () => {
    const hold = new Hold(['web']);
    const read = (more: AgentCheck[]) =>
      claimsIn([OLD.service, ...hold.claims([OLD], '')].map((one) => entry('n2', one, 'critical', more)));
    expect(read([ofNode('_node_maintenance')])).toMatchObject([{ node: 'n2', phase: 'waiting', ticket: 5 }]);
    hold.claim.ticket = 7;
    expect(read([])).toMatchObject([{ ticket: 7 }]);
    expect(read([ofNode('serfHealth')])).toEqual([]);
  });
});

describe('a hold', () => {
  it('withdraws a container until it is restarted, which then starts as critical', () => {
    const hold = new Hold(['WEB']);
    hold.claim.phase = 'turn';
    hold.withdrawn = [OLD];
    const restarted = defined(
      web({ startedAt: 'later', labels: { SERVICE_CHECK_INITIAL_STATUS: 'passing' } }),
    );
    expect(hold.apply([OLD, ...restarted]).map(({ service }) => service.Checks[0]?.Status)).toEqual([
      'critical',
    ]);
  });

  it('reports progress in every stage but the command, and keeps a failure unchanged', () => {
    const hold = new Hold(['web']);
    const after = (step: () => void) => {
      step();
      hold.beat();
      return [hold.claim.beat, hold.claim.moves];
    };
    const stay = () => undefined;
    const steps = [
      stay,
      () => hold.enter('withdrawal'),
      stay,
      () => hold.enter('command'),
      stay,
      () => hold.fail(),
    ];
    expect(steps.map(after)).toEqual([
      [1, 0],
      [2, 1],
      [3, 2],
      [4, 3],
      [5, 3],
      [5, 3],
    ]);
  });

  it('has IDs that no container can take', () => {
    expect(defined(web({ labels: { SERVICE_ID: claimId('0'.repeat(16), 0) } }))).toEqual([]);
  });
});

describe('an instance here', () => {
  it.each([
    ['passes', survey([OLD], 'passing'), 1],
    ['warns', survey([OLD], 'warning'), 1],
    ['fails', survey([OLD], 'critical'), 0],
    ['is on a node in maintenance', survey([OLD], 'passing', [ofNode('_node_maintenance')]), 0],
    [
      'fails only at its agent so far',
      { ...survey([OLD], 'critical'), here: survey([OLD], 'passing').here },
      1,
    ],
    ['passes only at its agent so far', { ...survey([OLD], 'passing'), here: [] }, 1],
  ])('that %s gets requests, or not', (_title, found, serving) => {
    expect(servingIn(found)).toHaveLength(serving);
  });

  it('may still enter DNS until its check has run', () => {
    const agents = [survey([], ''), survey([OLD], 'critical', [], ''), survey([OLD], 'critical')];
    expect(agents.map(({ agent }) => isUndecided(agent, OLD))).toEqual([true, true, false]);
  });

  it('is refused if it is foreign, in maintenance or hidden', () => {
    const good = survey([OLD], 'passing');
    const paused = {
      CheckID: `_service_maintenance:${OLD.service.ID}`,
      ServiceID: OLD.service.ID,
      Status: 'critical',
    };
    const foreign = [{ ID: 'own', Service: 'Web', Address: '' }];
    expect(obstacleOf(good)).toBeUndefined();
    expect(obstacleOf({ ...good, agent: { ...good.agent, services: foreign } })).toContain(
      'own of web was not registered',
    );
    expect(obstacleOf(survey([OLD], 'passing', [paused]))).toContain('is in maintenance');
    expect(obstacleOf({ ...good, visible: [] })).toContain('ACLs hide web');
    expect(obstacleOf({ ...good, instances: [], visible: [] })).toBeUndefined();
  });

  it('can leave only for one on another node that passes every check', () => {
    const other = { ...OLD.service, Tags: ['V1'] };
    const visible = [
      entry('N1', other, 'passing'),
      entry('n2', other, 'warning'),
      entry('n3', other, 'passing', [ofNode('serfHealth')]),
      entry('n4', { ...other, ID: claimId('0'.repeat(16), 0) }, 'passing'),
      entry('n5', other, 'passing'),
    ];
    const found = { ...survey([OLD], 'passing'), visible };
    expect(healthyElsewhere(found).map(({ Node }) => Node.Node)).toEqual(['n5']);
    expect(tagsOnlyHere(found)).toEqual(['primary']);
  });
});

describe('a release', () => {
  const next = web({}, 'next');
  const fresh = defined(next);
  const view = (...running: InspectedContainer[]) => ({
    running,
    stopping: [],
    unsettled: new Set<string>(),
    errors: new Map(),
  });
  const pending = (change: Partial<Release>) =>
    pendingIn({
      surveys: [survey(fresh, 'passing')],
      expected: ['web'],
      ended: [],
      isNew: () => true,
      view: view(next),
      options: SETTINGS,
      ...change,
    });
  const crash = (one: InspectedContainer, code = 3, requested = false) => [
    { container: one, exit: { at: 0, requested, code, streak: 1 } },
  ];
  const api = { ...survey([], ''), name: 'api' };

  it.each<[string, Partial<Release>]>([
    ['its instance passes', {}],
    ['its node is in maintenance', { surveys: [survey(fresh, 'passing', [ofNode('_node_maintenance')])] }],
    ['a named service was never here', { surveys: [survey(fresh, 'passing'), api] }],
    ['its container has recovered from a crash', { ended: crash(next) }],
    ['the command has stopped a container again', { ended: crash(web({}, 'canary'), 137, true) }],
    ['a container of something else has failed', { ended: crash(container('job')) }],
    [
      'a one-off container has failed',
      { ended: crash(web({ labels: { 'com.docker.compose.oneoff': 'True' } }, 'run')) },
    ],
  ])('passes if %s', (_title, change) => expect(pending(change)).toEqual([]));

  it.each<[string, Partial<Release>]>([
    ['does not pass its check: said', { surveys: [survey(fresh, 'warning')] }],
    ['it has no result yet', { surveys: [survey(fresh, 'critical', [], '')] }],
    ['the catalog does not show', { surveys: [{ ...survey(fresh, 'passing'), here: [] }] }],
    [
      'is not registered',
      {
        surveys: [
          { ...survey([OLD], 'passing'), instances: [{ ...OLD, container: { id: 'new', name: 'web' } }] },
        ],
      },
    ],
    [
      'has the label SERVICE_NAME=api',
      { surveys: [survey(fresh, 'passing'), api], expected: ['web', 'api'] },
    ],
    ['has the label SERVICE_NAME=web', { surveys: [survey([], '')], expected: [], view: view() }],
    [
      'provides web-80, web-81, but not web',
      { surveys: [survey([], '')], view: view(web({ ports: { '80/tcp': 1, '81/tcp': 2 } })) },
    ],
  ])('waits with "%s"', (text, change) =>
    expect(pending(change)).toEqual([{ text: expect.stringContaining(text) }]),
  );

  it('shows no remains of a body that the check does not store', () => {
    const surveys = [survey(fresh, 'critical', [], 'HTTP GET http://10.0.0.1/: 404 Not Found Output: \n')];
    expect(pending({ surveys })[0]?.text).toMatch(/404 Not Found$/);
  });

  it('fails at once for a replica that has crashed, unless Docker restarts it', () => {
    const replica = web({}, 'second');
    const text = expect.stringContaining('second exited with code 3');
    expect(pending({ ended: crash(replica) })).toEqual([{ text, isFinal: true, isUrgent: true }]);
    expect(pending({ ended: crash(replica), view: view(next, replica) })).toEqual([
      { text, isFinal: false, isUrgent: true },
    ]);
  });

  it('waits after an exit without an error while another container is being inspected', () => {
    const ended = crash(web({}, 'migration'), 0);
    const surveys = [survey([], '')];
    expect(pending({ ended, surveys, view: view() })).toMatchObject([{ isFinal: true }]);
    const inspecting = { ...view(), unsettled: new Set([next.Id]) };
    expect(pending({ ended, surveys, view: inspecting })).toMatchObject([{ isFinal: false }]);
  });

  it('is not failed by the invalid label of an older container, or of another service', () => {
    const labels = { SERVICE_CHECK_HTTP: 'up' };
    expect(pending({ view: view(next, web({ labels }, 'older')), isNew: (id) => id === next.Id })).toEqual(
      [],
    );
    const other = container('api', { labels: { ...labels, SERVICE_NAME: 'api' }, ports: { '80/tcp': 81 } });
    expect(pending({ view: view(next, other) })).toEqual([]);
  });
});

describe('the lease', () => {
  afterEach(() => vi.useRealTimers());

  function connected() {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const [input, output] = [new PassThrough(), new PassThrough()];
    const caller = new Caller(duplexOf(input, output));
    return { caller, input, printed: async () => (await output.toArray()).join('') };
  }

  it('lasts while the program renews it', async () => {
    const { caller, input, printed } = connected();
    for (let turn = 0; turn < 3; turn++) {
      vi.advanceTimersByTime(LEASE_MS - 1);
      input.write('renew\nready\n');
      expect(await caller.next()).toBe('ready');
    }
    vi.advanceTimersByTime(LEASE_MS);
    await expect(caller.ready()).rejects.toThrow();
    expect(await printed()).toMatch(/^warn The lease has expired.*\nexit 1\n$/);
  });

  it('ends with the connection, also during the command', async () => {
    const { caller, input } = connected();
    const running = caller.run(() => undefined);
    input.end();
    await expect(running).rejects.toThrow();
  });

  it('keeps a check’s output from giving orders', async () => {
    const { caller, printed } = connected();
    caller.warn('a\nrun\r\u001b[2Jb');
    caller.exit(1);
    expect(await printed()).toBe('warn a run [2Jb\nexit 1\n');
  });
});

describe('the claims that release 0db2500a5 registered', () => {
  /** The answer of /v1/health/service/web while node1 has the turn, or after it has failed. node2 waits in both. */
  function stored(phase: string): HealthEntry[] {
    const file = `../../fixtures/stored-by/0db2500a5/redeploy/health-${phase}.json`;
    return JSON.parse(readFileSync(new URL(file, import.meta.url), 'utf8'));
  }

  it.each([
    ['turn', { ahead: ['node1', 'node2'], failed: undefined }],
    ['failed', { ahead: ['node2'], failed: 'node1' }],
  ] as const)('are obeyed, and written in the same way: %s', (phase, queue) => {
    const claims = claimsIn(stored(phase));
    expect(claims).toMatchObject([
      { node: 'node1', phase, ticket: 73, moves: '0' },
      { node: 'node2', phase: 'waiting', ticket: 77, moves: '1' },
    ]);
    expect(new Queue(78).read(claims, 78, 0)).toMatchObject(queue);

    const id = claimId('dde59bbda026d654', 0);
    const state = { phase, ticket: 73, beat: phase === 'turn' ? 1 : 3, moves: 0 };
    const { Name, Checks, ...service } = claimService(
      id,
      'web',
      { Address: '198.19.134.11', Port: 8080 },
      state,
    );
    const found = stored(phase).find(({ Service }) => Service.ID === id);
    expect(found?.Service).toMatchObject({ ...service, Service: Name });
    expect(found?.Checks.slice(1)).toMatchObject(
      Checks.map(({ CheckID, Name, Notes, Status }) => ({ CheckID, Name, Notes, Status })),
    );
  });
});
