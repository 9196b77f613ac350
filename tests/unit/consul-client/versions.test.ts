/** Every reader of the agent's API, on what real agents of every version answered. */

import { describe, expect, it } from 'vitest';
import { type ConsulApi, consulApi, Unreadable } from '../../../src/main/consul/client.js';
import { chartMetrics } from '../../../src/main/consul/metrics.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import {
  answer,
  answersOf,
  bodyOf,
  connectionTo,
  FORMS,
  type Form,
  jsonOf,
  type Scenario,
  VERSIONS,
} from './stand-in.js';

const api = (version: string, form: Form, circumstances?: Scenario) =>
  consulApi(connectionTo(version, form, circumstances));
const recorded = (version: string, form: Form, name: string) => {
  const found = answersOf(version, form).find((entry) => entry.name === name);
  if (found === undefined) throw new Error(`${version} ${form} has no ${name}`);
  return found;
};

/** The only fields that differ between versions. */
const FORMS_OF_SECURED = {
  gossip: { encrypted: true, verifyOutgoing: true, verifyIncoming: true },
  server: { configured: true, verifyOutgoing: true, verifyIncoming: true, verifyServerHostname: true },
  // A client takes no RPC: its verify_incoming is off.
  client: { configured: true, verifyOutgoing: true, verifyIncoming: false, verifyServerHostname: true },
  acl: { enabled: true, deny: true },
};
const FORMS_OF_PLAIN = {
  // The settings are on by default, and without a key they mean nothing.
  gossip: { encrypted: false, verifyOutgoing: true, verifyIncoming: true },
  server: { configured: false, verifyOutgoing: false, verifyIncoming: false, verifyServerHostname: false },
  client: { configured: false, verifyOutgoing: false, verifyIncoming: false, verifyServerHostname: false },
  acl: { enabled: false, deny: false },
};
/** The term was removed in 1.11. */
const MASTER = new Set(['1.8.7', '1.10.11']);
const ALL = VERSIONS.flatMap((version) => FORMS.map((form) => [version, form] as const));

