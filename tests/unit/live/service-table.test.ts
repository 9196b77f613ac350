/** The rows, cells and versions of the Overview's table. */
import { describe, expect, it } from 'vitest';
import type {
  HostContainers,
  ListedContainer,
} from '../../../src/shared/capabilities/registrar/live/containers.js';
import { clusterWorkloads } from '../../../src/shared/capabilities/registrar/live/host-workloads.js';
import {
  type Cursor,
  chosenIn,
  detailsOf,
  moved,
} from '../../../src/shared/capabilities/registrar/live/table-choice.js';
import {
  columnsOf,
  type ReadHost,
  troubleOf,
} from '../../../src/shared/capabilities/registrar/live/table-columns.js';
import { rowsOf, searchedText } from '../../../src/shared/capabilities/registrar/live/table-rows.js';
import {
  cellText,
  columnNote,
  nameEnding,
  tableSummary,
} from '../../../src/shared/capabilities/registrar/live/table-text.js';
import type { Workload, WorkloadState } from '../../../src/shared/capabilities/registrar/live/workloads.js';
import { versionsOf } from '../../../src/shared/live/image-versions.js';
import type { LiveState } from '../../../src/shared/live/index.js';
import { widestReach } from '../../../src/shared/probes/reach-summary.js';
import { complete } from '../../../src/shared/reading.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { healthy, liveStateOf, withContainers, withReadings } from './fixture.js';

const digest = (letter: string): string => `sha256:${letter.repeat(64)}`;

describe('versions', () => {
  /** After the image come the letters of its registry digests. */
  const versions = (...images: string[]) =>
    versionsOf(
      images.map((text) => {
        const [image = '', ...letters] = text.split(' ');
        return { image, digests: letters.map(digest) };
      }),
    );

  it.each([
    [['web:1.4', 'web:1.5', 'web:1.4'], ['1.4', '1.5', '1.4'], 2],
    [['web', 'docker.io/library/web:latest'], ['latest', 'latest'], 1],
    [['hub:5000/web', 'hub:5000/web:2'], ['latest', '2'], 2],
    [['web a', 'web b', 'web'], ['latest@aaaaaaa', 'latest@bbbbbbb', 'latest'], 2],
    [['web a', 'web'], ['latest', 'latest'], 1],
    [['web a', 'web b', 'web b a'], ['latest', 'latest', 'latest'], 1],
    [[`web@${digest('a')}`, `web@${digest('b')}`], ['aaaaaaa', 'bbbbbbb'], 2],
    [[`web:1@${digest('a')}`, `web:1@${digest('b')}`], ['1@aaaaaaa', '1@bbbbbbb'], 2],
    [[`web:1@${digest('a')}`, 'web:1 a'], ['1', '1'], 1],
    [['shop/web:1', 'shop/canary:1'], ['web:1', 'canary:1'], 2],
    [['old/web:1', 'new/web:1'], ['old/web:1', 'new/web:1'], 2],
    [[digest('c'), 'web:1'], ['ccccccc', '1'], 2],
  ])('of %j are %j', (images, labels, count) => {
    expect(versions(...images)).toEqual({ labels, count });
  });

  it.each([
    [['one a', 'one b', 'two c'], ['latest@aaaaaaa', 'latest@bbbbbbb', 'latest'], 2],
    [['one a', 'one a', 'two b'], ['latest', 'latest', 'latest'], 1],
  ])('of builds with the hosts and image IDs %j are %j', (builds, labels, count) => {
    const images = builds.map((text) => {
      const [host = '', id = ''] = text.split(' ');
      return { image: 'web', digests: [], host, imageId: digest(id) };
    });
    expect(versionsOf(images)).toEqual({ labels, count });
  });

  it('are equal if the digests of one were not read', () => {
    expect(versionsOf([{ image: 'web', digests: [digest('a')] }, { image: 'web' }]).count).toBe(1);
  });
});

let containers = 0;

function service(name: string, state: WorkloadState = 'passing', image = `${name}:1`): Workload {
  containers += 1;
  const container = `${name}-${containers}`;
  const listed: ListedContainer = {
    id: container,
    name: container,
    image,
    imageId: `id-of-${image}`,
    state: state === 'stopped' || state === 'crashed' ? 'exited' : 'running',
    services: [],
    refused: false,
  };
  return { name, isService: true, state, container, listed, reaches: [] };
}

