/** The decisions of Start: which container it accepts, when it asks first, and what it reports afterwards. */
import type { ContainerInspectInfo } from 'dockerode';
import { expect, it } from 'vitest';
import { judgeContainer, judgeLookup } from '../../../src/main/operations/start-container/answer.js';
import { judgeTarget } from '../../../src/main/operations/start-container/crashed.js';
import { define } from '../../../src/main/operations/start-container/definition.js';
import { rivalsIn } from '../../../src/main/operations/start-container/rivals.js';
import { runningIn } from '../../../src/main/operations/start-container/running.js';
import { takeTurns } from '../../../src/main/operations/start-container/turns.js';
import { mappingOptions } from '../../../src/shared/capabilities/registrar/desired/container.js';
import { mapContainers } from '../../../src/shared/capabilities/registrar/labels/mapping.js';
import type {
  ContainerService,
  HostContainers,
  ListedContainer,
} from '../../../src/shared/capabilities/registrar/live/containers.js';
import { toEnvelope } from '../../../src/shared/errors.js';
import type { LookupResult } from '../../../src/shared/live/index.js';
import type { Rival } from '../../../src/shared/operations/start-container/types.js';
import { complete, partial, unavailable } from '../../../src/shared/reading.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { container, idOf } from '../container-labels/container.js';
import { threeServers } from '../plan/fixture.js';

const topology = threeServers();
const TARGET = { host: 'docker01', id: idOf('db'), name: 'db' };

interface Found extends Partial<Omit<ContainerInspectInfo['State'], 'Health'>> {
  readonly Id?: string;
  readonly Name?: string;
  readonly labels?: Record<string, string>;
  /** The registrar saw a request to stop it. */
  readonly requested?: boolean;
}

function hostWith({ labels = { SERVICE_NAME: 'db' }, requested = false, Id, Name, ...state }: Found) {
  const base = container('db', { labels });
  const State = {
    Status: 'exited',
    Running: false,
    ExitCode: 1,
    StartedAt: '2026-01-01T00:00:00Z',
    ...state,
  };
  const one = {
    ...base,
    Id: Id ?? base.Id,
    Name: Name ?? base.Name,
    State,
    RestartCount: 0,
    HostConfig: { ...base.HostConfig, PortBindings: { '80/tcp': [{ HostPort: '8080' }] } },
  };
  const options = {
    ...mappingOptions(topology, { node: 'node1', advertise: '192.0.2.1' }),
    isBridged: () => true,
    registered: new Set<string>(),
  };
  const exit = { at: Date.parse(State.StartedAt) + 1, requested, code: State.ExitCode, streak: 1 };
  const status = { startedAt: 0, writtenAt: 0, services: 0, containers: {}, exits: { [one.Id]: exit } };
  const all = [one as unknown as ContainerInspectInfo];
  const mappings = mapContainers([one], options);
  return { containers: { all, inspected: [one], options, agent: 'consul01', mappings }, status };
}

it('knows the services of a container that is stopped between two of its starts', () => {
  const { containers } = hostWith({ Status: 'restarting', Running: true, Restarting: true });
  expect(runningIn(containers, TARGET, []).instances).toMatchObject([{ id: 'node1:db:80', service: 'db' }]);
});

it.each([
  [['80', '443'], ['80']],
  [['8080'], []],
])('finds the ports that visitors use if %j are open', (open, expected) => {
  const { containers } = hostWith({ Status: 'running', Running: true });
  const Ports = {
    '80/tcp': [{ HostIp: '0.0.0.0', HostPort: '80' }],
    '443/tcp': [{ HostIp: '127.0.0.1', HostPort: '443' }],
    '9000/tcp': null,
  };
  const all = containers.all.map(
    (one) => ({ ...one, NetworkSettings: { Ports } }) as unknown as ContainerInspectInfo,
  );
  expect(runningIn({ ...containers, all }, TARGET, open).visitedPorts).toEqual(expected);
});

function verdict(state: Found): string {
  const { containers, status } = hostWith(state);
  try {
    const found = judgeTarget(TARGET, containers, status);
    return typeof found === 'string'
      ? found
      : `${found.hasCrashed ? '' : 'stopped '}${found.services} ${found.instances}`;
  } catch (error) {
    return english(toEnvelope(error).message);
  }
}

it.each<[string, Found, string]>([
  ['has crashed', {}, 'db node1:db:80'],
  ['could not be started', { Status: 'created', Error: 'the port is in use' }, 'db node1:db:80'],
  ['runs again', { Status: 'running', Running: true }, 'running'],
  ['was removed', { Id: idOf('web'), Name: '/web' }, 'the container db no longer exists'],
  ['was replaced', { Id: idOf('new') }, 'another container has replaced db'],
  [
    'is being restarted',
    { Status: 'restarting', Running: true, Restarting: true },
    'Docker is already restarting db',
  ],
  ['was stopped', { requested: true }, 'stopped db node1:db:80'],
  ['has finished', { ExitCode: 0 }, 'stopped db node1:db:80'],
  [
    'is paused',
    { Status: 'paused', Running: true, Paused: true, ExitCode: 0 },
    'the container db cannot be started',
  ],
  ['is a crashed worker', { labels: {} }, 'worker'],
  ['is a stopped worker', { labels: {}, requested: true }, 'worker'],
  ['was a one-off job', { labels: { 'com.docker.compose.oneoff': 'True' }, ExitCode: 0 }, 'worker'],
  ['is Raftyard’s', { labels: { SERVICE_NAME: 'db', 'raftyard.cluster': 'a' } }, 'Raftyard manages db'],
  [
    'belongs to Swarm',
    { labels: { SERVICE_NAME: 'db', 'com.docker.swarm.task.id': 'a' } },
    'the container db is a Swarm task',
  ],
])('judges a container that %s', (_title, found, expected) => expect(verdict(found)).toBe(expected));