type Path = readonly (string | number)[];
/** A reader, what it asks, and a field of the answer that it cannot do without; `[]` is the whole answer. */
const READERS: Readonly<Record<string, readonly [ask: (api: ConsulApi) => Promise<unknown>, string, Path]>> =
  {
    leader: [(consul) => consul.leader(), '/v1/status/leader', []],
    peers: [(consul) => consul.peers(), '/v1/status/peers', [0]],
    self: [(consul) => consul.self(), '/v1/agent/self', ['Member', 'Addr']],
    setup: [(consul) => consul.setup(), '/v1/agent/self', ['DebugConfig', 'DataDir']],
    debugConfig: [(consul) => consul.debugConfig(), '/v1/agent/self', ['DebugConfig', 'NodeName']],
    dnsSettings: [(consul) => consul.dnsSettings(), '/v1/agent/self', ['Config', 'Version']],
    version: [(consul) => consul.version(), '/v1/agent/self', ['Config', 'Version']],
    members: [(consul) => consul.members(), '/v1/agent/members', [0, 'Status']],
    raftConfiguration: [
      (consul) => consul.raftConfiguration(),
      '/v1/operator/raft/configuration',
      ['Servers', 0, 'Voter'],
    ],
    autopilotHealth: [
      (consul) => consul.autopilotHealth(),
      '/v1/operator/autopilot/health',
      ['Servers', 0, 'Healthy'],
    ],
    autopilotConfiguration: [
      (consul) => consul.autopilotConfiguration(),
      '/v1/operator/autopilot/configuration',
      ['MinQuorum'],
    ],
    keyring: [(consul) => consul.keyring(), '/v1/operator/keyring', [0, 'Keys']],
    metrics: [(consul) => consul.metrics(), '/v1/agent/metrics', ['Timestamp']],
    catalogNodes: [(consul) => consul.catalogNodes(), '/v1/catalog/nodes', [0, 'Node']],
    nodeAddresses: [(consul) => consul.nodeAddresses(), '/v1/catalog/nodes', [0, 'Node']],
    datacenters: [(consul) => consul.datacenters(), '/v1/catalog/datacenters', [0]],
    catalogNode: [(consul) => consul.catalogNode('client1'), '/v1/catalog/node/client1', ['Node', 'Address']],
    catalogServices: [(consul) => consul.catalogServices(), '/v1/catalog/services', ['web', 0]],
    registeredServices: [
      (consul) => consul.registeredServices('client1'),
      '/v1/catalog/node/client1',
      ['Services', 'web-1', 'Service'],
    ],
    serviceInstances: [
      (consul) => consul.serviceInstances('web'),
      '/v1/catalog/service/web',
      [0, 'ServicePort'],
    ],
    serviceHealth: [
      (consul) => consul.serviceHealth('web'),
      '/v1/health/service/web',
      [0, 'Checks', 0, 'Status'],
    ],
    health: [(consul) => consul.health('client1'), '/v1/health/node/client1', [0, 'Status']],
    checks: [(consul) => consul.checks(), '/v1/health/state/any', [0, 'ServiceID']],
    agentServices: [(consul) => consul.agentServices(), '/v1/agent/services', ['web-1', 'Service']],
    agentInstances: [(consul) => consul.agentInstances(), '/v1/agent/services', ['web-1', 'ID']],
    catalogInstances: [
      (consul) => consul.catalogInstances('client1'),
      '/v1/catalog/node/client1',
      ['Services', 'web-1', 'ID'],
    ],
    nodeRegistrations: [
      (consul) => consul.nodeRegistrations('client1'),
      '/v1/catalog/node/client1',
      ['Services', 'web-1', 'ID'],
    ],
    agentChecks: [(consul) => consul.agentChecks(), '/v1/agent/checks', ['service:web-1', 'Status']],
    executeQuery: [(consul) => consul.executeQuery('web'), '/v1/query/web/execute', ['Nodes', 0, 'Service']],
    coordinates: [(consul) => consul.coordinates(), '/v1/coordinate/nodes', []],
    wanCoordinates: [
      (consul) => consul.wanCoordinates(),
      '/v1/coordinate/datacenters',
      [0, 'Coordinates', 0, 'Coord'],
    ],
    nodeChecks: [(consul) => consul.nodeChecks('client1'), '/v1/health/node/client1', [0, 'CheckID']],
    kvKeys: [(consul) => consul.kvKeys(''), '/v1/kv/', [0]],
    kvRead: [(consul) => consul.kvRead('app/name'), '/v1/kv/app/name', [0, 'ModifyIndex']],
    kvReadMany: [(consul) => consul.kvReadMany(['app/name']), '/v1/kv/app/name', [0, 'ModifyIndex']],
    kvTree: [(consul) => consul.kvTree('app/name'), '/v1/kv/app/name', [0, 'ModifyIndex']],
    countKeys: [(consul) => consul.countKeys(), '/v1/kv/', [0]],
    aclPolicies: [(consul) => consul.aclPolicies(), '/v1/acl/policies', [0, 'ID']],
    aclTokens: [(consul) => consul.aclTokens(), '/v1/acl/tokens', [0, 'AccessorID']],
    aclTokenLinks: [(consul) => consul.aclTokenLinks(), '/v1/acl/tokens', [0, 'AccessorID']],
    aclTokenOrigins: [(consul) => consul.aclTokenOrigins(), '/v1/acl/tokens', [0, 'AccessorID']],
    aclTokenSecrets: [(consul) => consul.aclTokenSecrets(), '/v1/acl/tokens', [0, 'AccessorID']],
    aclTokenIndex: [(consul) => consul.aclTokenIndex('self'), '/v1/acl/token/self', ['ModifyIndex']],
    aclSelf: [(consul) => consul.aclSelf(), '/v1/acl/token/self', ['SecretID']],
    aclSelfIsBlank: [(consul) => consul.aclSelfIsBlank(), '/v1/acl/token/self', ['CreateIndex']],
    aclToken: [(consul) => consul.aclToken('self'), '/v1/acl/token/self', ['AccessorID']],
  };