const worker = (name: string, state: WorkloadState = 'running', image?: string): Workload => ({
  ...service(name, state, image),
  isService: false,
});

function host(number: number, workloads: readonly Workload[], more: Partial<HostContainers> = {}): ReadHost {
  const place = { host: `host${number}`, node: `node${number}`, datacenter: more.datacenter ?? 'dc1' };
  const listing: HostContainers = { ...place, registrar: 'running', containers: [], stale: [], ...more };
  return { ...place, address: `10.0.0.${number}`, listing, workloads };
}

const lost = (number: number, workloads: readonly Workload[] = []): ReadHost => ({
  ...host(number, workloads),
  listing: 'failed',
});

const CALM = liveStateOf(healthy());

function tableOf(hosts: readonly ReadHost[], liveState: LiveState = CALM) {
  const columns = columnsOf(hosts, liveState);
  return { columns, rows: rowsOf(columns, liveState) };
}

describe('rows', () => {
  it('show a worker that has restarted above the services that work', () => {
    const { rows } = tableOf([host(1, [service('api'), worker('mailer', 'restarted')])]);
    expect(rows.map(({ name }) => name)).toEqual(['mailer', 'api']);
  });

  it('begin with failures, then mixed versions, services, workers and stopped containers', () => {
    const { rows } = tableOf([
      host(1, [worker('a-old', 'stopped'), worker('b-job'), service('cart'), service('web'), service('pay')]),
      host(2, [service('web', 'passing', 'web:2'), service('pay', 'critical'), worker('sender', 'crashed')]),
    ]);
    expect(rows.map(({ name }) => name)).toEqual(['sender', 'pay', 'web', 'cart', 'b-job', 'a-old']);
    expect(rows.filter(({ isDown }) => isDown).map(({ name }) => name)).toEqual(['sender']);
  });

  it('keep a worker apart from a service of the same name', () => {
    const { rows } = tableOf([host(1, [service('web'), worker('web')])]);
    expect(rows.map(({ address }) => address?.text)).toEqual(['web.service.consul', undefined]);
  });

  it('count replicas, with the worst first', () => {
    const replicas = [service('web'), service('web', 'crashed', 'web:2'), service('web')];
    const [cell] = tableOf([host(1, replicas)]).rows[0]?.cells ?? [];
    expect(cell?.replicas.map(({ state }) => state)).toEqual(['crashed', 'passing', 'passing']);
    expect(cell).toMatchObject({
      affected: 1,
      versions: [
        { label: '1', count: 2 },
        { label: '2', count: 1 },
      ],
    });
  });

  it('count a container once, even if it is two instances', () => {
    const first = service('web');
    const { rows } = tableOf([host(1, [first, { ...first, instance: 'second', state: 'critical' }])]);
    expect(rows[0]?.replicas.map(({ state }) => state)).toEqual(['critical']);
  });

  it('compare neither a stopped container, nor the builds of different hosts', () => {
    const { rows } = tableOf([
      host(1, [worker('job'), worker('job', 'stopped', 'job:0')]),
      host(2, [worker('job')]),
    ]);
    expect(rows[0]?.versionCount).toBe(1);
    expect(rows[0]?.cells[0]?.versions).toEqual([{ label: '1', count: 1 }]);
  });

  it('have the ports of all hosts; none if nothing listens, and no answer if nothing runs', () => {
    const reaches = [{ port: 5432, reach: 'cluster' as const }];
    const { rows } = tableOf([
      host(1, [worker('ended', 'crashed'), { ...service('db'), reaches }, worker('job')]),
      host(2, [{ ...service('db'), reaches }]),
    ]);
    expect(rows.map(({ ports }) => ports?.map(({ host, port }) => `${host}:${port}`))).toEqual([
      undefined,
      ['host1:5432', 'host2:5432'],
      [],
    ]);
    expect(rows.map(searchedText)[1]).toMatch(/5432.*host2 db:1/);
  });

  it('include a service on a node that the document does not have', () => {
    const instances = complete([
      { service: 'rds', id: 'rds', node: 'outside', address: '192.0.2.1', port: 5432, tags: [] },
    ]);
    const { columns, rows } = tableOf([host(1, [])], liveStateOf(withReadings(healthy(), { instances })));
    expect(columns.map(({ kind }) => kind)).toEqual(['host', 'foreign']);
    expect(rows).toMatchObject([{ address: { text: 'rds.service.consul:5432' }, versionCount: 0 }]);
    expect(rows[0]?.cells.map(({ replicas }) => replicas.length)).toEqual([0, 1]);
  });

  it('span datacenters, and name the datacenter of a service that has only one', () => {
    const datacenters = CALM.datacenters.flatMap((first) => [first, { ...first, name: 'dc2' }]);
    const second = host(2, [service('web', 'passing', 'web:2'), service('db')], { datacenter: 'dc2' });
    const { rows } = tableOf([host(1, [service('web')]), second], { ...CALM, datacenters });
    expect(rows.map(({ address, versionCount }) => [address?.text, versionCount])).toEqual([
      ['web.service.consul', 2],
      ['db.service.dc2.consul', 1],
    ]);
  });
});

