/** `prometheus` in document, plan and export. A real Prometheus reads these files in tests/integration/export/prometheus.test.ts. */
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import { exportTopology } from '../../../src/shared/export/index.js';
import { changeCount, driftOf, planApply } from '../../../src/shared/plan/index.js';
import { FULLY_SECURED, readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { bareFacts, threeServers } from '../plan/fixture.js';
import { applied, before, stepsOfKind } from '../plan/secured.js';

const on = threeServers({ prometheus: true });
const JOB = `consul-${on.id.slice(0, 8)}`;
const text = (change: Partial<Topology>, path: string): string =>
  exportTopology({ ...on, ...change }, 'prometheus').find((file) => file.path === path)?.content ?? '';
const job = (change: Partial<Topology>, folder = '') =>
  parse(text(change, `${folder}prometheus.yml`))?.scrape_configs[0];

it('writes and reads the prometheus setting', () => {
  expect(readTopology(serialiseTopology(on)).topology?.prometheus).toBe(true);
});

it.each(['robust', 'classic'] as const)(
  're-creates servers one at a time when metrics are enabled or disabled: %s',
  (bootstrap) => {
    const both = [threeServers({ bootstrap }), { ...on, bootstrap }] as const;
    for (const [was, now] of [both, [both[1], both[0]] as const]) {
      const plan = planApply(now, applied(was));
      const steps = stepsOfKind(plan, 'container-replace');
      expect(
        steps.map((step) => steps.filter(({ id }) => id !== step.id && before(plan, step).has(id)).length),
      ).toEqual([0, 1, 2]);
      const settled = planApply(now, applied(now));
      expect(changeCount(settled)).toBe(0);
      expect(driftOf(now, applied(was), plan)).not.toEqual(driftOf(now, applied(now), settled));
    }
  },
);

it.each([
  ['1.0.7', false],
  ['1.1.0', true],
])('passes the setting to Consul %s: %s', (version, given) => {
  const topology = { ...on, image: `consul:${version}` };
  expect(JSON.stringify(desiredNodes(topology)).includes('telemetry')).toBe(given);
  expect(
    planApply(topology, bareFacts(topology)).issues.some(({ code }) => code === 'prometheus-version'),
  ).toBe(!given);
});

it('scrapes an API on the loopback from its own host, also with TLS', () => {
  const change = { secure: FULLY_SECURED };
  expect(job(change)).toBeUndefined();
  expect(job(change, 'hosts/docker02/')).toMatchObject({
    authorization: { credentials_file: `${JOB}-token` },
    static_configs: [{ targets: ['127.0.0.1:8500'], labels: { instance: 'node2.dc1' } }],
  });
  expect(job(change, 'hosts/docker02/')).not.toHaveProperty('scheme');
});

it('scrapes an exposed API directly, and verifies its certificate', () => {
  const hosts = on.hosts.map((host, index) => ({ ...host, advertise: `2001:db8::${index + 1}` }));
  expect(job({ api: 'exposed', hosts }).static_configs[0].targets).toEqual(['[2001:db8::1]:8500']);
  expect(job({ api: 'exposed' })).not.toHaveProperty('authorization');
  expect(job({ api: 'exposed' }, 'hosts/docker01/')).toBeUndefined();
  const { scheme, tls_config, static_configs } = job({ api: 'exposed', secure: FULLY_SECURED });
  expect([scheme, tls_config, static_configs[0].targets]).toEqual([
    'https',
    { ca_file: `${JOB}-ca.pem` },
    ['192.0.2.1:8501'],
  ]);
});

it('follows an adopted agent to its own port, and asks for a token of its own', () => {
  const hosts = on.hosts.map((host) => ({
    ...host,
    httpApi: '127.0.0.1:18500',
    token: 'env:TOKEN' as const,
  }));
  expect(job({ hosts }, 'hosts/docker01/').static_configs[0].targets).toEqual(['127.0.0.1:18500']);
  expect(text({ hosts }, 'README.md')).toContain('Create a token');
});

it('notes when the document has not enabled metrics', () => {
  expect(exportTopology(threeServers(), 'prometheus')[0]?.content).toContain('do not serve');
  expect(text({}, 'README.md')).not.toContain('do not serve');
});

it('says that adopted containers stay as they are', () => {
  const facts = Object.fromEntries(
    Object.entries(bareFacts(on)).map(([host, bare]) => {
      const raised = applied(threeServers())[host];
      const containers = raised?.reachable ? raised.containers.map((one) => ({ ...one, labels: {} })) : [];
      return [host, { ...bare, containers }];
    }),
  );
  const says = (topology: Topology): boolean =>
    planApply(topology, facts, { adopt: true }).issues.some(({ code }) => code === 'prometheus-adopted');
  expect([says(on), says({ ...on, bootstrap: 'classic' }), says(threeServers())]).toEqual([
    true,
    true,
    false,
  ]);
});

it('says what adopted agents need for alerts on gauges', () => {
  expect(text({}, 'README.md')).toContain('disable_hostname = true');
});

it('says which panel stays empty on a Consul without the metrics of the Raft library', () => {
  expect(text({ image: 'hashicorp/consul:2.0.3' }, 'README.md')).toContain('“Last contact” stays empty');
  expect(text({ image: 'hashicorp/consul:2.1.0' }, 'README.md')).not.toContain('Last contact');
});

it('shares no file and no title with another cluster of the same name', () => {
  const names = ['aaaaaaaa', 'bbbbbbbb'].flatMap((start) => {
    const change = { id: start + on.id.slice(8), api: 'exposed', secure: FULLY_SECURED } as const;
    const [rules] = parse(text(change, 'prometheus.yml')).rule_files;
    expect(text(change, rules)).toContain('ConsulNoLeader');
    const { authorization, tls_config } = job(change);
    const { title } = JSON.parse(text(change, `grafana/dashboards/consul-${start}.json`));
    return [rules, authorization.credentials_file, tls_config.ca_file, title];
  });
  expect(new Set(names).size).toBe(8);
});

it('selects the provisioned data source in the dashboard', () => {
  const [{ name, uid }] = parse(text({}, 'grafana/provisioning/datasources/consul.yml')).datasources;
  const { templating } = JSON.parse(text({}, `grafana/dashboards/${JOB}.json`));
  expect(templating.list[0].current).toEqual({ text: name, value: uid });
});

it('scrapes over the WAN only with several datacenters', () => {
  const hosts = on.hosts.map((host, index) => ({ ...host, advertiseWan: `198.51.100.${index + 1}` }));
  const one = { api: 'exposed', hosts } as const;
  const datacenters = on.datacenters.flatMap(({ nodes }) =>
    nodes.map((node, index) => ({ name: `dc${index + 1}`, nodes: [node] })),
  );
  expect(job(one).static_configs[0].targets).toEqual(['192.0.2.1:8500']);
  expect(job({ ...one, datacenters }).static_configs[0].targets).toEqual(['198.51.100.1:8500']);
  expect(text({ ...one, datacenters }, 'README.md')).toContain('advertiseWan');
});
