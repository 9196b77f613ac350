/** The states and figures of hosts, and what a lost host does to the table of services. */
import { describe, expect, it } from 'vitest';
import type { ListedContainer } from '../../../src/shared/capabilities/registrar/live/containers.js';
import { soleHosts } from '../../../src/shared/capabilities/registrar/live/sole-hosts.js';
import { columnsOf, type ReadHost } from '../../../src/shared/capabilities/registrar/live/table-columns.js';
import { rowsOf } from '../../../src/shared/capabilities/registrar/live/table-rows.js';
import { cellText, columnNote } from '../../../src/shared/capabilities/registrar/live/table-text.js';
import type { Workload, WorkloadState } from '../../../src/shared/capabilities/registrar/live/workloads.js';
import { HOST_WORDS, hostStateOf } from '../../../src/shared/live/hosts.js';
import type { LiveState, LiveStatus } from '../../../src/shared/live/index.js';
import { hasChanged } from '../../../src/shared/live/state.js';
import type { HostHealth } from '../../../src/shared/live/survey.js';
import type { PortReach } from '../../../src/shared/probes/reach.js';
import { widestReach } from '../../../src/shared/probes/reach-summary.js';
import { complete } from '../../../src/shared/reading.js';
import { english } from '../../../src/shared/text/index.js';
import {
  failed,
  healthy,
  hostSurvey,
  liveStateOf,
  member,
  NAMES,
  onAllServers,
  withContainers,
  withHost,
  withMemberList,
  withSurvey,
} from './fixture.js';

/** Docker does not answer on the host of node4, which has this status among the members. */
function withoutDocker(status: LiveStatus) {
  const members = [...NAMES.map((name) => member(name)), member('node4', status)];
  const seen = onAllServers(healthy(), (view) => withMemberList(view, members, 1500));
  return withContainers(seen, { node4: null });
}

const withoutLogin = (status: LiveStatus): LiveState =>
  liveStateOf(withHost(withoutDocker(status), 'node4', { login: failed('no route') }));

const NODE4 = { host: 'host-node4', node: 'node4' };

it.each([
  ['up', liveStateOf(healthy())],
  ['up', liveStateOf(withContainers(healthy(), { node4: 'exited' }))],
  ['silent-docker', liveStateOf(withContainers(healthy(), { node4: null }))],
  ['no-docker', liveStateOf(withoutDocker('failed'))],
  ['no-ssh', withoutLogin('alive')],
  ['unreachable', withoutLogin('failed')],
  ['unreachable', withoutLogin('left')],
])('finds a host %s (%#)', (state, liveState) => {
  expect(hostStateOf(liveState, NODE4)).toBe(state);
});

it('calls a host unreachable when no server is left to say that it lives', () => {
  const seen = withoutLogin('alive');
  const datacenters = seen.datacenters.map((one) => ({ ...one, staleSince: seen.asOf }));
  const state = hostStateOf({ ...seen, datacenters }, NODE4);
  expect([state, english(HOST_WORDS[state].text)]).toEqual(['out-of-sight', 'Unreachable']);
});

describe('the figures of a host', () => {
  const stateWith = (usage: NonNullable<HostHealth['usage']>): LiveState => {
    const disk = { mount: '/', unit: 'k', holds: 'data' } as const;
    const health = complete<HostHealth>({
      vitals: { clockOffsetMs: 0, latencyMs: 1, diskFreeBytes: 9e10 },
      disks: complete([
        { ...disk, free: 9e7 },
        { ...disk, free: 5e6 },
        { ...disk, free: 20_000, unit: 'i' },
        { ...disk, free: 3e6, holds: 'workdir' },
      ]),
      usage,
      gone: [],
      open: [],
    });
    const hosts = [hostSurvey('node1', { health }), hostSurvey('node2', { health: failed('no route') })];
    return liveStateOf(withSurvey(healthy(), { hosts }));
  };

  it('have the fullest disk with data, and are absent if the host was not read', () => {
    expect(stateWith({ load: 1 }).hostFigures).toEqual([{ host: 'host-node1', load: 1, freeDiskKib: 5e6 }]);
  });

  it('cause no update of the window when they change', () => {
    expect(hasChanged(stateWith({ load: 1, uptimeS: 60 }), stateWith({ load: 2, uptimeS: 120 }))).toBe(false);
  });
});

