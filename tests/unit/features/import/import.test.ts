/** Imports clusters started as in public reports: the agents' settings become the document, and the rest is listed in notes. */
import { describe, expect, it } from 'vitest';
import { consulApi } from '../../../../src/main/consul/client.js';
import { containerFacts } from '../../../../src/main/engine/preflight/docker.js';
import { parseState } from '../../../../src/main/engine/state/state-file.js';
import { importCluster } from '../../../../src/main/features/import/index.js';
import { status } from '../../../../src/main/features/status/read.js';
import { withHost } from '../../../../src/main/host/with-host.js';
import { adoptionFacts } from '../../../../src/main/probes/container/run-options.js';
import type { HostState, ReachableFacts } from '../../../../src/shared/plan/facts.js';
import { blockingIssues, changeCount, planApply } from '../../../../src/shared/plan/index.js';
import { changesHost } from '../../../../src/shared/plan/step-kinds.js';
import { english } from '../../../../src/shared/text/index.js';
import { readTopology, serialiseTopology } from '../../../../src/shared/topology/index.js';
import type { Topology } from '../../../../src/shared/topology/types.js';
import { newTopology } from '../../../support/plain-topology.js';
import { bareFacts } from '../../plan/fixture.js';
import {
  IMAGE,
  inspected,
  type MadeAgent,
  type MadeContainer,
  type MadeHost,
  madeByHand,
} from '../../support/made-by-hand.js';
import { runPlan } from '../../support/run-plan.js';

interface Read {
  readonly topology: Topology | undefined;
  readonly notes: string;
  readonly errors: readonly string[];
}

async function read(made: readonly MadeHost[], others?: readonly MadeAgent[], token?: string): Promise<Read> {
  const { hosts, context } = madeByHand(made, others, token);
  const { text, notes, errors } = await importCluster(hosts, context);
  return {
    topology: readTopology(text).topology,
    notes: notes.map(english).join('\n'),
    errors: errors.map(english),
  };
}

const address = (n: number): string => `192.0.2.1${n}`;
/** A cluster of three servers, each started in the same way. */
const three = (of: (n: number) => MadeContainer, hostOf = address): MadeHost[] =>
  [1, 2, 3].map((n) => ({ address: hostOf(n), containers: [of(n)] }));
const server = (n: number, more: Partial<MadeAgent> = {}): MadeAgent => ({
  name: `c${n}`,
  advertise: address(n),
  expect: 3,
  ...more,
});
const nodesOf = ({ topology }: Read): readonly string[] =>
  topology?.datacenters.flatMap(({ name, nodes }) =>
    nodes.map((node) => `${name} ${node.name} ${node.role}${node.bootstrap ? ' bootstrap' : ''}`),
  ) ?? [];

const SERVERS = ['dc1 c1 server bootstrap', 'dc1 c2 server', 'dc1 c3 server'];

it.each([
  [{ status: 500, body: 'EOF' }, 'Consul returned 500'],
  [{ status: 200, body: '[]' }, 'ACLs hide'],
])('says that nodes may be missing if the members are %j', async (members, reason) => {
  const { notes } = await read(
    three((n) => ({ name: 'consul', command: ['agent'], agent: server(n, n === 1 ? { members } : {}) })),
  );
  expect(notes.match(/may lack nodes.*/g)).toEqual([expect.stringContaining(reason)]);
});

it('reports a finding once, and names every host unless it is common to all', async () => {
  const { notes } = await read(
    [1, 2, 3, 4, 5, 6, 7].map((n) => ({
      address: address(n),
      containers: [{ name: `consul${n}`, command: ['agent'], agent: server(n, { client: n > 3 }) }],
    })),
  );
  expect(notes.match(/^.*is lost with its container/gm)).toEqual([
    expect.stringContaining('the data of c1 … c7'),
  ]);
  const hosts = notes.match(/^.*(?=: .*, client$)/gm);
  expect(hosts?.map((names) => names.split(', ').length)).toEqual([4]);
});

