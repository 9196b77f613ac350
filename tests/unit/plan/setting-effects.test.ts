/** Changes every setting of a deployed cluster, and compares the plan with the effect that the setting declares. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { traitsOf } from '../../../src/shared/plan/step-kinds.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { readTopology, serialiseTopology, setField } from '../../../src/shared/topology/index.js';
import type { Effect } from '../../../src/shared/topology/setting-effects.js';
import type { Setting, Settings } from '../../../src/shared/topology/setting-kinds.js';
import { SETTINGS } from '../../../src/shared/topology/settings.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { runs } from '../generated.js';
import { deployedWith, inspectedFor } from './moving.js';
import { KNOWN } from './secured.js';
import { servers, withNodes } from './six-hosts.js';

type Value = Parameters<typeof setField>[2];
type Key = keyof typeof SETTINGS;

/** Values of a setting as a document has them; a setting of a group is written `group.key`. */
// biome-ignore format: one line per setting
const VALUES: Record<Exclude<Key, 'dns' | 'autopilot' | 'installDocker'>, readonly Value[]> & Record<string, readonly Value[]> = {
  name: ['shop', 'store'],
  label: [undefined, 'staging'],
  defaults: [undefined, 2],
  image: ['hashicorp/consul:1.20.1', 'hashicorp/consul:1.20.2', 'hashicorp/consul:1.9.0'],
  pull: [undefined, { mirror: 'registry.example' }],
  'installDocker.from': ['distribution', 'docker'],
  'installDocker.mirror': [undefined, 'https://mirror.example/docker'],
  bootstrap: ['robust', 'classic'],
  api: ['loopback', 'exposed', 'containers'],
  firewall: ['open', 'disable', 'leave'],
  tunnel: [undefined, true],
  networks: [undefined, ['192.0.2.0/24']],
  privatePorts: [undefined, ['consul'], ['consul', 5432, '6000-6099']],
  publicPorts: [undefined, [], [8080, '7000-7099']],
  wanServices: [undefined, true],
  data: ['volume', 'anonymous'],
  secure: [undefined, { gossip: true }],
  keptSecurity: [undefined, { anonymousAccess: true }, { servers: { downPolicy: 'deny' } }],
  certificateLifetime: [undefined, '2160h'],
  longCertificates: [undefined, true],
  'dns.containers': [undefined, true],
  'dns.resolver': [undefined, true],
  'dns.restartDocker': [undefined, true],
  'dns.localUpstream': [undefined, true],
  'dns.shortNames': [undefined, false],
  'dns.fallback': [undefined, false],
  'dns.watchdog': [undefined, false],
  'dns.image': [undefined, 'registry.example/coredns:1.14.7'],
  'dns.hosts': [undefined, true],
  'dns.upstream': [['192.0.2.53'], ['192.0.2.54']],
  'dns.search': [undefined, ['node.consul']],
  workdir: ['/opt/consul', '/srv/consul', '/opt/consul/next'],
  raftMultiplier: [1, 5],
  agentOptions: [undefined, ['-log-level=debug']],
  logLimit: [undefined, '10MB', '1GB'],
  config: [undefined, { log_level: 'debug' }, { check_update_interval: '1m' }],
  serverConfig: [undefined, { log_level: 'warn' }, { check_update_interval: '2m' }],
  clientConfig: [undefined, { log_level: 'warn' }, { check_update_interval: '2m' }],
  scriptChecks: [undefined, true],
  prometheus: [undefined, true],
  disableUpdateCheck: [false, true],
  serverRejoinAgeMax: [undefined, '720h'],
  clientsAtOnce: [undefined, 2],
  hostsAtOnce: [undefined, 2],
  'autopilot.cleanupDeadServers': [undefined, false],
  'autopilot.lastContactThreshold': [undefined, '1s'],
  'autopilot.maxTrailingLogs': [undefined, 500],
  'autopilot.serverStabilizationTime': [undefined, '5s'],
  dailySnapshots: [undefined, 7],
  snapshotDays: [undefined, 30],
  snapshotToken: [undefined, true],
  registerContainers: [undefined, true, { fastChecks: false }],
  applications: [undefined, [{ name: 'shop', hosts: ['docker01'] }]],
  hostVariables: [undefined, true],
  confirmUnverified: [undefined, true],
  checkSecrets: [undefined, true],
  expect: [undefined, ['https://shop.example/', { service: 'web', instances: 2 }]],
  mute: [undefined, [{ code: 'api-open' }]],
};

