/** The decisions of a container's Restart and Stop: the order of the hosts, when `redeploy` runs, and what is said first. */
import { expect, it } from 'vitest';
import {
  type Interruption,
  type Listed,
  planRestart,
  planStop,
  type Running,
  type Surroundings,
} from '../../../src/main/operations/start-container/interruption.js';
import { english, msg } from '../../../src/shared/text/index.js';

/** @param service with its tag in front, as in `primary.db` */
function instance(host: string, service: string, id = service): Listed {
  const [name = '', ...tags] = service.split('.').reverse();
  return { datacenter: 'dc1', node: host, id, service: name, tags };
}

const running = (host: string, services: string[], more: Partial<Running> = {}): [Running] => [
  {
    ...{ host, node: host, datacenter: 'dc1', id: `${host}-id`, name: 'app', group: 'shop-app' },
    instances: services.map((service) => instance(host, service)),
    ...{
      canRedeploy: true,
      isRemovedOnStop: false,
      startsWithDocker: false,
      visitedPorts: [],
      dependents: [],
    },
    ...more,
  },
];

const around = (healthy: Listed[], more: Partial<Surroundings> = {}): Surroundings => ({
  ...{ healthy, warning: [], inMaintenance: [], unread: [], isExpected: () => false },
  ...more,
});

const UNREAD = { unread: [{ key: 'catalog dc1', kind: 'unread', message: msg`unread` }] } as const;
const [WEB_A, WEB_B] = [instance('a', 'web'), instance('b', 'web')];
const BOTH = [running('a', ['web']), running('b', ['web'])];

const outline = ({ turns, rivals }: Interruption): string[] => [
  ...turns.map(({ containers: [{ host }], redeploy }) =>
    redeploy ? `${host}: redeploy ${redeploy.last ? '--last ' : ''}${redeploy.services}` : `${host}: docker`,
  ),
  ...rivals.map(({ key }) => key),
];

it.each<[string, [Running][], Surroundings, string[]]>([
  ['two healthy hosts', BOTH, around([WEB_A, WEB_B]), ['a: redeploy web', 'b: redeploy web']],
  [
    'a proxy that visitors reach on both hosts',
    ['a', 'b'].map((host) => running(host, ['web'], { visitedPorts: ['443'] })),
    around([WEB_A, WEB_B]),
    ['a: redeploy web', 'b: redeploy web', 'visitors a 443', 'visitors b 443'],
  ],
  [
    'an instance whose peer warns',
    [running('a', ['web'])],
    around([WEB_A], { warning: [WEB_B] }),
    ['a: docker', 'direct a'],
  ],
  ['a failing host first', BOTH, around([WEB_A]), ['b: redeploy web', 'a: redeploy web']],
  ['no healthy instance', BOTH, around([]), ['a: docker', 'b: docker', 'down a web', 'down b web']],
  ['the only instance', [running('a', ['web'])], around([WEB_A]), ['a: docker', 'down a web']],
  [
    'an instance whose peer is in another datacenter',
    [running('a', ['web'])],
    around([WEB_A, { ...WEB_B, datacenter: 'dc2' }]),
    ['a: docker', 'down a web'],
  ],
  [
    'a replica beside another on its host',
    [running('a', ['web'])],
    around([WEB_A, instance('a', 'web', 'second')]),
    ['a: docker', 'direct a'],
  ],
  [
    'the only instance with a tag',
    [running('a', ['primary.db'])],
    around([instance('a', 'primary.db'), instance('b', 'replica.db')]),
    ['a: redeploy db', 'down a primary.db'],
  ],
  [
    'a container with a service that only it has',
    [running('a', ['web', 'admin'])],
    around([WEB_A, WEB_B, instance('a', 'admin')]),
    ['a: redeploy --last web,admin', 'down a admin'],
  ],
  [
    'a host without redeploy',
    [running('a', ['web'], { canRedeploy: false })],
    around([WEB_A, WEB_B]),
    ['a: docker', 'direct a'],
  ],
  [
    'an instance in maintenance',
    [running('a', ['web'])],
    around([WEB_B], { inMaintenance: [WEB_A] }),
    ['a: docker', 'direct a'],
  ],
  [
    'an unread catalog',
    [running('a', ['web'])],
    around([], UNREAD),
    ['a: docker', 'direct a', 'catalog dc1'],
  ],
  [
    'a worker whose network is shared',
    [running('a', [], { dependents: ['torrent'] })],
    around([]),
    ['a: docker', 'down a app', 'network a-id'],
  ],
])('restarts %s', (_title, hosts, surroundings, expected) => {
  expect(outline(planRestart(hosts, surroundings))).toEqual(expected);
});

it.each<[string, [Running], Surroundings, string[]]>([
  ['one of two instances', running('a', ['web']), around([WEB_A, WEB_B]), ['stop a-id']],
  [
    'an instance whose peer warns',
    running('a', ['web']),
    around([WEB_A], { warning: [WEB_B] }),
    ['stop a-id'],
  ],
  ['the last instance', running('a', ['web']), around([WEB_A]), ['last web', 'stop a-id']],
  [
    'an instance of an unread catalog',
    running('a', ['web']),
    around([], UNREAD),
    ['stop a-id', 'catalog dc1'],
  ],
  [
    'an expected worker',
    running('a', []),
    around([], { isExpected: (name) => name === 'shop-app' }),
    ['expected shop-app', 'stop a-id'],
  ],
])('asks before it stops %s', (_title, containers, surroundings, keys) => {
  expect(outline(planStop([containers], surroundings))).toEqual(['a: docker', ...keys]);
});

it('does not promise that a container with restart: always stays stopped', () => {
  const { rivals } = planStop([running('a', [], { startsWithDocker: true })], around([]));
  expect(rivals.map(({ message }) => english(message))).toEqual([
    expect.stringContaining('starts again when Docker'),
  ]);
});

it('says that a stop deletes a container that was started with --rm', () => {
  const { rivals } = planStop([running('a', [], { isRemovedOnStop: true })], around([]));
  expect(rivals.map(({ message }) => english(message))).toEqual([expect.stringContaining('will delete')]);
});