it('reports the equal findings of three hosts once', async () => {
  const { notes } = await read(three((n) => ({ name: 'consul', command: ['agent'], agent: server(n) })));
  expect(notes.match(/^.*is lost with its container/gm)).toEqual([
    expect.stringMatching(/^\S+, \S+, \S+: the data of c1, c2, c3 is/),
  ]);
  expect(notes.match(/, server$/gm)).toHaveLength(1);
});

describe('import recognizes three servers configured by', () => {
  const plain = { name: 'consul', hostname: 'localhost.localdomain' };
  const ways: Readonly<Record<string, (n: number) => Omit<MadeContainer, 'agent' | 'name'>>> = {
    CONSUL_LOCAL_CONFIG: (n) => ({
      command: ['agent'],
      env: [`CONSUL_LOCAL_CONFIG={"server":true,"bootstrap_expect":3,"node_name":"c${n}"}`],
    }),
    'a configuration file': () => ({
      command: ['agent', '-config-dir=/consul/config'],
      mounts: [{ Type: 'bind', Source: '/srv/consul/conf', Destination: '/consul/config' }],
    }),
    'sh -c': () => ({ command: ['sh', '-c', 'consul agent -server -bootstrap-expect=3'] }),
    'an entrypoint without a command': () => ({
      command: [],
      entrypoint: ['consul', 'agent', '-server', '-bootstrap-expect=3'],
    }),
    'the variables of bitnami/consul': () => ({
      image: 'bitnami/consul:1.21',
      entrypoint: ['/opt/bitnami/scripts/consul/entrypoint.sh'],
      command: ['/opt/bitnami/scripts/consul/run.sh'],
      env: ['CONSUL_BOOTSTRAP_EXPECT=3', 'CONSUL_RETRY_JOIN=192.0.2.11'],
    }),
    ContainerPilot: () => ({
      image: 'autopilotpattern/consul',
      entrypoint: ['/usr/local/bin/containerpilot'],
      command: [],
    }),
    'an image of Consul Enterprise': () => ({
      image: 'hashicorp/consul-enterprise:1.21-ent',
      command: ['agent', '-server'],
    }),
    'an image of one’s own': () => ({
      image: 'registry.example/base/discovery:7',
      command: ['agent', '-server'],
    }),
    'a template for the address': () => ({
      command: ['agent', '-server', '-bootstrap-expect=3', '-advertise', '{{ GetInterfaceIP "eth0" }}'],
    }),
  };
  it.each(Object.entries(ways))('%s', async (_way, of) => {
    const found = await read(
      three(
        (n) => ({ ...plain, ...of(n), agent: server(n) }),
        // Given by name: only the agents know the addresses.
        (n) => `node${n}.example.com`,
      ),
    );
    expect(found.errors).toEqual([]);
    expect(nodesOf(found)).toEqual(SERVERS);
    expect(found.topology).toMatchObject({ bootstrap: 'robust', api: 'loopback', firewall: 'leave' });
    expect(found.topology?.hosts.map(({ advertise }) => advertise)).toEqual([1, 2, 3].map(address));
  });
});

/** One host with this container. */
const one = (container: Partial<MadeContainer>): MadeHost[] => [
  {
    address: address(1),
    containers: [
      { name: 's1', command: ['agent', '-server'], agent: server(1, { expect: 1 }), ...container },
    ],
  },
];

