/** What `status` says about the DNS settings of containers. */
import { expect, it } from 'vitest';
import { readContainerDns } from '../../../src/main/capabilities/dns/containers.js';
import { dnsHealth } from '../../../src/main/capabilities/dns/health.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { corefile, RESOLVER_LABEL } from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { statusOf } from '../../../src/shared/live/index.js';
import { english } from '../../../src/shared/text/index.js';
import { modernTopology } from '../desired/arbitrary.js';
import { healthy, hostSurvey, liveStateOf, withSurvey } from './fixture.js';

const BRIDGE = '172.17.0.1';
const dns = {
  containers: true,
  resolver: true,
  hosts: false,
  upstream: [],
  search: [],
  restartDocker: false,
} as const;
const topology = { ...modernTopology(), dns };
const NETWORKS = ['bridge', 'macvlan'].map((Driver) => ({ Id: Driver, Name: Driver, Driver }));
const SEARCH = 'search service.consul';

const container = (name: string, options: object = {}, network = 'bridge', Labels = {}) => ({
  Id: name,
  Name: `/${name}`,
  Names: [`/${name}`],
  ResolvConfPath: `/${name}`,
  Config: { Labels },
  State: { Pid: 7, Running: true, StartedAt: new Date(50_000).toISOString() },
  HostConfig: { NetworkMode: network, ...options },
  NetworkSettings: { Networks: { [network]: { NetworkID: network } } },
});
const RESOLVER = container('resolver', {}, 'host', { [RESOLVER_LABEL]: topology.id });

interface Host {
  readonly shortNames?: boolean;
  readonly daemon?: object;
  /** Further lines of the first script's output. */
  readonly lines?: readonly string[];
  readonly containers?: readonly ReturnType<typeof container>[];
  /** The line that every container's resolv.conf has; null if the files need root. */
  readonly resolv?: string | null;
}

async function statusOn({
  shortNames = false,
  daemon = { dns: [BRIDGE] },
  lines = [],
  containers = [],
  resolv,
}: Host) {
  let requests = 0;
  const counted = async <T>(answer: T): Promise<T> => {
    requests += 1;
    return answer;
  };
  const docker = {
    listNetworks: () => counted(containers.length === 0 ? [] : NETWORKS),
    listContainers: () => counted([...containers]),
    getContainer: (id: string) => ({ inspect: () => counted(containers.find(({ Id }) => Id === id)) }),
  };
  const settings = [
    ...corefile({ bridge: BRIDGE, servers: [], upstream: ['127.0.0.53'], shortNames })
      .split('\n')
      .map((line) => `corefile=${line}`),
    `daemon-json=${JSON.stringify(daemon)}`,
    'uplink=nameserver 192.0.2.53',
    ...lines,
  ];
  const run = (_: string, paths: readonly string[]) => {
    const files = paths.map((path, index) =>
      resolv === null ? `unread=${path}` : `file-${index}=${resolv}`,
    );
    return counted([...(paths[0]?.endsWith('Corefile') ? settings : files), 'done=yes'].join('\n'));
  };
  const connection = { host: topology.hosts[0], docker: async () => docker } as unknown as HostConnection;
  const containerDns = await readContainerDns(topology, connection, run, async () => []);
  const live = liveStateOf(withSurvey(healthy(), { hosts: [hostSurvey('node4', { containerDns })] }));
  expect(statusOf(live).healthy).toBe(!lines.includes('upstream=fails'));
  const said = live.problems.map(
    ({ severity, message, hint = '' }) => `${severity}: ${english(message)} ${english(hint)}`,
  );
  return { said, requests, optInHosts: live.optInHosts };
}

it('says nothing about full names, and needs only two parallel requests for that', async () => {
  expect(await statusOn({})).toEqual({ said: [], requests: 2 });
});

const UNRESTARTED = ['changed=yes', 'engine-start=10'];
const OUTLIVED = ['live-restore=yes', 'engine-start=90'];

it.each<[string, Host, RegExp]>([
  [
    'only the host gets answers',
    { lines: ['upstream=fails'] },
    /^error: .*no answer from 127.0.0.53 .*dns.upstream/,
  ],
  ['the resolver has short names', { shortNames: true }, /^note: .*shortNames: false and dns.search: \[\]/],
  [
    'Docker’s file has the search domain',
    { daemon: { 'dns-search': ['service.consul'] } },
    /^note: .*short names/,
  ],
  [
    'Docker has not been restarted',
    { lines: UNRESTARTED, containers: [RESOLVER], resolv: SEARCH },
    /^note: Docker on .*--rm/,
  ],
  [
    'a container has outlived the restart',
    {
      lines: OUTLIVED,
      containers: [RESOLVER, container('app'), container('own', { DnsSearch: ['service.consul'] })],
      resolv: SEARCH,
    },
    /^note: .*\(app\) still have/,
  ],
  [
    'the containers’ files cannot be read',
    { lines: OUTLIVED, containers: [container('app')], resolv: null },
    /^note: DNS for containers.*cannot read/,
  ],
  [
    'macvlan containers ask the resolver',
    {
      containers: [
        container('app'),
        container('printer', {}, 'macvlan'),
        container('tv', { Dns: ['192.0.2.53'] }, 'macvlan'),
      ],
    },
    /^warning: .*fail: printer Recreate .*dns: \[192.0.2.53\]/,
  ],
])('reports that %s', async (_, host, text) => {
  expect((await statusOn(host)).said).toEqual([expect.stringMatching(text)]);
});

it('leaves a search domain of the host itself alone', async () => {
  const host = {
    lines: [...UNRESTARTED, `resolv=${SEARCH}`],
    containers: [container('app')],
    resolv: SEARCH,
  };
  expect((await statusOn(host)).said).toEqual([]);
});

it('knows where containers opt in, and does not warn of macvlan there', async () => {
  expect(await statusOn({ daemon: {}, containers: [container('printer', {}, 'macvlan')] })).toMatchObject({
    said: [],
    optInHosts: [{ address: BRIDGE }],
  });
});

it('does not take unreadable settings for empty ones', async () => {
  await expect(statusOn({ lines: ['unread=/etc/docker/daemon.json'] })).rejects.toThrow('cannot read');
});

it('leaves the tutorial’s clusters alone', () => {
  expect(dnsHealth.containerDns?.isEnabled({ ...topology, bootstrap: 'classic' })).toBe(false);
});
