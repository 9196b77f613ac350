/** The rules on the catalog, on the recording of a healthy cluster with one change each. The log lines are those of real agents. */
import { describe, expect, it } from 'vitest';
import { readsNoNode } from '../../../src/main/features/doctor/catalog/access.js';
import { apiSettingIn } from '../../../src/main/features/doctor/catalog/api-clients.js';
import { caseOf, evaluate } from '../../../src/shared/doctor/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { withVerdicts } from '../../../src/shared/doctor/rules/names.js';
import { problem } from '../../../src/shared/live/problems.js';
import { english, msg } from '../../../src/shared/text/index.js';
import { claimId } from '../../../src/shared/values/claims.js';
import { recordings } from '../../incidents/recordings.js';

// biome-ignore lint/suspicious/noExplicitAny: the tests edit the JSON of a report
type Json = any;
type Change = (evidence: Json) => void;

const recorded =
  recordings()
    .find(({ name, version }) => name === 'catalog-healthy-variety' && version === '1.16.3')
    ?.read() ?? [];

function resultOf(access: string, changes: readonly Change[]) {
  const report: Json = structuredClone(recorded.find((one) => one.access === access)?.report);
  for (const change of changes) change(report.evidence);
  return evaluate(parseReport(JSON.stringify(report), 'report').evidence);
}

/** Returns what the changes add to the findings and notes. */
function found(changes: readonly Change[], access = 'host'): string[] {
  const [before = [], after = []] = [[], changes].map((some) => {
    const { findings, notes } = resultOf(access, some);
    return [...findings, ...notes];
  });
  return after
    .filter((one) => !before.some(({ code, service }) => code === one.code && service === one.service))
    .map(({ severity, code, likely }) => `${likely ? 'likely ' : ''}${severity} ${code}`);
}

const clientOf = (list: Json[]): Json => list.find(({ node }) => node === 'node2');
const ownOf = (evidence: Json): Json => clientOf(evidence.catalog.agents);
const agentOf = (evidence: Json): Json => clientOf(evidence.inspection.agents);

const instance =
  (fields: object = {}): Change =>
  (evidence) => {
    const address = agentOf(evidence).settings.value.advertise;
    const one = {
      node: 'node2',
      id: 'shop',
      service: 'shop',
      address,
      port: 80,
      direct: true,
      tags: [],
      ...fields,
    };
    evidence.catalog.datacenters[0].instances.value.push(one);
    for (const { tokenless } of evidence.catalog.agents) tokenless.value.push(one.service);
  };

const check =
  (status: string, fields: object = {}): Change =>
  (evidence) =>
    evidence.datacenters[0].checks.value.push({
      ...{
        node: 'node2',
        id: 'service:shop',
        name: 'shop',
        status,
        output: '',
        serviceId: 'shop',
        service: 'shop',
      },
      ...fields,
    });

/** Adds a line to the client's log, once for each age in seconds. The client has run for two hours. */
const logged =
  (text: string, ...ages: number[]): Change =>
  (evidence) => {
    const { log, runtime } = agentOf(evidence);
    const now = evidence.inspection.at;
    runtime.value.startedAt = now - 7_200_000;
    runtime.value.changedAt = runtime.value.startedAt - 1000;
    log.value.push(...ages.map((age) => ({ at: now - age * 1000, text })));
    log.value.sort((a: Json, b: Json) => a.at - b.at);
  };

const refused = (request: string, error: string, ...ages: number[]): Change =>
  logged(
    `[ERROR] agent.http: Request error: method=${request.replace(' ', ' url=')} from=172.17.0.2:5890 error="${error}"`,
    ...ages,
  );

const resolved =
  (name: string, ...addresses: string[]): Change =>
  (evidence) =>
    evidence.catalog.resolved.value.push({ name, host: 'host1', addresses });

const storedAgo =
  (seconds: number): Change =>
  (evidence) => {
    ownOf(evidence).definitions.value.storedAt = evidence.inspection.at - seconds * 1000;
  };

const onlyPassing: Change = (evidence) => {
  agentOf(evidence).settings.value.dns.onlyPassing = true;
};

/** An application uses the name of `shop`, and gets no answer. */
const inUse: Change = (evidence) => {
  const at = evidence.inspection.at;
  const name = { name: 'shop.service.consul', datacenter: 'dc1' };
  evidence.paths = {
    at,
    dialsOutside: false,
    hosts: [],
    agents: [],
    catalogs: [],
    probes: [],
    trips: [{ ...name, host: 'host2', written: name.name, dns: 'named' }],
    targets: [{ ...name, service: 'shop', instances: { state: 'complete', at, value: [] } }],
  };
};