describe('the document', () => {
  it('names nodes as Consul does, also where its DNS does not resolve them', async () => {
    const names = ['', 'node1.example.com', 'node_2', '_gateway'];
    const found = await read(
      three((n) => ({ name: 'consul', command: ['agent'], agent: server(n, { name: names[n] ?? '' }) })),
    );
    expect(found.errors).toEqual([]);
    expect(nodesOf(found).map((node) => node.split(' ')[1])).toEqual(names.slice(1));
  });

  it('leaves unspecified host settings to ~/.ssh/config', async () => {
    const { hosts, context } = madeByHand(one({}));
    const { text } = await importCluster(hosts, context);
    expect(text).not.toMatch(/ssh:|port:|user:/);
  });

  it('reports two agents with the same name', async () => {
    const found = await read(
      three((n) => ({
        name: 'consul',
        command: ['agent'],
        agent: server(n, { name: n === 1 ? 'c1' : 'debian' }),
      })),
    );
    expect(found.topology).toBeUndefined();
    expect(found.errors).toEqual(['another node is already named "debian"']);
  });

  it.each([0, 2, 3])('has prometheus if agents serve it, and names the others: %i do', async (count) => {
    const found = await read(
      three((n) => ({ name: 'consul', command: ['agent'], agent: server(n, { prometheus: n <= count }) })),
    );
    expect(found.topology?.prometheus === true).toBe(count > 0);
    expect(found.notes.includes('until they are recreated: c3')).toBe(count === 2);
  });

  it('has the datacenters that the agents are in', async () => {
    const found = await read(
      three((n) => ({
        name: 'consul',
        command: ['agent', '-server', `-datacenter=${n === 1 ? 'east' : 'west'}`],
        agent: server(n, { datacenter: n === 1 ? 'east' : 'west', expect: n === 1 ? 1 : 2, apart: n === 1 }),
      })),
    );
    expect(found.errors).toEqual([]);
    expect(found.notes).toContain('the datacenters east, west are not joined over WAN gossip');
    expect(nodesOf(found)).toEqual([
      'east c1 server bootstrap',
      'west c2 server bootstrap',
      'west c3 server',
    ]);
  });

  it('keeps the style of the tutorial, where one server expects the others', async () => {
    const found = await read(
      three((n) => ({ name: 'consul', command: ['agent'], agent: server(n, { expect: n === 2 ? 3 : 0 }) })),
    );
    expect(found.topology?.bootstrap).toBe('classic');
    expect(nodesOf(found)).toEqual(['dc1 c1 server', 'dc1 c2 server bootstrap', 'dc1 c3 server']);
  });

  it('carries the agent’s options, and names the others without their secrets', async () => {
    const key = 'pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=';
    const found = await read(
      one({
        command: [
          ...['agent', '-server', '-bootstrap-expect=1', `-encrypt=${key}`, '-http-port=8700'],
          ...['-config-dir=/etc/consul', '-log-level', 'debug', '-recursor=192.0.2.53'],
        ],
        agent: server(1, { expect: 1, http: '127.0.0.1:8700' }),
      }),
    );
    expect(found.errors).toEqual([]);
    expect(found.topology?.agentOptions).toEqual(['-log-level=debug', '-recursor=192.0.2.53']);
    expect(found.notes).toContain('-encrypt, -http-port=8700, -config-dir=/etc/consul');
    expect(found.notes).toContain('listens on 127.0.0.1:8700');
    expect(found.notes).not.toContain(key);
  });

  it.each([
    { entrypoint: ['consul', 'agent', '-server', '-encrypt', 'c2VjcmV0'], command: [] },
    { entrypoint: ['sh', '-c', 'consul agent -server -encrypt=c2VjcmV0'], command: [] },
    { command: ['agent', '-server', '-atlas-token=c2VjcmV0'] },
  ])('never shows a secret of the command line: %j', async (container) => {
    const { hosts, context } = madeByHand(one(container));
    const { text, notes } = await importCluster(hosts, context);
    expect(`${text}${notes.map(english)}`).not.toContain('c2VjcmV0');
    expect(notes.map(english).join()).toMatch(/-encrypt|-atlas-token/);
  });

  it('reports the container’s creation options, but not the values of variables', async () => {
    const found = await read(
      one({
        env: ['CONSUL_LICENSE=02MV4UU43BK5'],
        user: '1000',
        mounts: [{ Type: 'bind', Source: '/srv/certs', Destination: '/certs' }],
        config: {
          Ulimits: [{ Name: 'nofile', Soft: 65536, Hard: 65536 }],
          Memory: 536_870_912,
          LogConfig: { Type: 'json-file', Config: { 'max-size': '10m' } },
          CapAdd: ['NET_BIND_SERVICE'],
        },
      }),
    );
    for (const option of [
      '-e CONSUL_LICENSE',
      '--user 1000',
      '-v /srv/certs:/certs',
      '--ulimit nofile=65536:65536',
      '--memory 536870912',
      '--log-opt max-size',
      '--cap-add NET_BIND_SERVICE',
    ])
      expect(found.notes).toContain(option);
    expect(found.notes).not.toContain('02MV4UU43BK5');
  });

  it.each([
    [
      'a directory',
      { Type: 'bind', Source: '/srv/consul/data', Destination: '/consul/data' },
      'volume',
      'is in /srv/consul/data',
    ],
    [
      'a volume above it',
      { Type: 'volume', Name: 'all', Source: '/x', Destination: '/consul' },
      'volume',
      'is in all',
    ],
    [
      'no volume but that of the configuration',
      { Type: 'volume', Name: 'conf', Source: '/x', Destination: '/consul/config' },
      'anonymous',
      'is lost with its container',
    ],
  ] as const)('recognizes data in %s', async (_where, mount, data, output) => {
    const found = await read(one({ mounts: [mount] }));
    expect(found.topology?.data).toBe(data);
    expect(found.notes).toContain(output);
  });
});