/**
 * They change something, or answer with a stream of bytes. Sessions, single policies, permissions and Connect roots have no recording:
 * tests/e2e/status/production-cluster.test.ts, tests/integration/lifecycle/lifecycle.test.ts and address.test.ts read real ones.
 */
const OTHERS =
  'aclGrant aclPolicy connectRoots permissions allows ownToken monitor ' +
  'aclAuthMethods activeConnectRoot connectCa setConnectCa hasIntermediateCa ' +
  'aclRole findLocks sessionsWithChecks destroySession reportedConfig wholeCatalog catalogOutline ' +
  'aclCreateExpiring aclDeletePolicy deregisterAtAgent deregisterInCatalog ' +
  'aclBootstrap aclDeleteToken aclPutPolicy aclPutToken aclRoles changeKeyring deregisterNode forceLeave join leave reload removePeer ' +
  'kvCommit kvRejections sessions restoreSnapshot setAgentToken setAutopilot setMaintenance snapshot transferLeader verifyQueries';

/** The answer without one of its fields, or with something else in its place. */
function without(answered: unknown, [...path]: Path, instead?: object): unknown {
  const key = path.pop();
  if (key === undefined) return instead ?? null;
  const copy = structuredClone(answered);
  const at = path.reduce((value, name) => (value as Record<string | number, unknown>)[name], copy) as Record<
    string | number,
    unknown
  >;
  expect(at).toHaveProperty([key]);
  if (instead === undefined && !Array.isArray(at)) delete at[key];
  else at[key] = instead ?? null;
  return copy;
}

it('covers every method of the API client', () => {
  const all = Object.keys(api('1.8.7', 'plain')).sort();
  expect([...Object.keys(READERS), ...OTHERS.split(' ')].sort()).toEqual(all);
});

it('has recorded responses for the versions in common use', () => {
  expect(VERSIONS).toEqual(['1.8.7', '1.10.11', '1.12.9', '1.15.4', '1.18.2', '1.21.4', '1.22.0']);
});