const parked: Change = (evidence) =>
  ownOf(evidence).definitions.value.skipped.push({ service: 'shop', file: '/etc/consul.d/retired/shop.hcl' });

const MISSED = '[WARN]  agent: Check missed TTL, is now critical: check=service:shop';
const CRITICAL = '[WARN]  agent: Check is now critical: check=service:shop';
const SYNCED = '[INFO]  agent: Synced check: check=service:shop';
const ADDED = '[INFO]  agent: Synced service: service=shop';
const RESTORED = '[INFO]  agent.server.raft: restored user snapshot: index=40';
const REGISTER = 'PUT /v1/agent/service/register';
const NO_WRITE = 'Permission denied: Missing service:write on shop';
const NO_READ = String.raw`Permission denied: anonymous token lacks permission 'key:read' on \"config/shop\".`;
const PAUSED = [instance(), check('critical', { id: '_service_maintenance:shop' })];
const ENTERED = '[INFO]  agent: Service entered maintenance mode: service=shop';
const REMOVED = '[INFO]  agent: Deregistered service: service=shop';
const REAPED =
  "[INFO]  agent: deregistered service with critical health due to exceeding health check's 'deregister_critical_service_after' timeout: service=";
const WARNING = check('warning', { output: 'HTTP GET http://shop/: 429 Too Many Requests' });

it.each(['host', 'address'])('finds no fault in the varied services of a healthy cluster by %s', (access) => {
  const { findings, notes } = resultOf(access, []);
  // Nothing in the catalog tells the job `backup`, which has no port, from a service whose port was forgotten.
  expect([...findings, ...notes].map(({ code }) => code)).toEqual([
    'service-port-missing',
    'quorum-at-risk',
    'version-unsupported',
  ]);
});