describe('two clusters', () => {
  it('are not merged into one document, whatever their datacenters are called', async () => {
    const made = three((n) => ({
      name: 'consul',
      command: ['agent'],
      agent: server(n, n === 3 ? { pool: 'other' } : {}),
    }));
    await expect(read(made)).rejects.toMatchObject({
      code: 'conflict',
      message: 'c1 and c3 belong to different clusters, although both are in a datacenter named dc1',
    });
  });

  it('are not assumed for a client that cannot join', async () => {
    const { hosts, context } = madeByHand(
      three((n) => ({
        name: 'consul',
        command: ['agent'],
        agent: server(n, n === 3 ? { pool: 'other', client: true } : {}),
      })),
    );
    const { notes, sick } = await importCluster(hosts, context);
    expect([notes.map(english)[0], sick]).toEqual(['c3 has not joined the others', true]);
  });
});

describe('import reports', () => {
  it.each([
    [{ 'com.docker.swarm.service.name': 'consul_server' }, 'Docker Swarm'],
    [{ 'com.docker.compose.project': 'shop' }, 'Docker Compose'],
    [{ 'io.kubernetes.pod.name': 'consul-0' }, 'Kubernetes'],
    [{ 'com.hashicorp.nomad.alloc_id': '1' }, 'Nomad'],
  ])('that %j belongs to %s', async (labels, manager) => {
    expect((await read(one({ labels }))).notes).toContain(`s1 is managed by ${manager}`);
  });

  it('which agents of the cluster it was not given', async () => {
    const found = await read(one({}), [server(2), { name: 'web', advertise: '192.0.2.40', client: true }]);
    expect(found.notes).toContain('dc1 also has c2 (192.0.2.12), web (192.0.2.40)');
  });

  it('that a container ends with its command, and skips containers that exited meanwhile', async () => {
    const [host] = one({ config: { AutoRemove: true } });
    if (host === undefined) throw new Error('no host');
    expect((await read([{ ...host, vanishing: 2 }])).notes).toContain('was started with --rm');
  });
});