describe.each(ALL)('Consul %s, %s', (version, form) => {
  const of = form === 'secured' ? FORMS_OF_SECURED : FORMS_OF_PLAIN;
  const consul = api(version, form);

  it('reports a server’s security settings and Raft state', async () => {
    expect(await consul.self()).toMatchObject({
      nodeName: 'node1',
      datacenter: 'dc1',
      server: true,
      version,
      address: '127.0.0.1',
      gossip: of.gossip,
      tls: of.server,
      acl: of.acl,
      raft: { lastIndex: expect.any(Number), appliedIndex: expect.any(Number) },
    });
    const { raft } = await consul.self();
    expect(raft?.appliedIndex).toBeGreaterThan(5);
    expect(raft?.lastContactMs).toBeGreaterThanOrEqual(0);
    expect(await consul.version()).toBe(version);
  });

  it('reports its configuration', async () => {
    const usual = { dataDir: expect.stringContaining('/data'), serverPort: 8300, gossipPort: 8301 };
    expect(await consul.setup()).toEqual({
      prometheus: false,
      ...usual,
      advertise: '127.0.0.1',
      advertiseWan: '127.0.0.1',
      expect: 3,
      http: [{ address: '127.0.0.1', port: 8500 }],
    });
    expect(await api(version, form, { agent: 'client' }).setup()).toMatchObject({
      ...usual,
      advertise: '127.0.0.4',
      expect: 0,
    });
  });

  it('reports a client’s security settings', async () => {
    expect(await api(version, form, { agent: 'client' }).self()).toMatchObject({
      nodeName: 'client1',
      server: false,
      version,
      gossip: of.gossip,
      tls: of.client,
      acl: of.acl,
      raft: null,
    });
  });

  it('reports its DNS settings', async () => {
    const usual = {
      domain: 'consul',
      port: 8600,
      onlyPassing: false,
      recordLimit: 0,
      udpLimit: 3,
      allowStale: true,
    };
    expect(await consul.dnsSettings()).toEqual({ ...usual, address: '127.0.0.1' });
    expect(await api(version, form, { agent: 'client' }).dnsSettings()).toEqual({
      ...usual,
      address: '127.0.0.4',
    });
  });

  it('reports its members, the servers of all datacenters, the leader and peers', async () => {
    const members = await consul.members();
    expect(members.map(({ name }) => name).sort()).toEqual(['client1', 'node1', 'node2', 'node3']);
    for (const member of members)
      expect(member).toMatchObject({
        status: 'alive',
        server: member.name !== 'client1',
        datacenter: 'dc1',
        version,
      });
    const wan = await consul.members({ wan: true });
    expect(wan.map(({ name }) => name).sort()).toEqual(['node1.dc1', 'node2.dc1', 'node3.dc1']);
    expect(await consul.leader()).toMatch(/^127\.0\.0\.[123]:8300$/);
    expect((await consul.peers()).sort()).toEqual(['127.0.0.1:8300', '127.0.0.2:8300', '127.0.0.3:8300']);
  });

  it('reports its voters and their autopilot health', async () => {
    const raft = await consul.raftConfiguration();
    const leader = await consul.leader();
    expect(raft?.servers).toHaveLength(3);
    for (const server of raft?.servers ?? [])
      expect(server).toMatchObject({
        id: expect.stringMatching(/^[0-9a-f-]{36}$/),
        node: expect.stringMatching(/^node[123]$/),
        voter: true,
        leader: server.address === leader,
        protocol: '3',
      });
    const health = await consul.autopilotHealth();
    expect(health).toMatchObject({ healthy: true, failureTolerance: 1 });
    expect(health?.servers).toHaveLength(3);
    for (const server of health?.servers ?? []) {
      expect(server).toMatchObject({
        serf: 'alive',
        version,
        healthy: true,
        voter: true,
        leader: server.address === leader,
        stableSince: expect.stringMatching(/^2026-11-30T/),
      });
      expect(server.lastTerm).toBeGreaterThan(0);
      expect(server.lastIndex).toBeGreaterThan(0);
      expect(server.lastContactMs).toBeGreaterThanOrEqual(0);
    }
  });

  it('is unhealthy when autopilot returns 429 with a health report', async () => {
    const found = jsonOf(version, form, 'autopilot-health') as { Servers: object[] };
    const [first, ...rest] = found.Servers;
    const sick = {
      ...found,
      Healthy: false,
      FailureTolerance: 0,
      Servers: [{ ...first, Healthy: false, SerfStatus: 'failed' }, ...rest],
    };
    const body = JSON.stringify(sick);
    const health = await api(version, form, {
      instead: { 'GET /v1/operator/autopilot/health': { status: 429, body } },
    }).autopilotHealth();
    expect(health).toMatchObject({ healthy: false, failureTolerance: 0 });
    expect(health?.servers[0]).toMatchObject({ healthy: false, serf: 'failed', voter: true });
  });

  it('reports services, their instances and their checks', async () => {
    expect((await consul.catalogServices()).value).toEqual({ consul: [], web: ['v1'] });
    const instance = {
      node: 'client1',
      id: 'web-1',
      service: 'web',
      address: '127.0.0.4',
      port: 8080,
      tags: ['v1'],
    };
    expect(await consul.serviceInstances('web')).toEqual([instance]);
    const [entry] = await consul.serviceHealth('web');
    expect(entry).toMatchObject(instance);
    expect(entry?.checks.map(({ check, serviceId }) => [check, serviceId]).sort()).toEqual([
      ['serfHealth', ''],
      ['service:web-1', 'web-1'],
    ]);
    expect((await consul.checks()).value.map(({ check }) => check).sort()).toEqual([
      'serfHealth',
      'serfHealth',
      'serfHealth',
      'serfHealth',
      'service:web-1',
    ]);
    expect(await consul.agentServices()).toEqual([{ id: 'web-1', service: 'web' }]);
    expect((await consul.agentChecks()).map(({ check }) => check)).toEqual(['service:web-1']);
    expect((await consul.coordinates())?.value).toEqual([]);
  });

  it('returns keys and values', async () => {
    expect(await consul.kvKeys('')).toEqual(['app/name']);
    expect(await consul.kvRead('app/name')).toMatchObject({ flags: '0', base64: 'cmFmdHlhcmQ=' });
    expect(await consul.kvRead('none')).toBeNull();
  });

  it('reports the catalog’s nodes and their services', async () => {
    const nodes = await consul.catalogNodes();
    expect(nodes.map(({ name }) => name).sort()).toEqual(['client1', 'node1', 'node2', 'node3']);
    for (const { id } of nodes) expect(id).toMatch(/^[0-9a-f-]{36}$/);
    expect(nodes.every(({ syncedByAgent }) => syncedByAgent)).toBe(true);
    expect(await consul.catalogNode('client1')).toEqual({ node: 'client1', address: '127.0.0.4' });
    expect(await consul.catalogNode('nobody')).toBeNull();
    expect(await consul.registeredServices('client1')).toEqual([
      { id: 'web-1', name: 'web', port: 8080, address: '', tags: ['v1'], meta: {}, checks: [] },
    ]);
    expect(await consul.registeredServices('node1')).toEqual([]);
    expect((await consul.health('client1')).map(({ check }) => check).sort()).toEqual([
      'serfHealth',
      'service:web-1',
    ]);
    expect((await consul.executeQuery('web'))?.entries).toEqual(await consul.serviceHealth('web'));
  });

  it('reports the autopilot configuration, including MinQuorum', async () => {
    expect(await consul.autopilotConfiguration()).toMatchObject({
      values: {
        minQuorum: 0,
        cleanupDeadServers: true,
        lastContactThreshold: '200ms',
        maxTrailingLogs: 250,
        serverStabilizationTime: expect.stringMatching(/^\d+s$/),
      },
      modifyIndex: expect.stringMatching(/^\d+$/),
    });
  });

  it.for(Object.entries(READERS))(
    '%s rejects a response of an unexpected shape',
    async ([, [ask, path, field]], { skip }) => {
      const output = answer(version, form, { method: 'GET', path });
      // The recorded agent has no keyring, no ACLs, or no metrics yet. With a reason, the summary would list each case.
      skip(output.status !== 200);
      for (const instead of [undefined, { unlike: 'any' }]) {
        const body = JSON.stringify(without(JSON.parse(output.body), field, instead));
        // An empty list is `null` in Go.
        if (body === 'null' && path !== '/v1/status/leader') continue;
        const error = await ask(api(version, form, { instead: { [`GET ${path}`]: { body } } })).catch(
          (caught: unknown) => caught,
        );
        expect(error).toBeInstanceOf(Unreadable);
        expect(error).toMatchObject({ code: 'consul-api', host: 'docker01', retryable: false });
        expect((error as Error).message).toContain(field.join('.'));
      }
    },
  );

  it('returns a keyring if gossip is encrypted, and reports if it is not', async () => {
    if (form === 'plain') {
      await expect(consul.keyring()).rejects.toMatchObject({
        code: 'consul-api',
        host: 'docker01',
        retryable: false,
        message: 'gossip is not encrypted in this cluster, so it has no keyring',
      });
      return;
    }
    const pools = await consul.keyring();
    expect(
      pools.map(({ wan, datacenter, nodes, keys }) => [wan, datacenter, nodes, Object.values(keys)]),
    ).toEqual([
      [true, 'dc1', 3, [3]],
      [false, 'dc1', 4, [4]],
    ]);
    for (const { keys, primary } of pools) expect(primary).toEqual(keys);
  });

  it('has a sample of its metrics, or none yet', async () => {
    const sample = await consul.metrics();
    const answered = recorded(version, form, 'metrics');
    // `NaN` is not valid JSON; from 1.12 on, such a response sometimes has status 500.
    if (answered.status === 500) {
      expect(answered.text).toBe('json: unsupported value: NaN');
      expect(sample).toBeNull();
      return;
    }
    const { Gauges, Samples } = answered.json as {
      readonly Gauges: readonly { readonly Name: string; readonly Value: number }[];
      readonly Samples: readonly { readonly Name: string; readonly Count: number }[];
    };
    // One recording is from an agent that had just started.
    if (sample !== null && Gauges.length > 0)
      expect(Math.min(...Object.values(chartMetrics(sample, 'server')).map(Number))).toBeGreaterThan(0);
    expect(sample?.gauges.map(({ name, value }) => [name, value])).toEqual(
      Gauges.map(({ Name, Value }) => [Name, Value]),
    );
    expect(sample?.samples.map(({ name, count }) => [name, count])).toEqual(
      Samples.map(({ Name, Count }) => [Name, Count]),
    );
  });

  it('reports no leader without quorum, but still lists its voters', async () => {
    const alone = api(version, form, { lost: true });
    expect(await alone.leader()).toBe('');
    const raft = await alone.raftConfiguration();
    expect(raft?.servers.map(({ voter, leader }) => [voter, leader])).toEqual([
      [true, false],
      [true, false],
      [true, false],
    ]);
    const states = (await alone.members()).map(({ status }) => status).sort();
    expect(states).toEqual(['alive', 'alive', 'failed', 'failed']);
    await expect(alone.autopilotHealth()).rejects.toMatchObject({
      retryable: true,
      message: 'Consul returned 500 for /v1/operator/autopilot/health: No cluster leader',
    });
    // The reader allows stale reads, which any server can answer.
    expect(await alone.kvRead('app/name')).toMatchObject({ base64: 'cmFmdHlhcmQ=' });
  });

  it('reports rate limiting, including on the autopilot endpoint', async () => {
    const limited = 'rate limit exceeded, try again later or against a different server';
    for (const status of [429, 503]) {
      const refused = { status, body: limited };
      const busy = api(version, form, {
        instead: { 'GET /v1/operator/autopilot/health': refused, 'GET /v1/agent/members': refused },
      });
      for (const question of [busy.autopilotHealth(), busy.members()])
        await expect(question).rejects.toMatchObject({
          code: 'consul-api',
          host: 'docker01',
          retryable: true,
          message: expect.stringMatching(
            new RegExp(`is rate limiting requests .*HTTP ${status}\\): rate limit exceeded`),
          ),
        });
    }
  });
});

