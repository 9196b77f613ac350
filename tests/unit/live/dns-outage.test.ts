/** When `status` says that a host's containers cannot use its resolver, and with which cause. */
import { encode } from 'dns-packet';
import { pack } from 'tar-stream';
import { expect, it } from 'vitest';
import { readContainerDns } from '../../../src/main/capabilities/dns/containers.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { corefile, RESOLVER_LABEL } from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { statusOf } from '../../../src/shared/live/index.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { modernTopology } from '../desired/arbitrary.js';
import { healthy, hostSurvey, liveStateOf, withSurvey } from './fixture.js';

const [OLD, NEW, LAN] = ['172.17.0.1', '172.26.0.1', '192.0.2.53'];
const dns = { containers: true, resolver: true, hosts: false, upstream: [], search: [] } as const;
const topology = { ...modernTopology(), dns };
const REPLY = encode({ type: 'response' }).toString('hex').replace(/../g, '$& ');

const WORKING = {
  /** Where the resolver is set to listen. */
  resolver: OLD,
  formerBridges: [] as string[],
  /** The default bridge, as Docker has set it up. */
  gateway: OLD,
  addresses: [OLD, '172.18.0.1'],
  inFile: [OLD],
  wasMadeDefault: true,
  editedSinceStart: false,
  /** What the resolver's container got from Docker. */
  given: OLD,
  resolverOutlivedDocker: false,
  resolverRuns: true,
  isRestarting: false,
  /** The name servers of the application, which runs on a network of its own. */
  ownDns: [] as string[],
  /** How many of its queries get no answer. */
  lostQueries: 0,
  hasRoot: true,
};
type Host = typeof WORKING;

function dockerOn(host: Host, requests: string[]) {
  const network = (Name: string, Gateway: string, Options: object) => ({
    Id: Name,
    Name,
    Driver: 'bridge',
    Internal: false,
    Options,
    IPAM: { Config: [{ Subnet: Gateway.replace(/1$/, '0/16'), Gateway }] },
  });
  const container = (
    Id: string,
    Labels: object,
    HostConfig: object,
    Networks: object,
    startedAt: number,
  ) => ({
    listed: { Id, Names: [`/${Id}`], Labels, State: 'running', NetworkSettings: { Networks } },
    inspected: {
      Id,
      Name: `/${Id}`,
      Config: { Labels },
      HostConfig,
      NetworkSettings: { Networks },
      State: {
        Pid: 7,
        Running: Id === 'app' || host.resolverRuns,
        StartedAt: new Date(startedAt).toISOString(),
      },
    },
  });
  const startedAt = host.resolverOutlivedDocker ? 5000 : 50_000;
  const all = [
    container('resolver', { [RESOLVER_LABEL]: topology.id }, { NetworkMode: 'host' }, {}, startedAt),
    container(
      'app',
      {},
      { Dns: host.ownDns },
      { shop: { NetworkID: 'shop', Gateway: '172.18.0.1' } },
      startedAt,
    ),
  ];
  return {
    listNetworks: async () => [
      network('bridge', host.gateway, { 'com.docker.network.bridge.name': 'docker0' }),
      network('shop', '172.18.0.1', {}),
    ],
    listContainers: async () => all.map(({ listed }) => listed),
    getContainer: (id: string) => ({
      inspect: async () => {
        requests.push(`inspect ${id}`);
        return all.find(({ listed }) => id.includes(listed.Id))?.inspected;
      },
      getArchive: async () => {
        requests.push(`file of ${id}`);
        const archive = pack();
        archive.entry({ name: 'resolv.conf' }, `nameserver ${host.given}\n`);
        archive.finalize();
        return archive;
      },
    }),
  };
}

const settingsOf = (host: Host): string[] => [
  ...corefile({ ...host, bridge: host.resolver, servers: [], upstream: [LAN], shortNames: false })
    .split('\n')
    .map((line) => `corefile=${line}`),
  'config-path=/etc/docker/daemon.json',
  `daemon-json=${JSON.stringify({ dns: host.inFile })}`,
  ...['192.0.2.4', ...host.addresses].map((address) => `addr=2: any inet ${address}/16`),
  'engine-start=10',
  `edited=${host.editedSinceStart ? 20 : 10}`,
  ...(host.wasMadeDefault ? ['made-default=yes'] : []),
  ...(host.isRestarting ? ['restarting=yes'] : []),
  'done=yes',
];