describe('an API on a non-default address', () => {
  const LAN = { name: 's1', command: ['agent', '-server', '-client', address(1)] };
  it.each([
    ['on the address of the LAN', LAN, `${address(1)}:8500`, `${address(1)}:8500`],
    ['on another port', { ...LAN, command: ['agent'] }, '127.0.0.1:8700', '127.0.0.1:8700'],
    [
      'published on one address',
      {
        ...LAN,
        bridged: '172.17.0.2',
        config: { PortBindings: { '8500/tcp': [{ HostIp: address(1), HostPort: '8700' }] } },
      },
      '0.0.0.0:8500',
      `${address(1)}:8700`,
    ],
  ] as const)('%s is used by status and the live view', async (_where, container, http, httpApi) => {
    const made = one({ ...container, agent: server(1, { expect: 1, http }) });
    const found = await read(made);
    expect(found.errors).toEqual([]);
    expect(found.topology?.hosts[0]).toMatchObject({ advertise: address(1), httpApi });
    expect(found.notes).toContain(`listens on ${httpApi}`);
    const { context } = madeByHand(made);
    const [host] = found.topology?.hosts ?? [];
    if (host === undefined) throw new Error('no host');
    const leader = await withHost(host, context, (connection) => consulApi(connection).leader());
    expect(leader).toMatch(/:8300$/);
  });

  it('over HTTPS only is watched', async () => {
    const { topology } = await read(one({ agent: server(1, { http: '127.0.0.1:8501', https: true }) }));
    expect(topology?.hosts).toMatchObject([{ httpApi: '127.0.0.1:8501', unmanaged: { https: true } }]);
  });

  it('on an address that the document does not know is refused with a hint', async () => {
    await expect(read(one({ agent: server(1, { http: '198.51.100.1:8500' }) }))).rejects.toMatchObject({
      code: 'conflict',
      message: 'the HTTP API of s1 is reachable only at 198.51.100.1:8500',
    });
  });

  it.each([
    ['inside its container', '127.0.0.1:8500', undefined],
    ['at 172.17.0.2:8500', '0.0.0.0:8500', undefined],
    // Another interface of the host, of which the document does not know.
    ['at 198.51.100.1:8500', '0.0.0.0:8500', '198.51.100.1'],
  ])('only %s is queried from inside', async (_where, http, HostIp) => {
    const bindings = HostIp === undefined ? {} : { '8500/tcp': [{ HostIp, HostPort: '8500' }] };
    const { topology } = await read(
      one({
        bridged: '172.17.0.2',
        config: { PortBindings: bindings },
        agent: server(1, { expect: 1, http }),
      }),
    );
    expect(topology?.hosts[0]?.unmanaged).toEqual({ form: 'container', container: 's1', inside: true });
  });

  it('with several listeners is queried at one that the document can express', async () => {
    const PortBindings = {
      '8500/tcp': [
        { HostIp: '198.51.100.1', HostPort: '8500' },
        { HostIp: address(1), HostPort: '8500' },
      ],
    };
    const found = await read(
      one({
        bridged: '172.17.0.2',
        config: { PortBindings },
        agent: server(1, { expect: 1, http: '0.0.0.0:8500' }),
      }),
    );
    expect(found.topology?.hosts[0]?.httpApi).toBe(`${address(1)}:8500`);
  });

  it.each([false, true])(
    'on every address is exposed; behind a proxy in the container: %s',
    async (proxied) => {
      const found = await read(one({ agent: server(1, { expect: 1, http: '0.0.0.0:8500', proxied }) }));
      expect(found.topology?.api).toBe('exposed');
      expect(found.topology?.hosts[0]?.httpApi).toBeUndefined();
    },
  );

  it('in a bridged container without -advertise is identified by the container’s address', async () => {
    const found = await read(
      one({
        bridged: '172.17.0.2',
        config: { PortBindings: { '8500/tcp': [{ HostIp: '', HostPort: '8500' }] } },
        agent: server(1, { name: '3f4e5d6c7b8a', advertise: '172.17.0.2', expect: 1, http: '0.0.0.0:8500' }),
      }),
    );
    expect(found.errors).toEqual([]);
    expect(found.topology?.hosts[0]).toMatchObject({ address: address(1), advertise: '172.17.0.2' });
    expect(found.topology?.hosts[0]?.httpApi).toBeUndefined();
    expect(found.notes).toContain('other agents reach 3f4e5d6c7b8a at 172.17.0.2');
  });
});