describe('the table', () => {
  const PRIVATE: PortReach = { reach: 'cluster', openPorts: [], uncheckedHosts: [NODE4.host] };
  const service = (name: string, state: WorkloadState = 'passing'): Workload => ({
    name,
    isService: true,
    state,
    container: name,
    ...(state === 'passing' && { reaches: [PRIVATE] }),
  });
  const worker = (name: string, state: WorkloadState): Workload => ({ name, isService: false, state });

  function host(node: string, workloads: readonly Workload[], port = PRIVATE): ReadHost {
    const place = { host: `host-${node}`, node, datacenter: 'dc1' };
    const web: ListedContainer = {
      id: 'web',
      name: 'web',
      image: 'web:1',
      state: 'running',
      services: [],
      refused: false,
      ports: [{ ...port, port: 80, protocol: 'tcp' }],
    };
    const listing = { ...place, registrar: 'running', containers: [web], stale: [] } as const;
    return { ...place, address: node, listing: node === 'node4' ? 'failed' : listing, workloads };
  }

  const HOSTS = [
    host('node1', [service('web'), service('cache'), worker('proxy', 'running'), worker('old', 'stopped')]),
    host('node2', [service('web'), service('cache', 'crashed')]),
    host('node4', [service('db', 'unknown'), service('web', 'critical'), worker('mailer', 'unknown')]),
  ];

  function tableIn(liveState: LiveState, hosts = HOSTS) {
    const columns = columnsOf(hosts, liveState);
    const notes = columns.map((column) => columnNote(column, false));
    const rows = rowsOf(columns, liveState);
    const reach = widestReach(rows.find(({ name }) => name === 'cache')?.ports?.slice(0, 1) ?? []).reach;
    return { columns, rows, reach, notes: notes.map(({ note, tone }) => [english(note), tone]) };
  }

  it('shows a lost host as one state in its own column', () => {
    const { rows, notes, reach } = tableIn(withoutLogin('failed'));
    expect(notes).toEqual([
      ['node1', undefined],
      ['node2', undefined],
      ['Unreachable', 'bad'],
    ]);
    const lastColumn = rows.map(({ name, isDown, cells: [, , cell] }) => [
      name,
      isDown,
      cell?.isIncomplete ? '?' : english((cell && cellText(cell, false)?.words) ?? ''),
    ]);
    expect(lastColumn).toEqual([
      ['db', true, 'Unreachable'],
      ['mailer', true, 'Unreachable'],
      ['cache', false, ''],
      ['web', false, 'Unreachable'],
      ['proxy', false, ''],
      ['old', false, ''],
    ]);
    expect(reach).toBe('cluster');
  });

  it('claims no outage and no private port while only the login fails', () => {
    const { rows, notes, reach } = tableIn(withoutLogin('alive'));
    expect(notes.at(-1)).toEqual(['No SSH', 'warn']);
    expect(rows.filter(({ isDown }) => isDown)).toEqual([]);
    expect(reach).toBe('unknown');
  });

  it.each([
    ['down', true],
    ['excused', false],
  ] as const)('judges a stopped container by its entry in expect, which is %s', (state, isDown) => {
    const expected = [{ service: 'old', state, healthy: 0 }];
    const { rows } = tableIn({ ...liveStateOf(healthy()), expected });
    expect(rows.find(({ name }) => name === 'old')?.isDown).toBe(isDown);
  });

  it('marks a host whose private ports are known to be open', () => {
    const open = host('node1', [], { reach: 'network', openPorts: [], gateways: ['host-node2'] });
    expect(tableIn(liveStateOf(healthy()), [open]).notes).toEqual([['Check private ports', 'warn']]);
  });

  it('says what runs on only one host', () => {
    expect(soleHosts(tableIn(withoutLogin('failed')).columns)).toEqual([
      { host: 'host-node1', names: ['cache', 'proxy'] },
    ]);
  });

  it('does not say that of a container while another host may run it too', () => {
    expect(soleHosts(tableIn(withoutLogin('alive')).columns)).toEqual([
      { host: 'host-node1', names: ['cache'] },
      { host: 'host-node4', names: ['db'] },
    ]);
  });
});
