/** What a card lists of its node. */
import { describe, expect, it } from 'vitest';
import { arrange } from '../../../../src/renderer/features/topology/canvas/arrange.js';
import { hasFoot } from '../../../../src/renderer/features/topology/canvas/card/card-rows.js';
import { compactTone, countText } from '../../../../src/renderer/features/topology/canvas/card/card-text.js';
import { footText, rowText } from '../../../../src/renderer/features/topology/canvas/card/row-text.js';
import { flowNodes, withOpened } from '../../../../src/renderer/features/topology/canvas/flow.js';
import { hostsInView, openedIn } from '../../../../src/renderer/features/topology/canvas/in-view.js';
import { LIST_CARD } from '../../../../src/renderer/features/topology/canvas/layout.js';
import type { View } from '../../../../src/renderer/features/topology/canvas/view.js';
import type { ListedContainer } from '../../../../src/shared/capabilities/registrar/live/containers.js';
import type { CheckStatus, LiveState } from '../../../../src/shared/live/index.js';
import type { FailedContainer } from '../../../../src/shared/live/survey.js';
import type { PortReach, Reach } from '../../../../src/shared/probes/reach.js';
import { complete } from '../../../../src/shared/reading.js';
import { english, msg } from '../../../../src/shared/text/index.js';
import { draftOf } from '../../../../src/shared/topology/draft.js';
import { failed, healthy, hostSurvey, liveStateOf, withReadings, withSurvey } from '../../live/fixture.js';

interface Instance {
  readonly name: string;
  readonly id?: string;
  readonly status?: CheckStatus | 'none';
  readonly node?: string;
}

const crashOf = (name: string, service = name): FailedContainer => ({
  id: `id-of-${name}`,
  name,
  kind: 'crash',
  exitCode: 1,
  message: msg`crashed`,
  services: [service],
  instances: [name],
});

/** Returns the live state of a cluster whose instances are on node1, unless they name another. */
function live(all: readonly Instance[], crashes: readonly FailedContainer[] = [], at = 'node1'): LiveState {
  const instances = all.map(({ name, id = name, node = at }) => ({
    service: name,
    id,
    node,
    address: '192.0.2.1',
    port: 80,
    tags: [],
  }));
  const checks = all.flatMap(({ name, id = name, node = at, status = 'passing' }) =>
    status === 'none' ? [] : { node, id, name, status, output: 'output', service: name, serviceId: id },
  );
  const seen = withReadings(healthy(), { instances: complete(instances), checks: complete(checks) });
  return liveStateOf(withSurvey(seen, { hosts: [hostSurvey(at, { failedContainers: complete(crashes) })] }));
}

const port = (number: number, reach: Reach, more: Partial<PortReach> = {}) => ({
  port: number,
  protocol: 'tcp',
  reach,
  openPorts: [],
  ...more,
});

const container = (name: string, more: Partial<ListedContainer> = {}): ListedContainer => ({
  id: `id-of-${name}`,
  name,
  image: 'image',
  state: 'running',
  services: [],
  refused: false,
  ...more,
});

const labeled = (name: string, reach: Reach, more: Partial<PortReach> = {}, id = name): ListedContainer =>
  container(id, {
    services: [{ ...port(80, reach, more), id, name, address: '192.0.2.1', tags: [], status: 'passing' }],
    ports: [port(80, reach, more)],
  });

const draftWith = (clients: number) =>
  draftOf({
    datacenters: [
      {
        name: 'dc1',
        nodes: Array.from({ length: 3 + clients }, (_, i) => ({
          name: `node${i + 1}`,
          host: `host-node${i + 1}`,
          role: i < 3 ? 'server' : 'client',
        })),
      },
    ],
  });

const AREAS = arrange(draftWith(1), {}, new Set(), true);

function viewOf(liveState: LiveState, read?: readonly ListedContainer[] | 'failed'): View {
  const place = { host: 'host-node1', node: 'node1', datacenter: 'dc1', registrar: 'running' } as const;
  const listing = typeof read === 'object' ? { ...place, containers: read, stale: [] } : read;
  const containers = new Map(listing === undefined ? [] : [[place.host, listing]]);
  return { liveState, hostPresence: 'present', hosts: [], doing: [], errors: {}, containers };
}

const cardsOf = (view: View, areas = AREAS) => flowNodes(areas, view).filter((node) => node.type === 'card');