describe('adoption', () => {
  /** Hosts as preflight finds them. */
  function factsOf(topology: Topology, made: readonly MadeHost[]): Record<string, ReachableFacts> {
    const bare = bareFacts(topology);
    return Object.fromEntries(
      topology.hosts.map((host, index): [string, ReachableFacts] => {
        const container = made[index]?.containers[0];
        const found = bare[host.name];
        if (container === undefined || found === undefined || container.agent === null)
          throw new Error('no agent');
        const info = inspected(container, 1);
        const agent = {
          version: '1.22.0',
          nodeName: container.agent.name,
          datacenter: container.agent.datacenter ?? 'dc1',
          server: true,
          leader: `${address(1)}:8300`,
          peers: [1, 2, 3].map((n) => `${address(n)}:8300`),
        };
        return [
          host.name,
          { ...found, containers: [{ ...containerFacts(info), ...adoptionFacts(info, IMAGE, {}) }], agent },
        ];
      }),
    );
  }

  interface Adopted {
    readonly topology: Topology;
    /** Hosts after the adoption. */
    readonly facts: Record<string, ReachableFacts>;
  }

  /** Imports and adopts, which changes nothing but the records; a second plan is empty. */
  async function adopted(made: readonly MadeHost[], token?: string): Promise<Adopted> {
    const { topology } = await read(made, [], token);
    if (topology === undefined) throw new Error('no document');
    const facts = factsOf(topology, made);
    const plan = planApply(topology, facts, { adopt: true });
    expect(blockingIssues(plan)).toEqual([]);
    const changing = plan.steps.filter(changesHost);
    expect([...new Set(changing.map(({ action }) => action.kind))].sort()).toEqual(['adopt']);
    expect(JSON.stringify(plan)).not.toMatch(/02MV4UU43BK5|c2VjcmV0/);
    const recorded = Object.fromEntries(
      Object.entries(facts).map(([host, found]) => {
        const record = plan.steps.find((step) => step.host === host && step.action.kind === 'record')?.action;
        if (record?.kind !== 'record') throw new Error('no record');
        const state = { ...record.state, since: 'then', updated: 'then', lastPlan: plan.id };
        const kept = parseState(Buffer.from(JSON.stringify(state)).toString('base64'));
        if (kept === undefined) throw new Error('the record cannot be read');
        return [host, { ...found, workdir: { exists: true, files: [], state: kept } }];
      }),
    );
    expect(changeCount(planApply(topology, recorded))).toBe(0);
    return { topology, facts: recorded };
  }

  /** What the next plan says of the first of these hosts after `docker rm -f` on all of them. */
  function afterRemoval({ topology, facts }: Adopted, removed: readonly string[]) {
    const left = Object.entries(facts).map(([host, found]): [string, ReachableFacts] => {
      const { agent, ...gone } = found;
      return [host, removed.includes(host) || agent === undefined ? { ...gone, containers: [] } : found];
    });
    return planApply(topology, Object.fromEntries(left)).issues.filter(({ host }) => host === removed[0]);
  }

  it('blocks a replacement container that would silently lose settings', async () => {
    const made = three((n) => ({
      name: 'consul',
      command: ['agent', '-encrypt=c2VjcmV0'],
      env: ['CONSUL_LOCAL_CONFIG={"server":true}', 'CONSUL_LICENSE=02MV4UU43BK5'],
      config: { Ulimits: [{ Name: 'nofile', Soft: 1, Hard: 1 }] },
      agent: server(n, { name: `server${n}.example.com` }),
    }));
    const [blocker] = afterRemoval(await adopted(made), ['host1']);
    expect(blocker).toMatchObject({ severity: 'blocker', code: 'adopted-beyond' });
    expect(String(blocker?.message)).toContain(
      '-encrypt, -e CONSUL_LICENSE, -e CONSUL_LOCAL_CONFIG, --ulimit nofile=1:1',
    );
  });

  it('by an older Raftyard, which recorded less, stays as it is', async () => {
    const made = three((n) => ({
      name: 'consul',
      command: ['agent', '-server'],
      config: { IpcMode: 'host' },
      agent: server(n),
    }));
    const { topology, facts } = await adopted(made);
    const older = Object.fromEntries(
      Object.entries(facts).map(([host, found]): [string, ReachableFacts] => {
        const { beyond, ...state } = found.workdir.state ?? {};
        expect(beyond).toEqual(['--ipc host']);
        return [host, { ...found, workdir: { ...found.workdir, state: state as HostState } }];
      }),
    );
    expect(changeCount(planApply(topology, older))).toBe(0);
    expect(afterRemoval({ topology, facts: older }, ['host1']).map(({ code }) => code)).not.toContain(
      'adopted-beyond',
    );
  });

  it.each([
    [{ Type: 'volume', Name: 'consul-data', Source: '/x', Destination: '/consul/data' }, 'consul-data'],
    [{ Type: 'bind', Source: '/srv/consul', Destination: '/consul/data' }, '/srv/consul'],
  ] as const)('does not start an empty cluster while the data is still in %j', async (mount, place) => {
    const cluster = await adopted(
      three((n) => ({ name: 'consul', command: ['agent', '-server'], mounts: [mount], agent: server(n) })),
    );
    const of = (removed: readonly string[]) =>
      afterRemoval(cluster, removed).find(({ code }) => code === 'adopted-data');
    expect(of(['host1'])).toMatchObject({ severity: 'warning' });
    expect(of(['host1', 'host2', 'host3'])).toMatchObject({ severity: 'blocker' });
    expect(String(of(['host1'])?.message)).toContain(place);
  });

  it('adds no agent that lacks the keys of the others', async () => {
    const { topology, facts } = await adopted(
      three((n) => ({ name: 'consul', command: ['agent', '-server'], agent: server(n) })),
    );
    const encrypted = Object.fromEntries(
      Object.entries(facts).map(([host, { agent, ...found }]): [string, ReachableFacts] => [
        host,
        agent === undefined || host === 'host3'
          ? { ...found, containers: [], workdir: { exists: false, files: [] } }
          : {
              ...found,
              agent: {
                ...agent,
                gossip: { encrypted: true, verifyIncoming: true, verifyOutgoing: true },
                acl: { enabled: true, deny: true },
              },
            },
      ]),
    );
    const plan = planApply(topology, encrypted);
    expect(blockingIssues(plan).map(({ code, host }) => `${host} ${code}`)).toEqual(['host3 keyless']);
    expect(english(plan.issues.find(({ code }) => code === 'keyless')?.message ?? '')).toBe(
      'c3 would be unable to join dc1: its agents require a gossip key, an ACL token, which Raftyard does not have',
    );
  });
});