/** Returns a function that reads a host's status, each time on the same connection. */
function watching(change: Partial<Host>) {
  const host = { ...WORKING, ...change };
  const requests: string[] = [];
  const docker = dockerOn(host, requests);
  const refuse = () => Promise.reject(new RaftyardError('forwarding-refused', msg`${'refused'}`));
  const connection = {
    host: topology.hosts[0],
    docker: async () => docker,
    forward: refuse,
  } as unknown as HostConnection;
  const run = async (_script: string, args: readonly string[]): Promise<string> => {
    if (args[0]?.endsWith('Corefile')) return settingsOf(host).join('\n');
    if (!host.hasRoot || !args[1]?.includes('udp/')) return 'file=unreadable';
    requests.push('query');
    return `${host.lostQueries-- > 0 ? 'reply 0 exit 124' : `reply 0 ${REPLY}exit 0`}\ntested 7`;
  };
  return async () => {
    const containerDns = await readContainerDns(topology, connection, run, async (own) =>
      (await own.docker()).listContainers(),
    );
    const live = liveStateOf(withSurvey(healthy(), { hosts: [hostSurvey('node4', { containerDns })] }));
    const said = live.problems.map(
      ({ code, message, hint = '' }) => `${code}: ${english(message)} ${english(hint)}`,
    );
    return { isHealthy: statusOf(live).healthy, said, requests: requests.splice(0) };
  };
}

const BUSY = { wasMadeDefault: false, inFile: [], given: LAN };
const MOVED = { gateway: NEW, addresses: [NEW, '172.18.0.1'] };
const FOLLOWED = { ...MOVED, resolver: NEW, formerBridges: [OLD] };

it.each<[string, Partial<Host>, RegExp]>([
  [
    'a replaced file',
    { inFile: [], given: LAN },
    /daemon.json was replaced.*restore the setting.*restartDocker/,
  ],
  [
    'a restored file that Docker has not read',
    { given: LAN, editedSinceStart: true },
    /has not been restarted/,
  ],
  ['a replaced file with live-restore', { inFile: [], resolverOutlivedDocker: true }, /was replaced/],
  ['a moved bridge', MOVED, /moved from 172.17.0.1 to 172.26.0.1 Apply.*restartDocker/],
  [
    'a moved resolver that Docker does not know',
    { ...FOLLOWED, inFile: [NEW], editedSinceStart: true },
    /still gives them 172.17.0.1/,
  ],
  ['a moved resolver that the file does not know', FOLLOWED, /bridge has moved/],
  ['a lost address', { addresses: ['172.18.0.1'] }, /`ip addr add 172.17.0.1\/16 dev docker0`/],
  ['a lost address of another network', { addresses: [OLD], lostQueries: 2 }, /172.18.0.1\/16 dev br-shop`/],
  ['a firewall', { lostQueries: 2 }, /a firewall rule blocks .*: shop .*allow UDP and TCP/],
  ['a firewall before a container that opted in', { ...BUSY, ownDns: [OLD], lostQueries: 2 }, /firewall/],
  [
    'a lost address that a container opted in to',
    { ...BUSY, ownDns: [OLD], addresses: [] },
    /lost its address/,
  ],
  ['a moved bridge on a busy host', { ...BUSY, ...MOVED, ownDns: [OLD] }, /has moved.*--dns 172.26.0.1/],
  [
    'a container that names the former address',
    { ...BUSY, ...FOLLOWED, ownDns: [OLD] },
    /\(app\).*--dns 172.26.0.1/,
  ],
])('fails for %s', async (_, host, text) => {
  const { isHealthy, said } = await watching(host)();
  expect(said).toEqual([expect.stringMatching(new RegExp(`^container-dns-broken: .*${text.source}`))]);
  expect(isHealthy).toBe(false);
});

it.each<[string, Partial<Host>]>([
  ['a working host', {}],
  ['a replaced file that Docker has not read', { inFile: [], editedSinceStart: true }],
  ['Raftyard’s own restart of Docker', { given: LAN, editedSinceStart: true, isRestarting: true }],
  ['one lost query', { lostQueries: 1 }],
  ['the silence of a stopped resolver, which has its own problem', { lostQueries: 2, resolverRuns: false }],
  ['a firewall on a busy host where nothing opted in', { ...BUSY, lostQueries: 2 }],
  ['a lost address on such a host', { ...BUSY, addresses: [] }],
  ['a firewall before a container with another name server', { ownDns: [LAN], lostQueries: 2 }],
  ['a move that is finished', { ...FOLLOWED, inFile: [NEW], given: NEW }],
])('says nothing about %s', async (_, host) => {
  expect((await watching(host)()).said).toEqual([]);
});

it.each<[string, Partial<Host>]>([
  ['without root', { hasRoot: false }],
  ['if no container has started since Docker did', { editedSinceStart: true, resolverOutlivedDocker: true }],
])('only notes what it could not check %s', async (_, host) => {
  expect(await watching(host)()).toMatchObject({
    isHealthy: true,
    said: [expect.stringMatching(/^unchecked/)],
  });
});

it('finds a replaced file without root, with the same gap as after its repair', async () => {
  const after = await watching({ hasRoot: false })();
  const { said } = await watching({ inFile: [], given: LAN, hasRoot: false })();
  expect(said).toEqual([expect.stringContaining('was replaced'), ...after.said]);
});

it.each<[string, Partial<Host>, string[]]>([
  ['one query', {}, ['inspect app', 'query']],
  ['no file again after an edit', { editedSinceStart: true }, ['inspect app', 'query']],
  ['nothing on a busy host where nothing opted in', BUSY, []],
])('costs an idle watch %s', async (_, host, requests) => {
  const read = watching(host);
  await read();
  expect((await read()).requests).toEqual(requests);
});