/** Settings without which another one has no effect. */
const REQUIRES: Readonly<Record<string, Written>> = {
  'dns.resolver': { 'dns.containers': true },
  defaults: { 'dns.containers': true },
  'dns.restartDocker': { 'dns.containers': true, 'dns.resolver': true },
  'dns.localUpstream': { 'dns.resolver': true },
  'dns.shortNames': { 'dns.containers': true, 'dns.resolver': true },
  'dns.fallback': { 'dns.resolver': true, registerContainers: true, tunnel: false },
  'dns.watchdog': { 'dns.resolver': true },
  'dns.image': { 'dns.containers': true, 'dns.resolver': true },
  'dns.upstream': { 'dns.containers': true },
  'dns.search': { 'dns.containers': true },
  'installDocker.mirror': { 'installDocker.from': 'docker' },
  snapshotDays: { dailySnapshots: 7 },
  wanServices: {
    hosts: [1, 2, 3].map((n) => ({
      name: `docker0${n}`,
      address: `192.0.2.${n}`,
      advertiseWan: `198.51.100.${n}`,
    })),
    datacenters: [
      { name: 'dc1', nodes: [{ name: 'node1', host: 'docker01', role: 'server' }] },
      {
        name: 'dc2',
        nodes: [
          { name: 'node2', host: 'docker02', role: 'server' },
          { name: 'node3', host: 'docker03', role: 'client' },
        ],
      },
    ],
  },
};

/** Settings that vary in the deployed cluster, besides the one that changes. */
const BACKGROUND = ['data', 'workdir', 'secure', 'logLimit', 'prometheus', 'agentOptions'];

type Written = Readonly<Record<string, Value>>;

const leavesOf = (settings: Settings, prefix = ''): [string, Setting][] =>
  Object.entries(settings).flatMap(([key, setting]) =>
    setting.settings === undefined ? [[prefix + key, setting]] : leavesOf(setting.settings, `${key}.`),
  );

const BASE = serialiseTopology(
  withNodes(servers(4), (nodes) =>
    nodes.map((node, index) => (index < 3 ? node : { ...node, role: 'client' })),
  ),
);

/** Most documents begin with the same edits, and each edit parses the whole text. */
const texts = new Map<string, string>();

function textWith(edits: readonly (readonly [string, Value])[]): string {
  const last = edits.at(-1);
  if (last === undefined) return BASE;
  const id = JSON.stringify(edits);
  const text = texts.get(id) ?? setField(textWith(edits.slice(0, -1)), last[0].split('.'), last[1]);
  texts.set(id, text);
  return text;
}

function documentWith(written: Written): Topology {
  const text = textWith(Object.entries(written).filter(([, value]) => value !== undefined));
  const { topology, findings } = readTopology(text);
  if (topology === undefined) throw new Error(JSON.stringify(findings));
  return topology;
}

function effectOf({ issues, steps }: Plan): Effect {
  if (issues.some(({ severity }) => severity === 'blocker' || severity === 'conflict')) return 'refused';
  const kinds = steps.map(({ action }) => action.kind);
  if (kinds.includes('workdir-copy') || issues.some(({ code }) => code === 'data-moves')) return 'move';
  if (steps.some((step) => traitsOf(step).agent !== 'none')) return 'restart';
  return kinds.includes('agent-reload') ? 'reload' : 'none';
}

const planOf = (topology: Topology, facts: Facts): Plan => planApply(topology, facts, { secrets: KNOWN });

describe.each(leavesOf(SETTINGS))('a change of %s', (key, { onChange }) => {
  const declared = [onChange].flat();
  const values = VALUES[key] ?? [];
  const changes = values.flatMap((from) => values.flatMap((to) => (from === to ? [] : [[from, to]])));
  const background = fc.record(
    Object.fromEntries(BACKGROUND.map((name) => [name, fc.constantFrom(...(VALUES[name] ?? []))])),
  );

  it(`has the declared effect, ${declared.join(' or ')}, and loses no data`, async () => {
    const check = (others: Written): void => {
      const seen = changes.map(([from, to]) => {
        // The classic style has no secrets.
        const written = {
          ...others,
          ...(key === 'bootstrap' ? { secure: undefined } : {}),
          ...REQUIRES[key],
        };
        const before = documentWith({ ...written, [key]: from });
        const after = documentWith({ ...written, [key]: to });
        const facts = deployedWith(
          before,
          key === 'dns.restartDocker' && from === undefined ? { workloads: ['db'] } : {},
        );
        const plan = planOf(after, inspectedFor(after, before, facts));
        const found = plan.issues.filter(({ severity }) => severity !== 'note').map(({ code }) => code);
        expect(found).not.toContain('data-loss');
        expect(plan.steps.filter((step) => traitsOf(step).deletesData)).toEqual([]);
        expect(declared, `${JSON.stringify([from, to])}: ${found.join()}`).toContain(effectOf(plan));
        return effectOf(plan);
      });
      expect(new Set(seen)).toEqual(new Set(declared));
    };
    await fc.assert(fc.property(background, check), { numRuns: runs(0.05), endOnFailure: true });
  });
});