describe('a cluster with ACLs, gossip encryption and TLS', () => {
  const secured = three((n) => ({
    name: 'consul',
    command: ['agent', `-advertise=${address(n)}`, `-node=c${n}`],
    agent: server(n, { form: 'secured' }),
  }));

  it('is read with a token, to which the document refers', async () => {
    const found = await read(secured, [], 'env:CONSUL_HTTP_TOKEN');
    expect(nodesOf(found)).toEqual(SERVERS);
    expect(found.topology?.hosts.map(({ token }) => token)).toEqual(Array(3).fill('env:CONSUL_HTTP_TOKEN'));
    for (const what of ['gossip is encrypted', 'the agents use TLS', 'ACLs are on'])
      expect(found.notes).toContain(what);
  });

  it('has its servers detected from ports alone, with hosts given by name', async () => {
    const named = secured.map((host, index) => ({
      address: `node${index + 1}.example.com`,
      containers: host.containers.map((container) => ({ ...container, command: ['agent'] })),
    }));
    const found = await read(named);
    expect(found.errors.filter((error) => !error.includes('set advertise'))).toEqual([
      'another node is already named "consul"',
      'another node is already named "consul"',
    ]);
  });

  it('has its servers detected without a token, with a hint on supplying one', async () => {
    const found = await read(secured);
    expect(found.errors).toEqual([]);
    expect(nodesOf(found)).toEqual(SERVERS);
    expect(found.notes).toContain('Permission denied');
    expect(found.notes).toContain('--token env:NAME');
  });
});

