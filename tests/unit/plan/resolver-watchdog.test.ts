/** The resolver's watchdog in plans, and its agreement with them on the host's DNS servers. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseDns } from '../../../src/main/capabilities/dns/preflight.js';
import { sections } from '../../../src/main/host/script-sections.js';
import {
  HOST_SERVERS_FUNCTION,
  UPLINK_FILE,
} from '../../../src/shared/capabilities/dns/desired/host-servers.js';
import { environmentFor } from '../../../src/shared/capabilities/dns/desired/image-options.js';
import {
  DNSMASQ_FILES,
  lacksLocalAgent,
  sourceIn,
  upstreamIn,
  withoutLocalAgent,
} from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import type { DnsFacts } from '../../../src/shared/plan/capability-data/dns.js';
import { isConverged, planApply } from '../../../src/shared/plan/index.js';
import { outlineOf } from '../../../src/shared/plan/outline.js';
import { changesHost } from '../../../src/shared/plan/step-kinds.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import type { DnsOptions, Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';
import { after, codes, LOOK, type Look, named, seen, stepsOfKind } from './dns-fixture.js';

const BRIDGE = '172.17.0.1';
const base = named({ resolver: true });
const document = (dns: Partial<DnsOptions>): Topology => ({
  ...named({ resolver: true, ...dns }),
  id: base.id,
});
const SOURCES = [
  ['host', base],
  ['stub', document({ localUpstream: true })],
] as const;

/** Returns the hosts after the first apply and some later steps. */
function applied(topology: Topology, later: Plan['steps'] = []): Look {
  const facts = seen(topology);
  const plan = planApply(topology, facts);
  return after(topology, facts, { ...plan, steps: [...plan.steps, ...later] });
}
const changes = (plan: Plan): string[] => [
  ...new Set(plan.steps.filter(changesHost).map(({ action }) => action.kind)),
];
const corefileOf = ({ steps }: Plan): string =>
  steps.flatMap(({ action }) => (action.kind === 'resolver-run' ? action.corefile : []))[0] ?? '';
const withDns = (facts: Look, dns: Partial<DnsFacts>): Look =>
  Object.fromEntries(
    Object.entries(facts).map(([name, host]) => [name, { ...host, dns: { ...LOOK, ...host.dns, ...dns } }]),
  );

it('starts a stopped watchdog again, and removes it with one key', () => {
  const facts = applied(base);
  expect(changes(planApply(base, withDns(facts, { surroundings: {} })))).toEqual(['resolver-watchdog']);
  const off = document({ watchdog: false });
  expect(changes(planApply(off, facts))).toEqual(['resolver-watchdog']);
  expect(isConverged(planApply(off, applied(base, planApply(off, facts).steps)))).toBe(true);
});

it.each([
  ['systemd', {}, { systemd: false }],
  ['bash', { surroundings: { watchdog: 'unsupported' } }, {}],
] as const)('gives a host without %s a note instead', (_, dns, host) => {
  const topology = document({ containers: false });
  const plan = planApply(topology, seen(topology, dns, host));
  expect(changes(plan)).toContain('resolver-run');
  expect(changes(plan)).not.toContain('resolver-watchdog');
  expect(codes(plan)).toContain('resolver-unwatched');
});

it('follows neither dns.upstream nor the servers of Docker’s settings', () => {
  const ofDocker = seen(base, { daemonJson: { ...LOOK.daemonJson, state: 'good', dns: ['192.0.2.9'] } });
  for (const plan of [
    planApply(document({ upstream: ['192.0.2.9'] }), seen(base)),
    planApply(base, ofDocker),
  ])
    expect(sourceIn(corefileOf(plan))).toBe('fixed');
});

it('uses only the options that a CoreDNS has', () => {
  expect(['1.8.4', '1.14.4', '1.14.7'].map(environmentFor)).toEqual([
    ['RAFTYARD_FAILOVER=-unavailable'],
    ['RAFTYARD_READ_TIMEOUT=-unavailable'],
    [],
  ]);
  const timeouts = (topology: Topology) =>
    corefileOf(planApply(topology, seen(base))).match(/import \w+-timeout/g);
  expect(timeouts(base)).toHaveLength(2);
  expect(timeouts(document({ image: 'coredns/coredns:1.13.2' }))).toBeNull();
});

it('announces no restart of containers on idle hosts', () => {
  expect(
    outlineOf(planApply(base, seen(base)))
      .map(({ text }) => english(text))
      .filter((line) => line.includes('Docker')),
  ).toEqual(['Restarts Docker on docker01, docker02, docker03, where no container runs yet.']);
});