describe('a host that cannot be read', () => {
  const inCatalog: Workload = { name: 'db', isService: true, state: 'critical', instance: 'db' };
  const db = { ...service('db'), reaches: [{ reach: 'cluster' as const }] };
  const place = { host: 'host2', node: 'node2', datacenter: 'dc1' };
  const job: ListedContainer = {
    id: 'a',
    name: 'job',
    image: 'job:1',
    state: 'running',
    services: [],
    refused: false,
  };
  const withJob: HostContainers = { ...place, registrar: 'running', containers: [job], stale: [] };
  const workloadsAfter = (listing: HostContainers | 'failed'): readonly Workload[] => {
    const nodes = [
      { datacenter: { name: 'dc1' }, node: { name: 'node2' }, host: { name: 'host2', advertise: '' } },
    ];
    const [listings, lastRead] = [new Map([['host2', listing]]), new Map([['host2', withJob]])];
    const hosts = clusterWorkloads({ nodes, liveState: CALM, watching: true, listings, lastRead }, []);
    return hosts.flatMap(({ workloads }) => workloads);
  };
  const { rows } = tableOf([
    host(1, [service('web'), db]),
    lost(2, [inCatalog, ...workloadsAfter('failed')]),
  ]);

  it('keeps the rows of what last ran there, without a state or a version', () => {
    const there = rows.map(({ name, cells }) => [name, cells[1]?.replicas.map(({ state }) => state)]);
    expect(there).toEqual([
      ['db', ['critical']],
      ['web', []],
      ['job', ['unknown']],
    ]);
    expect(rows.flatMap(({ cells }) => cells[1]?.versions)).toEqual([]);
  });

  it('leaves no cell empty, and no port private', () => {
    expect(rows.map(({ cells }) => cells.map(({ isIncomplete }) => isIncomplete))).toEqual(
      Array(3).fill([false, true]),
    );
    expect(widestReach(rows[0]?.ports ?? []).reach).toBe('unknown');
  });

  it('forgets them once it is read again', () => {
    expect(workloadsAfter({ ...withJob, containers: [] })).toEqual([]);
  });

  it('differs from one that is not read yet, or not deployed', () => {
    const unread = [1, 9].map((number) => ({ ...host(number, []), listing: undefined }));
    const { columns } = tableOf(unread, liveStateOf(withContainers(healthy(), { node1: 'running' })));
    expect(columns.map(({ places }) => places[0].reading)).toEqual(['pending', 'not-deployed']);
  });
});

describe('columns', () => {
  const hosts = (length: number) =>
    Array.from({ length }, (_, index) =>
      host(index + 1, [index === 6 ? service('web', 'crashed', 'web:2') : service('web')]),
    );

  it('become one count above eight hosts, which leads to the failure first', () => {
    expect(tableOf(hosts(8)).columns).toHaveLength(8);
    const { columns, rows } = tableOf(hosts(9));
    expect(columns.map(({ kind }) => kind)).toEqual(['hosts']);
    expect(rows[0]?.cells[0]?.versions).toEqual([
      { label: '1', count: 8 },
      { label: '2', count: 1 },
    ]);
    expect(rows[0]?.cells[0]?.replicas[0]?.place.host).toBe('host7');
  });

  it('say why a host needs attention', () => {
    const stale = [{ id: 'web', name: 'web', address: '', port: 80, reason: msg`crashed` }];
    const all = [host(1, []), lost(2), host(3, [], { registrar: 'stopped' }), host(4, [], { stale })];
    const troubles = tableOf(all).columns.map(({ places }) => english(troubleOf(places[0]) ?? ''));
    expect(troubles).toEqual(['', 'Unreadable', 'Registrar stopped', '1 stale instance']);
  });
});