describe.each<[string, [string, Change[], ...string[]][]]>([
  [
    'addresses',
    [
      ['a URL', [instance({ address: 'http://10.0.0.1' })], 'likely fault instance-address-invalid'],
      [
        'an address with a port',
        [instance({ address: '10.0.0.1:80' })],
        'likely fault instance-address-invalid',
      ],
      [
        'loopback on every node',
        ['node1', 'node2'].map((node) => instance({ node, address: '127.0.0.1' })),
        'risk service-node-local',
      ],
      ['an overlay network', [instance({ address: '10.0.9.4' })]],
      ['a name that resolves', [instance({ address: 'shop.example' }), resolved('shop.example', '10.0.0.9')]],
      [
        'a name that resolves to loopback',
        [instance({ address: 'shop' }), resolved('shop', '127.0.1.1')],
        'fault instance-name-unresolved',
      ],
      ['a name that was not looked up', [instance({ address: 'shop.example' })]],
      [
        'an external name',
        [instance({ node: 'external', address: 'db.example' }), resolved('db.example', '10.0.0.9')],
        'risk recursors-missing',
      ],
      ['no port', [instance({ port: 0 })], 'risk service-port-missing'],
      ['no port and a heartbeat', [instance({ port: 0 }), check('passing')], 'risk service-port-missing'],
      [
        'no port and a heartbeat, beside an instance with a port',
        [instance({ port: 0 }), check('passing'), instance({ id: 'shop2' })],
        'likely risk instance-port-missing',
      ],
      [
        'no port, unlike another instance',
        [instance({ service: 'web', port: 0 })],
        'fault instance-port-missing',
      ],
    ],
  ],
  [
    'lookups',
    [
      ['a name with a dot', [instance({ service: 'shop.v1' })], 'risk service-name-invalid'],
      ['a name with an underscore', [instance({ service: 'shop_v1' })]],
      ['two tags in one', [instance({ tags: ['primary,v1'] })], 'note service-tag-invalid'],
      ['a new maintenance', [...PAUSED, logged(ENTERED, 60)], 'risk service-withheld'],
      ['an old maintenance', [...PAUSED, logged(ENTERED, 3600)], 'risk service-unavailable'],
      [
        'a maintenance of a service in use',
        [...PAUSED, logged(ENTERED, 60), inUse],
        'fault service-unavailable',
      ],
      [
        'an old maintenance of the node',
        [check('critical', { id: '_node_maintenance', serviceId: '', service: '' }), logged(ENTERED, 3600)],
        'fault service-unavailable',
        // The other instance of web has only just entered its maintenance.
        'risk service-withheld',
        // `status` also warns of the node's job, its proxy and the service behind that.
        ...Array<string>(3).fill('risk service-withheld'),
      ],
      [
        'a program that is stopped for its maintenance',
        [...PAUSED, check('critical', { output: 'connection refused' })],
        'risk service-withheld',
        'risk instance-idle',
      ],
      [
        'a TTL that keeps expiring',
        [instance(), check('passing'), logged(MISSED, 5, 15, 25)],
        'fault check-flapping',
      ],
      ['a TTL that no longer expires', [instance(), check('passing'), logged(MISSED, 45, 55, 65)]],
      [
        'a check that keeps failing',
        [
          instance(),
          check('passing'),
          logged(CRITICAL, 10, 30, 50),
          logged(SYNCED, 5, 9.9, 25, 29.9, 45, 49.9, 99),
        ],
        'fault check-flapping',
      ],
      [
        'a check that failed once',
        [instance(), check('passing'), logged(CRITICAL, 10, 30, 50), logged(SYNCED, 5, 49.9, 99)],
      ],
      ['a warning', [instance(), WARNING], 'fault service-unavailable'],
      ['a warning with only_passing', [instance(), WARNING, onlyPassing], 'fault service-unavailable'],
      [
        'a warning beside a healthy instance',
        [instance(), instance({ node: 'node1' }), WARNING, onlyPassing],
        'risk name-degraded',
      ],
      [
        'a critical check without an agent',
        [instance({ node: 'external' }), check('critical', { node: 'external' })],
        'likely fault check-not-run',
      ],
      [
        'an agent without a default token',
        [(evidence) => ownOf(evidence).tokenless.value.splice(0)],
        'risk services-hidden',
      ],
    ],
  ],
  [
    'removals',
    [
      [
        'a removal without a request',
        [logged(REMOVED, 60), storedAgo(600)],
        'likely fault catalog-registration-removed',
      ],
      ['a removal through the API', [logged(REMOVED, 60), storedAgo(60)]],
      ['a removal after a restore', [logged(REMOVED, 60), storedAgo(600), logged(RESTORED, 120)]],
      [
        'an instance that has moved',
        [logged(`${REMOVED}-1`, 60), storedAgo(600), instance({ node: 'node1' })],
        'likely risk catalog-registration-removed',
      ],
      ['a removal of a service in use', [logged(REMOVED, 60), storedAgo(60), inUse], 'fault service-gone'],
      [
        'a service that a restart lost',
        [
          logged(ADDED, 8000),
          (evidence) => {
            agentOf(evidence).runtime.value.changedAt = 0;
          },
        ],
        'risk service-gone',
      ],
      ['a file that was removed before a restart', [logged(ADDED, 8000)]],
      ['a check that is gone', [instance(), logged(SYNCED, 60)], 'risk check-missing'],
      ['a parked file', [parked], 'likely risk definition-not-loaded'],
      ['a parked file of a service in use', [parked, inUse], 'likely fault definition-not-loaded'],
      ['an instance that was reaped long ago', [logged(`${REAPED}shop-1`, 3600)], 'risk service-reaped'],
      ['an old removal', [logged(REMOVED, 3600), storedAgo(7000)]],
      ['a service that has returned', [logged(REMOVED, 60), storedAgo(600), instance()]],
      [
        'the last instance reaped',
        [logged(`${REAPED}shop-1 check=service:shop-1`, 60)],
        'fault service-reaped',
      ],
      ['the claim of a redeploy reaped', [logged(`${REAPED}${claimId('bf46fd5b5f5041f4', 0)}`, 60)]],
      ['one of several instances reaped', [logged(`${REAPED}web-9 check=service:web-9`, 60)]],
      [
        'a file that was not reloaded',
        [
          (evidence) =>
            ownOf(evidence).definitions.value.defined.push({ id: 'shop', file: '/etc/consul.d/shop.hcl' }),
        ],
        'fault definition-not-loaded',
      ],
    ],
  ],
  [
    'refusals',
    [
      [
        'a key that is no longer denied',
        [refused('GET /v1/kv/config/shop', NO_READ, 40, 42, 44)],
        'risk request-refused',
      ],
      ['a denied registration', [refused(REGISTER, NO_WRITE, 900)], 'fault registration-refused'],
      [
        'one that has succeeded since',
        [refused(REGISTER, NO_WRITE, 900), logged('[INFO]  agent: Synced service: service=shop-1', 800)],
      ],
      [
        'an invalid registration',
        [refused(REGISTER, 'Invalid service address', 0)],
        'likely fault registration-refused',
      ],
      ['a registration during an election', [refused('PUT /v1/catalog/register', 'No cluster leader', 0, 1)]],
      [
        'a key that is denied again and again',
        [refused('GET /v1/kv/config/shop', NO_READ, 1, 6, 11)],
        'fault requests-refused',
      ],
      [
        'a key that was denied once',
        [refused('GET /v1/kv/config/shop', NO_READ, 30)],
        'risk request-refused',
      ],
      [
        'an unknown datacenter',
        [refused('GET /v1/health/service/web?dc=dc9', 'No path to datacenter', 1, 2, 3)],
        'fault requests-refused',
      ],
      [
        'Raftyard’s own requests',
        [
          refused('GET /v1/agent/self', 'Permission denied', 1, 2, 3, 9),
          refused('PUT /v1/kv/raftyard-check-1', NO_READ, 1, 2, 3),
        ],
      ],
      [
        'a maintenance that waits for its new token',
        [
          refused(
            'PUT /v1/agent/service/maintenance/shop-1?enable=true',
            'ACL not found',
            1,
            1,
            1,
            1,
            1,
            2,
            2,
            2,
            2,
            2,
          ),
        ],
      ],
      [
        'heartbeats for an unknown check',
        [refused('PUT /v1/agent/check/pass/service:shop', 'Unknown check "service:shop"', 0, 10)],
        'fault registration-lost',
      ],
    ],
  ],
])('%s', (_, cases) => {
  it.each(cases)('judges %s', (_title, changes, ...expected) => {
    expect(found(changes)).toEqual(expected);
  });
});