it('names the tokens from before Consul 1.4, as 1.10.11 marks them', async () => {
  // Made with PUT /v1/acl/create.
  const token = { AccessorID: '2ec2a827-e26f-6e37-61ae-5fa518ccd890', Description: 'old app', Local: false };
  const body = JSON.stringify([{ ...token, Legacy: true }, token]);
  const asked = api('1.10.11', 'secured', { instead: { 'GET /v1/acl/tokens': { body } } });
  expect((await asked.aclTokens()).map(({ legacy }) => legacy)).toEqual([true, false]);
});

describe.each(VERSIONS)('ACLs of Consul %s', (version) => {
  const consul = api(version, 'secured');
  it('return policies, tokens and the caller’s identity', async () => {
    expect(Object.keys(await consul.aclPolicies())).toContain('global-management');
    expect((await consul.aclTokens()).map(({ description }) => description)).toContain('Anonymous Token');
    expect(await consul.aclSelf()).toMatchObject({
      description: MASTER.has(version) ? 'Master Token' : 'Initial Management Token',
      policies: ['global-management'],
      secret: expect.stringMatching(/^00000000-/),
    });
  });

  it('do not take a token that may read the agent for a blank one', async () => {
    expect(await consul.aclSelfIsBlank()).toBe(false);
  });

  it('are bootstrapped only once', async () => {
    expect(await consul.aclBootstrap('11111111-2222-4333-8444-555555555555')).toEqual({
      resetIndex: expect.any(Number),
    });
  });

  it('withhold unauthorized data, and report that', async () => {
    const stranger = api(version, 'secured', { token: 'none' });
    const wrong = { body: bodyOf(recorded(version, 'secured', 'self-wrong-token')), status: 403 };
    expect(await stranger.members()).toEqual([]);
    expect(await stranger.raftConfiguration()).toBeNull();
    await expect(stranger.self()).rejects.toMatchObject({
      message: expect.stringMatching(/returned 403 .*ermission denied/),
    });
    await expect(stranger.kvRead('app/name')).rejects.toMatchObject({ code: 'consul-api' });
    await expect(
      api(version, 'secured', { instead: { 'GET /v1/agent/self': wrong } }).self(),
    ).rejects.toMatchObject({ message: expect.stringContaining('ACL not found') });
  });
});

