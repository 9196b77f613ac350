/** The ports that lead to a container, labeled or not, and what `containers` and `status` say about them. */
import type Docker from 'dockerode';
import { describe, expect, it } from 'vitest';
import { openIn } from '../../../src/main/engine/observe/public-services.js';
import { sections } from '../../../src/main/host/script-sections.js';
import { entrancesAt, listeningPortsOf, publishedPortsOf } from '../../../src/main/probes/entrances.js';
import type {
  ListedContainer,
  ListedPort,
} from '../../../src/shared/capabilities/registrar/live/containers.js';
import { portLines } from '../../../src/shared/capabilities/registrar/live/ports.js';
import { visibleIn } from '../../../src/shared/reading.js';

const RANGE = 'port-range=32768\t60999\n';
const NETWORKS = [
  { Id: 'b', Name: 'bridge', Driver: 'bridge', Options: { 'com.docker.network.bridge.name': 'docker0' } },
  { Id: 'm', Name: 'lan', Driver: 'macvlan' },
  { Id: 'i', Name: 'vlan', Driver: 'ipvlan' },
  { Id: 'o', Name: 'swarm', Driver: 'overlay' },
] as unknown as Docker.NetworkInspectInfo[];

type Bindings = Record<string, string[]>;

/** @param bound the host's ports for each of the container's @param asked as they were given to Docker */
function container(
  name: string,
  bound: Bindings,
  asked = bound,
  networks = ['b'],
): Docker.ContainerInspectInfo {
  const on = (addresses: string[], ports: Bindings) =>
    Object.fromEntries(
      Object.entries(ports).map(([inner, outer]) => [
        inner,
        outer.flatMap((HostPort) => addresses.map((HostIp) => ({ HostIp, HostPort }))),
      ]),
    );
  return {
    Id: name,
    Name: `/${name}`,
    HostConfig: { PortBindings: on([''], asked) },
    NetworkSettings: {
      Ports: { ...on(['0.0.0.0', '::'], bound), '9/tcp': null },
      Networks: Object.fromEntries(
        networks.map((NetworkID) => [NetworkID, { NetworkID, IPAddress: '10.1.0.7' }]),
      ),
    },
  } as unknown as Docker.ContainerInspectInfo;
}

const portsOf = (one: Docker.ContainerInspectInfo, output = RANGE) =>
  publishedPortsOf(one, NETWORKS, sections(output));

it('lists each port of the host once for each protocol', () => {
  const ports = portsOf(container('dns', { '53/udp': ['53'], '53/tcp': ['5353', '53'] }));
  expect(
    ports.map(({ port, protocol, containerPort, entrances }) => [
      port,
      protocol,
      containerPort,
      entrances.length,
    ]),
  ).toEqual([
    [53, 'tcp', 53, 2],
    [53, 'udp', 53, 2],
    [5353, 'tcp', 53, 2],
  ]);
});

// biome-ignore format: one case per line
it.each<[string, string[], Bindings, (string[] | undefined)[]]>([
  ['-p 8080:80', ['8080'], { '80/tcp': ['8080'] }, [undefined]],
  ['-p 40000:80', ['40000'], { '80/tcp': ['40000'] }, [undefined]],
  ['-p 80', ['32768'], { '80/tcp': [''] }, [['32768-60999']]],
  ['-p 0:80', ['32768'], { '80/tcp': ['0'] }, [['32768-60999']]],
  ['-P', ['32768'], {}, [['32768-60999']]],
  ['-p 8000-8009:80', ['8000'], { '80/tcp': ['8000-8009'] }, [['8000-8009']]],
  ['-p 8080:80 -p 80', ['8080', '32768'], { '80/tcp': ['8080', ''] }, [undefined, ['32768-60999']]],
])('finds what Docker could choose for %s', (_, bound, asked, expected) => {
  const ports = portsOf(container('web', { '80/tcp': bound }, asked));
  expect(ports.map(({ entrances }) => entrances[0]?.choices)).toEqual(expected);
});

it('lets Docker choose any port if its range is unknown', () => {
  const [port] = portsOf(container('web', { '80/tcp': ['32768'] }, {}), '');
  expect(port?.entrances[0]?.choices).toEqual(['1-65535']);
});

