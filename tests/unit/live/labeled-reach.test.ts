/** What `containers`, `status` and `lookup` say about the ports of labeled containers. */
import type Docker from 'dockerode';
import { describe, expect, it } from 'vitest';
import { labeledPortsIn } from '../../../src/main/capabilities/registrar/labeled-ports.js';
import { openIn } from '../../../src/main/engine/observe/public-services.js';
import { sections } from '../../../src/main/host/script-sections.js';
import { entrancesAt, publishedPortsOf } from '../../../src/main/probes/entrances.js';
import { labelMarker } from '../../../src/main/probes/labeled-entrances.js';
import type { HostSetup } from '../../../src/shared/doctor/paths/evidence.js';
import { closedByLabel } from '../../../src/shared/doctor/paths/labeled-port.js';
import { type Entrance, NO_MEMBERS, reachOf } from '../../../src/shared/probes/reach.js';
import {
  type HostPort,
  reachChoices,
  reachWord,
  widestReach,
} from '../../../src/shared/probes/reach-summary.js';
import { visibleIn } from '../../../src/shared/reading.js';
import { english } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';

const NOW = 1_800_000_000;
const PUBLIC_HOST = { hasPublicAddress: true, rules: [], hasFirewall: undefined };
const CLUSTER = { id: '0a1b2c3d', workdir: '/opt/consul' };
const WITH_REGISTRAR: Pick<Topology, 'registerContainers'> = { registerContainers: {} };

function database(port: number, ageSeconds = 600, HostIp = '0.0.0.0'): Docker.ContainerInspectInfo {
  const Ports = { '5432/tcp': [{ HostIp, HostPort: String(port) }] };
  return {
    Id: 'db',
    Name: '/db',
    Config: { Labels: { SERVICE_NAME: 'db' } },
    State: { Running: true, StartedAt: new Date((NOW - ageSeconds) * 1000).toISOString() },
    HostConfig: { PortBindings: Ports },
    NetworkSettings: { Ports },
  } as unknown as Docker.ContainerInspectInfo;
}

describe('status', () => {
  function findings(
    container: Docker.ContainerInspectInfo,
    publicPorts: string[] = [],
    topology = WITH_REGISTRAR,
  ) {
    const ports = publishedPortsOf(container).map(
      labelMarker(
        [container],
        sections(`now=${NOW}\nspared=22 51820\n`),
        labeledPortsIn({ ...CLUSTER, ...topology }),
      ),
    );
    const exposure = {
      host: PUBLIC_HOST,
      member: { addresses: [], bridgeAddresses: [], masquerades: undefined, rules: [] },
      services: [entrancesAt(ports[0]?.port ?? 0, [ports], [])],
      ports: new Map([['db', ports]]),
    };
    return visibleIn(openIn(exposure, ['db'], [container], () => true, publicPorts));
  }

  it('finds a port that should be closed, even if its note is muted', () => {
    expect(findings(database(5432))).toEqual([{ service: 'db', ports: [], unclosed: ['5432'], muted: true }]);
  });

  it('only notes an open port while its container starts', () => {
    expect(findings(database(5432, 2))).toEqual([{ service: 'db', ports: ['5432'], muted: true }]);
  });

  it('says nothing about a public port, or about a private address', () => {
    expect(findings(database(5432), ['5000-6000'])).toEqual([]);
    expect(findings(database(5432, 600, '10.0.0.1'))).toEqual([]);
  });

  it('only notes port 443, a port that the guard spares, and any port without a registrar', () => {
    expect(findings(database(51_820))).toEqual([{ service: 'db', ports: ['51820'], muted: true }]);
    expect(findings(database(443))).toEqual([{ service: 'db', ports: ['443'], muted: true }]);
    expect(findings(database(5432), [], {})).toEqual([{ service: 'db', ports: ['5432'], muted: true }]);
  });
});