describe('texts', () => {
  it.each([
    [[service('web')], 'Passing', true, '1', ''],
    [[service('web'), service('web')], 'Passing', true, '1', '×2'],
    [[service('web'), service('web', 'stopped')], 'Passing', true, '1', '1/2'],
    [[service('web'), service('web', 'crashed')], 'Crashed', false, '1', '1/2'],
    [[service('web'), service('web'), service('web', 'passing', 'web:2')], 'Passing', true, '1 ×2, 2 ×1', ''],
    [[{ name: 'rds', isService: true, state: 'passing' as const }], 'Passing', false, '', ''],
  ])('of a cell have its state, tags and replicas: %#', (replicas, words, isQuiet, tags, count) => {
    const [text] = tableOf([host(1, replicas)]).rows[0]?.cells.map((cell) => cellText(cell, false)) ?? [];
    expect({ ...text, words: english(text?.words ?? '') }).toMatchObject({ words, isQuiet, tags, count });
  });

  it('have the domain of a service, and the only port of another container', () => {
    const redis = { ...worker('redis'), reaches: [{ port: 6379, reach: 'network' as const }] };
    expect(tableOf([host(1, [service('web'), redis])]).rows.map(nameEnding)).toEqual([
      { domain: '.service.consul', port: '' },
      { domain: '', port: ':6379' },
    ]);
  });

  it('say that a host was not read, also among many', () => {
    const { columns } = tableOf([lost(1), ...Array.from({ length: 8 }, (_, index) => host(index + 2, []))]);
    expect(columns.map((column) => english(columnNote(column, false).note))).toEqual([
      '1 host needs attention',
    ]);
    expect(english(tableSummary(columns))).toBe('0 containers on the hosts that were read');
  });
});

describe('choices', () => {
  const table = tableOf([host(1, [service('api'), service('web')]), host(2, [service('web')])]);
  const after = (...keys: string[]) =>
    keys.reduce<Cursor | undefined>((cursor, key) => cursor && moved(cursor, table, key, false), { x: 0 });

  it('move by keys, and stop at the edges', () => {
    expect(after('ArrowLeft', 'ArrowUp')).toEqual({ x: 0, row: undefined });
    expect(after('ArrowDown', 'ArrowRight')).toEqual({ x: 1, row: 'service/api' });
    expect(after('PageDown', 'ArrowDown', 'End', 'ArrowRight')).toEqual({ x: 3, row: 'service/web' });
    expect(after('Tab')).toBeUndefined();
  });

  it('stand for a cell, a row or a host, or for nothing if that is gone', () => {
    const row = 'service/web';
    const choices = [{ row, column: 'host2' }, { row }, { column: 'host2' }, { row: 'service/gone' }];
    const chosen = choices.map((choice) => chosenIn(table, choice));
    expect(chosen.map(({ replicas }) => replicas.length)).toEqual([1, 2, 0, 0]);
    expect(chosen.map(({ hosts }) => hosts?.key)).toEqual([undefined, undefined, 'host2', undefined]);
  });

  it('show that projects on different hosts share a name', () => {
    const hosts = ['staging', 'shop'].map((project, index) => {
      const web = service('web');
      const services = [
        { id: 'web', name: 'web', address: '', port: 80, tags: [], status: 'passing' as const },
      ];
      const containers = web.listed ? [{ ...web.listed, project, services }] : [];
      return host(index + 1, [web], { containers });
    });
    const { columns, rows } = tableOf(hosts);
    const remarks = rows[0]?.replicas.flatMap(
      (replica) => detailsOf(replica, columns, CALM).container?.remarks ?? [],
    );
    expect(remarks?.map((remark) => english(remark))).toEqual(
      Array(2).fill(expect.stringContaining('share the service name web')),
    );
  });
});