it('finds the networks that bypass the host', () => {
  const [port] = portsOf(container('web', { '80/tcp': ['80'] }, undefined, ['b', 'm', 'i', 'o']));
  const { bridges, direct = [] } = port?.entrances[0] ?? {};
  expect(bridges).toEqual(['docker0']);
  expect([...new Set(direct.map(({ network }) => network))]).toEqual(['lan', 'vlan']);
});

describe('on the host’s network', () => {
  const sockets = `${RANGE}ss=tcp LISTEN 0 511 0.0.0.0:6379 0.0.0.0:* users:(("redis-server",pid=41,fd=6))
ss=udp UNCONN 0 0 0.0.0.0:6380 0.0.0.0:* users:(("redis-server",pid=41,fd=7))
ss=udp UNCONN 0 0 0.0.0.0:40123 0.0.0.0:* users:(("redis-server",pid=41,fd=8))
ss=tcp LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=410,fd=3))
`;
  const redis = container('redis', {});

  it('lists the sockets of a container’s own processes, except those of a client', () => {
    const ports = listeningPortsOf(
      redis,
      sections(`${sockets}process=/proc/41/cgroup:redis\nprocess=/proc/410/cgroup:other`),
    );
    expect(ports?.map(({ port, protocol }) => `${port}/${protocol}`)).toEqual(['6379/tcp', '6380/udp']);
  });

  it('does not take unreadable processes for no ports', () => {
    expect(listeningPortsOf(redis, sections(sockets))).toBeUndefined();
  });
});

describe('status', () => {
  const containers = [
    container('shop-web-1', { '80/tcp': ['80', '8080'], '9100/tcp': ['9100'] }),
    container('redis', { '6379/tcp': ['6379'] }),
    container('db', { '5432/tcp': ['5432'] }),
    container('tool', { '80/tcp': ['32768'] }, {}),
  ];
  const published = containers.map((one) => portsOf(one));
  const rules = [
    { ports: ['5432', '32768'], admitted: ['192.0.2.1'], bridges: ['docker0'], closesRoutes: true },
  ];
  const exposure = {
    host: { hasPublicAddress: true, rules, hasFirewall: undefined },
    member: { addresses: [], bridgeAddresses: [], masquerades: undefined, rules },
    services: [entrancesAt(80, published, [])],
    ports: new Map(containers.map(({ Id }, index) => [Id, published[index]])),
  };

  it('notes each open port once, under its service or else its container', () => {
    const read = openIn(exposure, ['web'], containers, (name) => name === 'redis');
    expect(read.state).toBe('complete');
    expect(visibleIn(read)).toEqual([
      { service: 'web', ports: ['80', '8080'], muted: false },
      { service: 'shop-web-1', ports: ['9100'], muted: false },
      { service: 'redis', ports: ['6379'], muted: true },
      { service: 'tool', ports: [], chosen: ['32768'], muted: false },
    ]);
  });

  it('has a gap if the ports of a container are unknown', () => {
    const ports = new Map([...exposure.ports, ['redis', undefined]]);
    expect(openIn({ ...exposure, ports }, ['web'], containers, () => false).state).toBe('partial');
  });
});

it('shows the ports that no service shows, and a long run on one line', () => {
  const open = (port: number, protocol = 'tcp'): ListedPort => ({
    port,
    protocol,
    reach: 'internet',
    openPorts: [port],
  });
  const listed = {
    services: [{ port: 80, reach: 'internet' }, { port: 81 }],
    ports: [
      ...[80, 81, 82].map((port) => open(port)),
      ...Array.from({ length: 300 }, (_, index) => open(10_000 + index, 'udp')),
      { ...open(32_768), openPorts: [], chosenPorts: [32_768] },
    ],
  } as unknown as ListedContainer;
  expect(portLines(listed).map(({ name, ports }) => [name, ports.length])).toEqual([
    ['81/tcp', 1],
    ['82/tcp', 1],
    ['10000-10299/udp', 300],
    ['32768/tcp', 1],
  ]);
});