it('states no guess as a fact by address', () => {
  expect(found([instance({ address: '172.17.0.2' })], 'address')).toEqual([
    'likely risk instance-address-local',
  ]);
  const unsynced: Change = (evidence) =>
    ownOf(evidence).unsynced.value.onlyAtAgent.push({ id: 'shop', service: 'shop' });
  expect(found([unsynced], 'address')).toEqual(['likely fault service-token-denied']);
});

it('concludes nothing about a whole service from a part of the catalog', () => {
  const sampled: Change = (evidence) => {
    const [datacenter] = evidence.catalog.datacenters;
    const { at, value } = datacenter.instances;
    datacenter.instances = {
      state: 'partial',
      at,
      visible: value,
      gap: { cause: 'sampled', reason: 'too many' },
    };
  };
  const changes = [instance(), WARNING, onlyPassing, sampled];
  expect(found(changes)).toEqual([]);
  expect(resultOf('host', changes).unchecked.map(({ message }) => english(message))).toContain(
    'the addresses of instances: too many',
  );
});

it('counts the services with one flaw beyond the first five', () => {
  const many = Array.from({ length: 8 }, (_, index) =>
    instance({ id: `s${index}`, service: `s${index}`, address: '127.0.0.1' }),
  );
  const faults = resultOf('host', many).findings.filter(({ code }) => code === 'instance-address-local');
  expect(faults).toHaveLength(5);
  expect(english(faults[4]?.message ?? '')).toContain('3 more');
});

it('names the services that a failing node check takes out of lookups', () => {
  const disk = check('critical', {
    id: 'disk',
    name: 'disk',
    serviceId: '',
    service: '',
    output: '97% used',
  });
  expect(english(resultOf('host', [disk]).findings[0]?.message ?? '')).toMatch(
    /^disk on node2 .* leave out .*web/,
  );
});

it('takes “no route to host” for a network problem, not for a wrong retry_join', () => {
  const alone: Change = (evidence) => {
    const { leader, members } = agentOf(evidence);
    leader.value = '';
    members.value = members.value.filter(({ name }: Json) => name === 'node2');
  };
  const failed = logged(
    '[WARN] agent: Join cluster failed, will retry: error= * Failed to join 10.0.0.1:8301: dial tcp 10.0.0.1:8301: connect: no route to host',
    1,
  );
  const [first] = resultOf('host', [alone, failed]).findings;
  expect(first).toMatchObject({ code: 'gossip-blocked', node: 'node2', likely: true });
  expect(english(first?.next ?? '')).not.toContain('retry_join');
});