describe('a response with integers too large for a JavaScript number', () => {
  const kv = (flags: string) =>
    api('1.22.0', 'plain', {
      instead: {
        'GET /v1/kv/app/name': {
          body: `[{"LockIndex":0,"Key":"a \\"Flags\\":12345678901234567890","Flags":${flags},"Value":"cmFmdHlhcmQ=","CreateIndex":1,"ModifyIndex":2}]`,
        },
      },
    });
  it.each(['0', '42', '9007199254740993', '18446744073709551615'])(
    'keeps flags %s as they are',
    async (flags) => {
      expect(await kv(flags).kvRead('app/name')).toMatchObject({ flags, modifyIndex: 2 });
    },
  );
  it('does not mistake other values for flags', async () => {
    for (const flags of ['-1', '1.5', '"many"', 'null'])
      await expect(kv(flags).kvRead('app/name')).rejects.toBeInstanceOf(Unreadable);
  });
});

describe('a service with several ports', () => {
  const PORTS = [
    { Name: 'admin', Port: 9090 },
    { Name: 'http', Port: 8080, Default: true },
  ];
  const several = (version: string) => {
    const [entry] = structuredClone(jsonOf(version, 'plain', 'health-web')) as { Service: object }[];
    const [instance] = structuredClone(jsonOf(version, 'plain', 'service-web')) as object[];
    const health = [{ ...entry, Service: { ...entry?.Service, Port: 0, Ports: PORTS } }];
    return api(version, 'plain', {
      instead: {
        'GET /v1/health/service/web': { body: JSON.stringify(health) },
        'GET /v1/catalog/service/web': {
          body: JSON.stringify([{ ...instance, ServicePort: 0, ServicePorts: PORTS }]),
        },
      },
    });
  };
  it('uses its default port, and lists the others', async () => {
    const found = {
      port: 8080,
      ports: [
        { name: 'admin', port: 9090 },
        { name: 'http', port: 8080 },
      ],
    };
    expect((await several('1.22.0').serviceHealth('web'))[0]).toMatchObject(found);
    expect((await several('1.22.0').serviceInstances('web'))[0]).toMatchObject(found);
  });
});