const service = (more: Partial<ContainerService> = {}): ContainerService => ({
  ...{ id: 'db-2', name: 'db', address: '', port: 80, tags: [], status: 'passing', checkCount: 1 },
  ...more,
});
const listed = (more: Partial<ListedContainer> = {}): ListedContainer => ({
  ...{ id: TARGET.id, name: 'db', image: '', state: 'running', services: [service()], refused: false },
  ...more,
});
const host = (more: Partial<HostContainers>): HostContainers => ({
  ...{ host: 'docker02', node: 'node2', datacenter: 'dc1', registrar: 'running', containers: [], stale: [] },
  ...more,
});

const SUBJECT = { id: TARGET.id, node: 'node1', services: ['db'], instances: ['db-1'] };
const on = (node: string, id: string) => ({ node, id, service: 'db' });
const other = host({ containers: [listed({ id: 'b' })] });

type Catalog = Parameters<typeof rivalsIn>[2][number]['instances'];

it.each<[string, HostContainers, Catalog, string[]]>([
  ['only its own stale instance', host({}), complete([on('node1', 'db-1')]), []],
  [
    'another crashed container',
    host({ containers: [listed({ id: 'b', state: 'exited' })] }),
    complete([]),
    [],
  ],
  ['a registered container', other, complete([on('node2', 'db-2')]), ['container b']],
  ['a container that the catalog lacks', other, complete([]), ['container b']],
  ['an instance that is no container', host({}), complete([on('node3', 'db-1')]), ['instance node3 db-1']],
  ['a host that cannot be read', host({ registrar: 'unknown' }), complete([]), ['host docker02']],
  ['a catalog that cannot be read', host({}), unavailable({ cause: 'failed', reason: 'x' }), ['catalog dc1']],
  ['a filtered catalog', host({}), partial([], { cause: 'filtered', reason: 'x' }), ['catalog dc1']],
])('decides whether to ask beside %s', (_title, listing, instances, keys) => {
  expect(rivalsIn(SUBJECT, [listing], [{ datacenter: 'dc1', instances }]).map(({ key }) => key)).toEqual(
    keys,
  );
});

it.each([
  [[], [], false, 0],
  [['a'], [], true, 0],
  [['a'], ['a'], false, 2],
  [['a', 'b'], ['a'], true, 0],
])('with the instances %j and a confirmation of %j, asks: %s', async (keys, confirmed, asks, effects) => {
  const rivals = keys.map((key): Rival => ({ key, kind: 'instance', message: msg`${key}` }));
  const { begin, confirmation } = define(topology, { change: 'start', targets: [TARGET], confirmed });
  const early = await begin?.({ runs: false, rivals }, undefined as never);
  expect(early?.ended).toEqual(asks ? { state: 'needs-confirmation', rivals } : undefined);
  // A production cluster asks for its name only once the start is to happen beside another instance.
  expect(typeof confirmation === 'function' && confirmation({ runs: false, rivals })).toHaveLength(effects);
});

it('says whose turn it is before it connects to that host', async () => {
  const connector = { connect: () => Promise.reject(new Error('no route')) };
  const turns = [TARGET, { ...TARGET, host: 'docker02' }].map((one) => ({ containers: [one] }));
  const said: string[] = [];
  const access = { topology, context: { connector } };
  const restart = takeTurns(access as never, 'restart', turns as never, (one) => said.push(english(one)));
  await expect(restart).rejects.toThrow('no route');
  expect(said).toEqual(['Now on docker01 (1 of 2)']);
});

const serving = (more: Partial<ContainerService>) => ({
  containers: [listed({ services: [service(more)] })],
});

it.each<[string, Partial<HostContainers>, string]>([
  ['cannot be read', { registrar: 'unknown' }, 'unknown'],
  ['is gone', {}, 'ended'],
  ['crashes again', { containers: [listed({ crash: { cause: 'failed', exitCode: 3 } })] }, 'ended'],
  ['finishes', { containers: [listed({ state: 'exited' })] }, 'ended'],
  ['has no service', { containers: [listed({ services: [] })] }, 'silent'],
  ['is a worker', { containers: [listed({ services: [], worker: true })] }, 'answers'],
  ['is a job', { containers: [listed({ state: 'exited', exitCode: 0, worker: true })] }, 'answers'],
  ['has no agent', serving({ status: 'unknown' }), 'unknown'],
  ['is not registered', serving({ status: 'unregistered' }), 'silent'],
  ['fails its check', serving({ status: 'critical' }), 'silent'],
  ['passes its check', serving({}), 'lookup'],
])('follows a started container that %s', (_title, listing, state) => {
  const judged = judgeContainer(TARGET, host(listing));
  expect('state' in judged ? judged.state : 'lookup').toBe(state);
});

it.each([
  ['has it', { node: 'node2', inDns: true }, undefined, 'answers'],
  ['has only another instance', { node: 'node3', inDns: true }, undefined, 'silent'],
  ['hides it', { node: 'node2', inDns: false }, undefined, 'silent'],
  ['does not answer', { node: 'node2', inDns: false }, 'timeout', 'unknown'],
])('reports the name if DNS %s', (_title, instance, problem, state) => {
  const result = {
    name: 'db.service.consul',
    dns: { problem },
    instances: [{ id: 'db-2', whyNotDns: [], ...instance }],
  };
  expect(judgeLookup('node2', service(), result as unknown as LookupResult).state).toBe(state);
});