function lines(...sources: Parameters<typeof viewOf>): string[] {
  const list = cardsOf(viewOf(...sources))[0]?.data.list;
  if (list === undefined) throw new Error('The card has no list.');
  const foot = hasFoot(list) ? [english(footText(list)[1])] : [];
  return [...list.rows.map((row) => rowText(row, english)), ...foot];
}

const named = (...names: readonly string[]): Instance[] => names.map((name) => ({ name }));

describe('a card', () => {
  it('lists the catalog’s services if it has no containers to read', () => {
    expect(
      lines(live([{ name: 'web' }, { name: 'api', status: 'none' }, { name: 'db', node: 'node2' }])),
    ).toEqual(['api.service.consul:80, No check', 'web.service.consul:80, Passing']);
  });

  it('lists failures first, then named services, and then a container without a label with its port', () => {
    const state = live([...named('api', 'db'), { name: 'web', status: 'critical' }], [crashOf('mailer')]);
    const read = [
      labeled('api', 'cluster'),
      labeled('db', 'addresses', { admitted: ['192.0.2.50'] }),
      labeled('web', 'cluster'),
      container('redis', { ports: [port(6379, 'network')] }),
      container('consul01', { own: true }),
    ];
    expect(lines(state, read)).toEqual([
      'mailer.service.consul, Crashed',
      'web.service.consul:80, Critical, private',
      'api.service.consul:80, Passing, private',
      'db.service.consul:80, Passing, private, and open to 192.0.2.50',
      'redis:6379, Running, open to the host’s networks',
    ]);
  });

  it('gives replicas one row, with the worst state, the widest reach and the crashed container', () => {
    const replicas = ['w-1', 'w-2'].map((id) => ({ name: 'worker', id }));
    const read = [
      labeled('worker', 'cluster', {}, 'w-1'),
      labeled('worker', 'network', {}, 'w-2'),
      ...['shop-cron-1', 'shop-cron-2'].map((name) =>
        container(name, { project: 'shop', composeService: 'cron' }),
      ),
      container('shop-cron-3'),
    ];
    const state = live(replicas, [crashOf('w-3', 'worker')]);
    expect(lines(state, read)).toEqual([
      'worker.service.consul:80, 3 instances, Crashed 1/3, open to the host’s networks',
      'shop-cron, 2 instances, Running',
      'shop-cron-3, Running',
    ]);
    expect(cardsOf(viewOf(state))[0]?.data.list?.rows[0]?.crash).toMatchObject({
      id: 'id-of-w-3',
      exitCode: 1,
    });
  });

  it('has a crashed worker among its failures, after a crashed service, and a stopped one last', () => {
    const read = [
      container('a-job', { state: 'exited', exitCode: 0 }),
      container('b-worker', { state: 'exited', crash: { cause: 'failed', exitCode: 1 } }),
    ];
    expect(lines(live(named('api'), [crashOf('web')]), read)).toEqual([
      'web.service.consul, Crashed',
      'b-worker, Crashed',
      'api.service.consul:80, Passing',
      'a-job, Stopped (code 0)',
    ]);
  });

  it('counts a container that keeps restarting once', () => {
    expect(lines(live(named('web'), [crashOf('web')]), [labeled('web', 'cluster')])).toEqual([
      'web.service.consul:80, Crashed',
    ]);
  });

  it.each([
    ['all passing', named('x', 'y'), [], '2 more, all passing'],
    ['one without a check', [{ name: 'x' }, { name: 'y', status: 'none' as const }], [], '2 more'],
    ['a stopped container', named('x'), [container('old', { state: 'exited' })], '2 more'],
  ])('has five rows, and sums up the rest: %s', (_, more, read, foot) => {
    const all = lines(live([...named('a', 'b', 'c', 'd', 'e'), ...more]), read);
    expect([all.length, all.at(-1)]).toEqual([6, foot]);
  });

  it('moves no other card and stays within its room, however many containers crash', () => {
    const services = named('a', 'b', 'c', 'd', 'e', 'f', 'g');
    const before = cardsOf(viewOf(live([])));
    for (const count of [0, 1, 2, 3, 7]) {
      const crashes = services.slice(0, count).map(({ name }) => crashOf(name));
      const cards = cardsOf(viewOf(live(services.slice(count), crashes)));
      expect(cards.map(({ position }) => position)).toEqual(before.map(({ position }) => position));
      expect(cards[0]?.height).toBeLessThanOrEqual(LIST_CARD.height);
    }
    expect(
      lines(
        live(
          [],
          services.map(({ name }) => crashOf(name)),
        ),
      ).at(-1),
    ).toBe('4 more, with failures');
  });

  it('is lower if nothing runs on its node', () => {
    const [busy, idle] = cardsOf(viewOf(live(named('web'))));
    expect([busy?.height, idle?.height]).toEqual([88, 54]);
  });
});