describe('an agent with an unusual version string', () => {
  const named = (version: string, as: string) => {
    const answer = structuredClone(jsonOf(version, 'secured', 'self-server')) as {
      Config: { Version: string };
    };
    answer.Config.Version = as;
    return api(version, 'secured', { instead: { 'GET /v1/agent/self': { body: JSON.stringify(answer) } } });
  };
  it.each(VERSIONS)('that is really %s is read from whichever fields are present', async (version) => {
    expect(await named(version, 'main-abc').self()).toMatchObject({
      gossip: FORMS_OF_SECURED.gossip,
      tls: FORMS_OF_SECURED.server,
      acl: FORMS_OF_SECURED.acl,
    });
  });
  it('is read by its version number, ignoring any suffix', async () => {
    for (const [version, as] of [
      ['1.21.4', '1.21.4+ent'],
      ['1.22.0', '1.22.0-dev'],
      ['1.8.7', '1.8.7+dfsg1'],
      ['1.22.0', '2.0.3'],
    ] as const)
      expect((await named(version, as).self()).gossip).toEqual(FORMS_OF_SECURED.gossip);
  });
  it('cannot be described if its response does not match the version it claims', async () => {
    const error = await named('1.21.4', '1.11.11')
      .setup()
      .catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(RaftyardError);
    expect((error as Error).message).toMatch(
      /DebugConfig\.\S+: it is missing, although Consul 1\.11\.11 is known to return it$/,
    );
  });
});