describe('a Corefile from which the watchdog has taken the host’s server', () => {
  const withCorefiles = (change: (text: string) => string, topology = base): Look =>
    applied(
      topology,
      planApply(topology, seen(topology)).steps.flatMap(({ action, ...step }) =>
        action.kind === 'resolver-run'
          ? { ...step, action: { ...action, corefile: change(action.corefile) } }
          : [],
      ),
    );
  const omitted = withCorefiles(withoutLocalAgent);

  it('needs no change, and is recognized on a host', () => {
    expect(isConverged(planApply(base, omitted))).toBe(true);
    const full = corefileOf(planApply(base, seen(base)));
    const isRecognized = (text: string) =>
      parseDns(sections(text.replace(/^/gm, 'corefile=')), { subnets: [], running: [] }, []).surroundings
        ?.omitsLocalAgent;
    expect([full, withoutLocalAgent(full)].map(isRecognized)).toEqual([undefined, true]);
    expect(upstreamIn(withoutLocalAgent(full))).toEqual(upstreamIn(full));
  });

  it.each<[string, (text: string) => string]>([
    ['without the padding', (text) => text.replace('127.0.0.1:8600 ', '')],
    ['with another change', (text) => withoutLocalAgent(text).replace('max_fails 1', 'max_fails 2')],
  ])('is rewritten %s', (_, change) => {
    expect(changes(planApply(base, withCorefiles(change)))).toEqual(['resolver-run']);
  });

  it('keeps the server out when it gets new settings', () => {
    const changed = document({ upstream: ['192.0.2.9'] });
    expect(corefileOf(planApply(changed, omitted))).toBe(
      withoutLocalAgent(corefileOf(planApply(changed, applied(base)))),
    );
  });

  it('gets the agent back where no watchdog would do that', () => {
    const datacenters = base.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map((node, index) =>
        index === 0 ? node : { ...node, role: 'client' as const },
      ),
    }));
    const sole = { ...base, datacenters };
    for (const plan of [
      planApply(document({ watchdog: false }), omitted),
      planApply(sole, withCorefiles(withoutLocalAgent, sole)),
    ]) {
      const written = plan.steps.flatMap(({ action }) =>
        action.kind === 'resolver-run' ? action.corefile : [],
      );
      expect(written.map(lacksLocalAgent)).toEqual([false, false, false]);
    }
  });
});

it('gives a server’s watchdog the address of its HTTP API, and a client’s none', () => {
  const hosts = base.hosts.map((host, index) =>
    index === 1 ? { ...host, httpApi: '192.0.2.2:8510' } : host,
  );
  const datacenters = base.datacenters.map((datacenter) => ({
    ...datacenter,
    nodes: datacenter.nodes.map((node, index) => (index === 2 ? { ...node, role: 'client' as const } : node)),
  }));
  const apis = desiredNodes({ ...base, hosts, datacenters }).map(({ dns }) =>
    /^api_address=(.*)\napi_port=(.*)$/m
      .exec(dns?.resolver?.watchdog[0]?.content ?? '')
      ?.slice(1)
      .join(' '),
  );
  expect(apis).toEqual(['127.0.0.1 8500', '192.0.2.2 8510', "'' ''"]);
});

describe.each(SOURCES)('a resolver that follows the %s', (source, topology) => {
  it('leaves nothing to plan after the watchdog has changed its servers, or has kept the last ones', () => {
    const moved = withDns(applied(topology), { resolvers: ['192.0.2.7'] });
    const plan = planApply(topology, moved);
    expect(changes(plan)).toEqual(['resolver-run']);
    expect(sourceIn(corefileOf(plan))).toBe(source);
    const followed = applied(topology, stepsOfKind(plan, 'resolver-run'));
    for (const resolvers of [['192.0.2.7'], []]) {
      const next = planApply(topology, withDns(followed, { resolvers }));
      expect(isConverged(next)).toBe(true);
      expect(codes(next)).not.toContain('dns-upstream-moved');
    }
  });

  const STUB = { resolv: '127.0.0.53', uplink: '192.0.2.1' };
  it.runIf(process.platform === 'linux').each<Record<string, string>>([
    { resolv: '192.0.2.2 192.0.2.1#old 192.0.2.2 2001:DB8::1\r' },
    {
      resolv:
        'dns 1.2.3 192.0.2.256 192.0.2.01 fe80::1 fe80::1%eth0 1::2::3 1:2 12345::1 ::ffff:192.0.2.3 192.0.2.1',
    },
    { resolv: Array.from({ length: 20 }, (_, index) => `192.0.2.${index + 1}`).join(' ') },
    { resolv: '::1 127.0.0.1 192.0.2.1' },
    { resolv: `${BRIDGE} 127.0.0.1 192.0.2.1` },
    { resolv: `${BRIDGE} 127.0.0.86` },
    {},
    STUB,
    { ...STUB, uplink: `${BRIDGE} 192.0.2.1` },
    { ...STUB, uplink: '127.0.0.86 192.0.2.1', ours: 'DNS=127.0.0.86:8653' },
    { ...STUB, dnsmasq: `server=${BRIDGE}#53` },
  ])(
    'gets the same servers from the watchdog as from a plan: %j',
    ({ resolv = '', uplink = '', ours = '', dnsmasq = '' }) => {
      const cwd = temporaryFolder('raftyard-servers-');
      const listed = (servers: string, prefix = '') =>
        servers
          .split(' ')
          .map((one) => `${prefix}nameserver ${one}`)
          .join('\n');
      for (const [name, text] of Object.entries({
        resolv: listed(resolv),
        uplink: listed(uplink),
        ours,
        dnsmasq,
      }))
        writeFileSync(join(cwd, name), text);
      const script = HOST_SERVERS_FUNCTION.replaceAll(UPLINK_FILE, 'uplink')
        .replace('/etc/resolv.conf', 'resolv')
        .replace(DNSMASQ_FILES, 'dnsmasq');
      const output = [
        listed(resolv, 'resolv='),
        listed(uplink, 'uplink='),
        `ours=${btoa(ours)}`,
        dnsmasq,
      ].join('\n');
      const facts = parseDns(sections(output), { bridge: 'docker0', subnets: [], running: [] }, [
        { interface: 'docker0', address: BRIDGE, private: true },
      ]);
      const planned = upstreamIn(corefileOf(planApply(topology, seen(topology, facts)))) ?? [];
      expect(
        execFileSync('sh', ['-euc', `${script}\nhost_servers ${source} ${BRIDGE} ours`], {
          cwd,
          encoding: 'utf8',
        }),
      ).toBe(planned.join(' '));
    },
  );
});