it.each([
  ['service_prefix "" { policy = "read" }', true],
  ['{"service": {"web": {"policy": "read"}}}', true],
  ['service "web" {\n  policy = "read"\n}\n# node_prefix "" { policy = "read" }', true],
  ['service "web" { policy = "read" }\nnode_prefix "" { policy = "read" }', false],
  ['acl = "write"\nservice_prefix "" { policy = "read" }', false],
  ['service "web" { policy = "write" } key_prefix "" { policy = "read" }', false],
])('tells whether the rules %j make lookups empty', (rules, expected) => {
  expect(readsNoNode(rules)).toBe(expected);
});

it.each([
  [
    ['CONSUL_HTTP_ADDR=http://user:secret@localhost:8501/v1'],
    [],
    { setting: 'CONSUL_HTTP_ADDR', address: 'localhost', port: 8501 },
  ],
  [
    ['SPRING_CLOUD_CONSUL_HOST=172.17.0.1', 'SPRING_CLOUD_CONSUL_PORT=18500'],
    [],
    { setting: 'SPRING_CLOUD_CONSUL_HOST', address: '172.17.0.1', port: 18_500 },
  ],
  [[], ['-consul-addr', '127.0.0.1:8500'], { setting: 'consul-addr', address: '127.0.0.1', port: 8500 }],
  [
    ['CONSUL_HTTP_ADDR=https://172.17.0.1:8500'],
    [],
    { setting: 'CONSUL_HTTP_ADDR', address: '172.17.0.1', port: 8500, usesTls: true },
  ],
  [[], ['consul://localhost:8500'], { setting: 'consul', address: 'localhost', port: 8500 }],
  [['CONSUL_HTTP_TOKEN=localhost', 'CONSUL_HOST=consul', 'CONSUL_SERVICE_ADDRESS=127.0.0.1'], [], undefined],
])('finds the address of the API in %j %j', (env, args, expected) => {
  expect(apiSettingIn(env, args)).toEqual(expected);
});

it('names -dev as the fault if a restart has lost a registration', () => {
  const synced = logged('[INFO]  agent: Synced service: service=shop', 60);
  const restarted: Change = (evidence) => {
    Object.assign(agentOf(evidence).runtime.value, {
      flags: ['dev'],
      startedAt: evidence.inspection.at - 30_000,
    });
  };
  expect(found([synced, restarted])).toEqual(['fault dev-mode']);
});

it.each([
  ['vault operator unseal', { output: 'Vault Sealed' }],
  ['/v1/agent/checks', { output: 'HTTP GET http://192.0.2.1/health: 503 Service Unavailable' }],
  ['service_id', { output: 'failed', service: '', serviceId: '' }],
])('advises %s instead of a deregistration', (advice, fields) => {
  const [first] = resultOf('host', [instance(), check('critical', fields)]).findings;
  expect(english(first?.next ?? '')).toContain(advice);
  expect(english(first?.next ?? '')).not.toContain('deregister');
});

it('offers to mute a node’s warning beside a name server only if an application uses the API', () => {
  const nameServer: Change = (evidence) => {
    agentOf(evidence).settings.value.dns.hasRecursors = true;
  };
  const apiClient: Change = (evidence) => {
    const value = [{ container: 'shop', setting: 'CONSUL_HTTP_ADDR', address: '192.0.2.1', port: 8500 }];
    evidence.catalog.hosts[0].apiClients = { state: 'complete', at: evidence.inspection.at, value };
  };
  const noApiClient: Change = (evidence) => {
    for (const host of evidence.catalog.hosts) delete host.apiClients;
  };
  const warning = [instance(), check('warning', { serviceId: '', service: '' }), nameServer, noApiClient];
  const offered = (changes: Change[]) =>
    resultOf('host', changes).findings.flatMap(({ service, mutes = [] }) =>
      service === 'shop' ? mutes : [],
    );
  expect(offered(warning)).toEqual([]);
  expect(offered([...warning, apiClient])).toMatchObject([{ instance: 'shop', check: 'warning' }]);
});

it('files the evidence of a name that is down under the host of its instance', () => {
  const { report } = recorded.find(({ access }) => access === 'host') ?? {};
  const { start } = caseOf(parseReport(JSON.stringify(report), 'report').evidence);
  const down = problem('name-down', { datacenter: 'dc1', service: 'db' }, msg`db is down`);
  const { causes } = withVerdicts(start, [{ ...down, nodes: ['node2'] }]);
  expect(causes).toMatchObject([{ evidence: [{ host: 'host2' }] }]);
});
