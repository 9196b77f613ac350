/** Instances that other hosts could not reach, or that would not be the service. */
import { describe, expect, it } from 'vitest';
import { isOnLocalBridge } from '../../../src/shared/capabilities/registrar/labels/bridges.js';
import { mapContainers } from '../../../src/shared/capabilities/registrar/labels/mapping.js';
import type { InspectedContainer } from '../../../src/shared/capabilities/registrar/labels/types.js';
import { container, type Run } from './container.js';

const tables = `Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT
eth0 00000000 FE00000A 0003 0 0 0 00000000 0 0 0
eth0 0000000A 00000000 0001 0 0 0 00FFFFFF 0 0 0
docker0 00001EAC 00000000 0001 0 0 0 0000FFFF 0 0 0
eth1 00051EAC 00000000 0001 0 0 0 00FFFFFF 0 0 0
shop 000012AC 00000000 0001 0 0 0 0000FFFF 0 0 0
virbr0 807AA8C0 00000000 0001 0 0 0 80FFFFFF 0 0 0
br-lan 0001A8C0 00000000 0001 0 0 0 00FFFFFF 0 0 0
fd000001000000000000000000000001 05 40 00 80     shop
20010db8000000000000000000000001 02 40 00 80     eth0`;
const BRIDGES: Record<string, string[]> = {
  docker0: [],
  shop: ['veth1a'],
  virbr0: ['virbr0-nic', 'vnet0'],
  'br-lan': ['eth2', 'veth2b'],
};
const OPTIONS = {
  node: 'n1',
  address: '10.0.0.1',
  isBridged: (address: string) => isOnLocalBridge(address, { tables, portsOf: (name) => BRIDGES[name] }),
};
const PORT = 'traefik.http.services.web.loadbalancer.server.port';

const web = (name: string, run: Run = {}) =>
  container(name, { ...run, labels: { SERVICE_NAME: 'web', ...run.labels } });
const outcomes = (...all: InspectedContainer[]): string[] =>
  mapContainers(all, OPTIONS).map(({ services, reasons }) =>
    [
      ...services.map(({ ID, Name, Port }) => `${ID} ${Name} ${Port}`),
      ...reasons.map(({ code }) => code),
    ].join(', '),
  );

it('checks the host’s own address behind NAT, and tags the WAN address only if the port is published there', () => {
  const options = { ...OPTIONS, checkAddress: '192.168.0.9', wanAddress: '198.51.100.1' };
  const on = (HostIp: string) => {
    const run = {
      ports: { '80/tcp': [{ HostIp, HostPort: '8080' }] },
      labels: { SERVICE_CHECK_TCP: 'true' },
    };
    return mapContainers([web('a', run)], options)[0]?.services[0];
  };
  expect(on('0.0.0.0')).toMatchObject({
    Address: '10.0.0.1',
    TaggedAddresses: { wan: { Address: '198.51.100.1', Port: 8080 }, wan_ipv4: { Address: '198.51.100.1' } },
    Checks: [{ TCP: '192.168.0.9:8080' }],
  });
  expect(on('10.0.0.1')).not.toHaveProperty('TaggedAddresses');
});

describe('a port on one address', () => {
  const on = (HostIp: string) => outcomes(web('a', { ports: { '80/tcp': [{ HostIp, HostPort: '8080' }] } }));
  it.each(['172.30.0.1', '172.18.0.1', '192.168.122.129', 'fd00:1::1'])(
    'is not registered on the bridge %s',
    (address) => expect(on(address)).toEqual(['port-local']),
  );
  it.each(['10.0.0.2', '172.30.5.1', '192.168.1.5', '192.0.2.1', '2001:db8::1'])(
    'is registered on %s',
    (address) => expect(on(address)).toEqual(['n1:a:80 web 8080']),
  );
});