describe('several agents on one machine', () => {
  it('are watched, and never changed', async () => {
    const containers = [1, 2, 3].map((n) => ({
      name: `s${n}`,
      command: ['agent', '-server'],
      bridged: `172.18.0.1${n}`,
      agent: server(n, { advertise: `172.18.0.1${n}`, http: '0.0.0.0:8500' }),
    }));
    const topology = newTopology({
      name: 'one machine',
      hosts: [1, 2, 3].map((n) => ({
        name: `host${n}`,
        address: address(1),
        advertise: `172.18.0.1${n}`,
        httpApi: `172.18.0.1${n}:8500`,
      })),
    });
    const named = {
      ...topology,
      datacenters: topology.datacenters.map((datacenter) => ({
        ...datacenter,
        nodes: datacenter.nodes.map((node, index) => ({ ...node, name: `c${index + 1}` })),
      })),
    };
    expect(readTopology(serialiseTopology(named)).findings).toEqual([]);
    const { context } = madeByHand([1, 2, 3].map(() => ({ address: address(1), containers })));
    const { datacenters } = await status(named, context);
    expect(datacenters[0]?.nodes.map((node) => `${node.name} ${node.status} ${node.address}`)).toEqual(
      [1, 2, 3].map((n) => `c${n} alive 172.18.0.1${n}`),
    );
    const plan = planApply(named, bareFacts(named), { adopt: true });
    expect(blockingIssues(plan).map(({ code }) => code)).toContain('shared-machine');
    // Before their common lock is taken.
    const run = { plan: async () => ({ plan }), begin: async () => true as const };
    await expect(
      runPlan(named, { connector: context.connector, journalDir: '/nowhere', holder: 'test' }, run),
    ).rejects.toMatchObject({
      code: 'blocked',
      message: expect.stringContaining('are the same machine') as string,
    });
  });
});

describe('import finds agents only', () => {
  it.each(['connect proxy -sidecar-for web', 'watch -type=key -key=a cat', 'lock a sleep 1', 'sleep 600'])(
    'not a container that runs %s',
    async (command) => {
      const other = { name: 'other', command: command.split(' '), agent: null };
      const [host] = one({});
      expect(
        nodesOf(await read([{ address: address(1), containers: [other, ...(host?.containers ?? [])] }])),
      ).toEqual(['dc1 c1 server bootstrap']);
      await expect(read([{ address: address(1), containers: [other] }])).rejects.toMatchObject({
        code: 'conflict',
      });
    },
  );

  it('gives each of several on one machine its own host entry', async () => {
    const containers = [1, 2, 3].map((n) => ({
      name: `s${n}`,
      command: ['agent', '-server'],
      agent: server(n, { advertise: address(1), http: `127.0.0.1:${9500 + n}` }),
    }));
    const found = await read([{ address: address(1), containers }]);
    expect(nodesOf(found)).toEqual(SERVERS);
    expect(found.topology?.hosts).toMatchObject(
      [1, 2, 3].map((n) => ({
        name: `host1-s${n}`,
        httpApi: `127.0.0.1:${9500 + n}`,
        unmanaged: { container: `s${n}` },
      })),
    );
  });
});