describe('the reach', () => {
  const open: Entrance = { address: '0.0.0.0', port: 5432, bridges: [], labeled: 'running' };
  const closed = { ...open, isClosed: true };
  const portOf = (...entrances: Entrance[]): HostPort => ({
    host: 'docker01',
    port: entrances[0]?.port ?? 0,
    ...reachOf(entrances, PUBLIC_HOST, NO_MEMBERS),
  });

  it('of a closed port is network, in other words than that of an open one', () => {
    expect(portOf(closed)).toMatchObject({ reach: 'network', closedToInternet: true });
    expect(english(reachWord(widestReach([portOf(closed)])))).toBe('internal');
  });

  it('is not called closed if another way is open, or another port unknown', () => {
    expect(portOf(closed, { ...open, address: '10.0.0.1' })).not.toHaveProperty('closedToInternet');
    expect(portOf(closed, open).reach).toBe('internet');
    expect(widestReach([portOf(closed), { reach: 'unknown' }]).reach).toBe('unknown');
  });

  it('can be changed by publicPorts only where that has an effect', () => {
    const ports = [
      portOf({ ...open, port: 80 }),
      portOf(closed),
      portOf({ address: '0.0.0.0', port: 6379, bridges: [] }),
      portOf({ ...open, port: 8080 }),
      portOf({ ...closed, port: 32768, choices: ['32768-60999'] }),
    ];
    expect(reachChoices(ports, [], ['8080']).map(({ entry, actions }) => [entry, actions[0]])).toEqual([
      ['80', 'keep-private'],
      ['5432', 'make-public'],
      ['6379', 'keep-private'],
      ['8080', 'close-again'],
      ['32768', undefined],
    ]);
  });
});

it.each<[string, string[], string, number, boolean]>([
  [
    'a stranger, although its bridge has a private address',
    ['203.0.113.9', '172.17.0.1'],
    '203.0.113.1',
    5432,
    true,
  ],
  ['a machine behind a gateway', ['10.0.0.9'], '203.0.113.1', 5432, true],
  ['a member', ['203.0.113.2'], '203.0.113.1', 5432, false],
  ['a neighbor', ['10.0.0.9', '203.0.113.9'], '10.0.0.1', 5432, false],
  ['a stranger at a port that is closed only for UDP', ['203.0.113.9'], '203.0.113.1', 53, false],
])('lookup knows whether the rule refuses %s', (_, addresses, address, port, isRefused) => {
  const closed = [
    { port: 5432, protocol: 'tcp' },
    { port: 53, protocol: 'udp' },
  ];
  const admitted = ['203.0.113.2', '10.0.0.0/8', '172.16.0.0/12'];
  const home = { name: 'home', labeledPorts: [{ closed, admitted }] } as unknown as HostSetup;
  const caller = { name: 'caller', addresses } as unknown as HostSetup;
  expect(closedByLabel({ host: caller }, home, { address, port }, false) !== undefined).toBe(isRefused);
});

it('lookup does not blame the label for a member behind NAT, or advise publicPorts for one', () => {
  const labeledPorts = [{ closed: [{ port: 5432, protocol: 'tcp' }], admitted: ['203.0.113.2'] }];
  const home = { name: 'home', labeledPorts } as unknown as HostSetup;
  const causeFor = (advertise: string) => {
    const containerSources = [{ network: '0.0.0.0/0', address: '10.0.4.11' }];
    const host = { name: 'caller', addresses: ['10.0.4.11', advertise], containerSources };
    const from = { host: host as unknown as HostSetup, space: 'web' };
    return closedByLabel(from, home, { address: '203.0.113.1', port: 5432 }, true);
  };
  expect(causeFor('203.0.113.2')).toBeUndefined();
  expect(causeFor('203.0.113.3')?.code).toBe('instance-blocked');
  expect(JSON.stringify(causeFor('203.0.113.3'))).not.toContain('publicPorts');
});