describe('what could not be read', () => {
  const web = live(named('web'));

  it.each<[string, readonly ListedContainer[]]>([
    ['the packet filter', [labeled('web', 'unknown')]],
    ['a host that may be a gateway', [labeled('web', 'cluster', { uncheckedHosts: ['docker02'] })]],
    ['its other sockets', [{ ...labeled('web', 'cluster'), portsUnknown: true }]],
  ])('is never private: %s', (_, read) => {
    expect(lines(web, read)).toEqual(['web.service.consul:80, Passing, access unknown']);
  });

  it('is never private: a replica that started after the read', () => {
    const two = live([{ name: 'web' }, { name: 'web', id: 'new' }]);
    expect(lines(two, [labeled('web', 'cluster')])[0]).toMatch(/access unknown$/);
  });

  it('is named if it is the host’s containers', () => {
    expect(lines(web, 'failed')).toEqual([
      'web.service.consul:80, Passing, access unknown',
      'The containers could not be read',
    ]);
  });

  it('is named if it is the catalog', () => {
    const unread = liveStateOf(withReadings(healthy(), { instances: failed('refused') }));
    expect(lines(unread)).toEqual(['The services could not be read']);
  });

  it('is never healthy', () => {
    const unread = withReadings(healthy(), {
      instances: complete([{ service: 'web', id: 'web', node: 'node1', address: '', port: 80, tags: [] }]),
      checks: failed('refused'),
    });
    const leaderless = { ...web, datacenters: web.datacenters.map((one) => ({ ...one, leader: null })) };
    for (const state of [{ ...web, staleSince: web.asOf }, liveStateOf(unread), leaderless])
      expect(lines(state)[0]).toBe('web.service.consul:80, Unknown');
    expect(cardsOf({ ...viewOf(web), watching: false })[0]?.data.list?.rows[0]?.state).toBe('unknown');
    // The host's agent says that it passes, but the catalog does not have it.
    expect(lines(live([]), [labeled('web', 'cluster')])).toEqual(['web.service.consul, Unknown, private']);
  });
});

it('never calls a service private while its container has another open port', () => {
  const db = labeled('db', 'cluster');
  const read = [{ ...db, ports: [...(db.ports ?? []), port(9187, 'internet')] }];
  expect(lines(live(named('db')), read)).toEqual(['db.service.consul:80, Passing, open to the internet']);
});

describe('with many clients', () => {
  const areas = arrange(draftWith(197), {}, new Set(), true);
  const view = viewOf(live(named('api', 'web'), [crashOf('mailer')], 'node4'));
  const opened = openedIn(areas, [{ kind: 'node', datacenter: 0, node: 3 }]);

  it('a compact card counts its instances, and turns red on a crash', () => {
    const [crashed, idle] = cardsOf(view, areas)
      .slice(3)
      .map(({ data }) => data);
    expect(crashed && [countText(crashed), compactTone(crashed)]).toEqual(['1/3', 'bad']);
    expect(idle && countText(idle)).toBe('');
  });

  it('the selected one opens its list, and keeps its size', () => {
    const closed = flowNodes(areas, view);
    const [changed, ...others] = withOpened(closed, opened, view).filter((node, i) => node !== closed[i]);
    expect(others).toEqual([]);
    expect(changed).toMatchObject({ height: 32, data: { list: { rows: [{ name: 'mailer' }, {}, {}] } } });
  });

  it('only the containers of full cards in view are read', () => {
    const whole = { x: 0, y: 0, width: 9000, height: 9000 };
    expect(hostsInView(areas, whole)).toEqual(['host-node1', 'host-node2', 'host-node3']);
    expect(hostsInView(areas, { ...whole, height: 100 }, opened)).toEqual(['host-node1', 'host-node4']);
    expect(hostsInView(areas, null)).toEqual([]);
  });
});