describe('jobs and tasks', () => {
  const TASK = { 'com.docker.swarm.task.id': 't1' };
  it.each<[string, InspectedContainer]>([
    ['one-off', web('a', { labels: { 'com.docker.compose.oneoff': 'True' } })],
    ['n1:a:80 web 8080', web('a', { labels: { 'com.docker.compose.oneoff': 'False' } })],
    ['swarm-ports', web('a', { labels: TASK, ports: {} })],
    ['swarm-not-labelled', container('a', { labels: TASK })],
    ['n1:a:80 web 8080', web('a', { labels: TASK })],
    ['swarm-job', { ...web('a', { labels: TASK }), swarmMode: 'job' }],
    ['n1:a:80 web 8080, swarm-mode-unknown', { ...web('a', { labels: TASK }), swarmMode: 'unknown' }],
    ['host-ports', web('a', { network: 'host', ports: {} })],
    ['ports-ineffective', { ...web('a', { ports: {} }), HostConfig: { PortBindings: { '80/tcp': [] } } }],
  ])('gives %s (%#)', (expected, one) => expect(outcomes(one)).toEqual([expected]));

  it('registers one of the containers that claim a port of the host: the one with the routes', () => {
    const worker = web('worker', { network: 'host', created: '2020-01-01T00:00:00Z' });
    const routed = web('a', { network: 'host', labels: { 'traefik.enable': 'true' } });
    expect(outcomes(worker, routed)).toEqual(['port-taken', 'n1:a:80 web 80']);
  });

  it('does not register a port of the host that another container publishes', () => {
    const proxy = container('proxy', { ports: { '8000/tcp': 80 } });
    expect(outcomes(web('a', { network: 'host' }), proxy)[0]).toBe('port-taken');
  });
});

describe('another container’s network', () => {
  const started = (one: InspectedContainer, second: number, Running = true) => ({
    ...one,
    State: { Running, StartedAt: `2025-01-01T00:00:0${second}.5Z` },
  });
  const vpn = container('vpn', { ports: { '80/tcp': 8080, '7000/tcp': 7001 } });
  const network = 'container:vpn';

  it('takes the port from Traefik’s label, but does not rename a service for it', () => {
    const labels = { [PORT]: '7000' };
    expect(outcomes(web('a', { network, labels, ports: {} }), vpn)[0]).toBe('n1:a:7000 web 7001');
    expect(outcomes(web('a', { network, labels }), vpn)[0]).toBe('n1:a:80 web 8080');
    expect(outcomes(web('a', { network, ports: {} }), vpn)[0]).toBe('shared-ports');
  });

  it('is found through a third container', () => {
    expect(outcomes(web('a', { network: 'container:mid' }), container('mid', { network }), vpn)[0]).toBe(
      'n1:a:80 web 8080',
    );
  });

  it('is lost when its owner stops, restarts or is removed', () => {
    const beside = (...owner: InspectedContainer[]) =>
      outcomes(started(web('a', { network }), 2), ...owner)[0];
    expect(beside(started(vpn, 1))).toBe('n1:a:80 web 8080');
    expect([beside(started(vpn, 3)), beside(started(vpn, 1, false)), beside()]).toEqual(
      Array(3).fill('network-lost'),
    );
  });
});

describe('the check of a UDP port', () => {
  it.each(['TCP', 'HTTP', 'HTTPS', 'GRPC'])('cannot be %s', (type) => {
    expect(
      outcomes(web('a', { labels: { [`SERVICE_CHECK_${type}`]: '/' }, ports: { '53/udp': 53 } })),
    ).toEqual(['check-protocol']);
  });

  it('goes to the container’s own TCP port, not to the host’s port of the same number', () => {
    const dns = web('a', { labels: { SERVICE_CHECK_TCP: '1' }, ports: { '53/tcp': 1001, '53/udp': 1002 } });
    expect(mapContainers([dns], OPTIONS)[0]?.services[1]).toMatchObject({
      ID: 'n1:a:53:udp',
      Port: 1002,
      Checks: [{ TCP: '10.0.0.1:1001' }],
    });
  });
});
