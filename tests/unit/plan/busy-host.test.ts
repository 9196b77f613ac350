import { describe, expect, it } from 'vitest';
import { parseDns } from '../../../src/main/capabilities/dns/preflight.js';
import { sections } from '../../../src/main/host/script-sections.js';
import { upstreamIn } from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { DnsFacts } from '../../../src/shared/plan/capability-data/dns.js';
import { isConverged, planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import type { DnsOptions, Topology } from '../../../src/shared/topology/types.js';
import { after, codes, LOOK, type Look, named, seen, stepsOfKind } from './dns-fixture.js';

const base = named({ resolver: true });
const document = (dns: Partial<DnsOptions> = {}): Topology => ({
  ...named({
    resolver: true,
    restartDocker: false,
    localUpstream: true,
    shortNames: false,
    search: [],
    ...dns,
  }),
  id: base.id,
});
const topology = document();
const BUSY = ['shop'];
const RESOLVED = { active: true, asked: true, version: 252, global: [] };
const STUB = { resolved: RESOLVED, surroundings: { nameServers: ['127.0.0.53'] } };

const on = (facts: Look, workloads: readonly string[], dns: Partial<DnsFacts> = {}): Look =>
  Object.fromEntries(
    Object.entries(facts).map(([name, host]) => [
      name,
      { ...host, workloads, dns: { ...LOOK, ...host.dns, ...dns } },
    ]),
  );
const applied = (wanted: Topology, facts: Look): Look => after(wanted, facts, planApply(wanted, facts));
const dnsSteps = ({ steps }: Plan): string[] =>
  steps
    .filter(({ host }) => host === 'docker01')
    .map(({ action }) => action.kind)
    .filter((kind) => /engine|resolver/.test(kind));
const said = ({ issues }: Plan, code: string): string =>
  issues
    .flatMap((one) => (one.code === code ? [one.message, one.hint ?? ''].map((text) => english(text)) : []))
    .join('\n');
const upstreams = (plan: Plan) =>
  plan.steps.flatMap(({ host, action }) =>
    host === 'docker01' && action.kind === 'resolver-run' ? [upstreamIn(action.corefile)] : [],
  );

describe('a busy host', () => {
  const facts = on(seen(topology), BUSY, STUB);

  it('gets only the resolver, and the plan says how containers use it', () => {
    const plan = planApply(topology, facts);
    expect(dnsSteps(plan)).toEqual(['resolver-run', 'resolver-watchdog']);
    expect(said(plan, 'dns-opt-in')).toMatch(
      /docker run --rm --dns 172.17.0.1 .*dns.restartDocker.*dns.hosts/,
    );
    expect(stepsOfKind(plan, 'dns-proof').at(-1)?.action).toMatchObject({
      name: 'consul.service.consul',
      server: '172.17.0.1',
    });
  });

  it('keeps its plan while containers come and go', () => {
    const later = on(facts, ['job'], { running: [{ name: 'job', returns: false, temporary: true }] });
    expect(planApply(topology, later).id).toBe(planApply(topology, facts).id);
  });

  it('stays as it is when it becomes idle, until the document allows a restart', () => {
    const idle = on(applied(topology, facts), []);
    expect(isConverged(planApply(topology, idle))).toBe(true);
    expect(dnsSteps(planApply(document({ restartDocker: true }), idle))).toEqual(['engine-dns']);
  });

  it('loses short names without a restart, after a warning', () => {
    const before = on(applied(base, seen(base)), BUSY, {
      surroundings: { shortNames: true, watchdog: 'active' },
    });
    const plan = planApply(topology, before);
    expect(dnsSteps(plan)).toEqual(['resolver-run', 'engine-dns-write']);
    expect(said(plan, 'dns-names-end')).toMatch(
      /without a dot.*when Docker next restarts.*: service.consul\n/s,
    );
    expect(dnsSteps(planApply(topology, after(topology, before, plan)))).toEqual([]);
    const interrupted = { ...plan, steps: plan.steps.filter(({ id }) => id.endsWith('/record/1')) };
    expect(dnsSteps(planApply(topology, after(topology, before, interrupted)))).toContain('engine-dns-write');
  });
});

it('gives an idle host’s Docker the resolver and no search domain, but only with dns.containers', () => {
  const idle = on(seen(topology), []);
  expect(stepsOfKind(planApply(topology, idle), 'engine-dns')[0]?.action).toMatchObject({
    dns: ['172.17.0.1'],
    search: [],
  });
  expect(dnsSteps(planApply(document({ containers: false }), idle))).toEqual([
    'resolver-run',
    'resolver-watchdog',
  ]);
});

describe.each([
  ['destroy', (facts: Look) => planDestroy(topology, facts)],
  [
    'turning DNS off',
    (facts: Look) => {
      const { dns: _dns, ...without } = topology;
      return planApply(without, facts);
    },
  ],
])('%s where the resolver is Docker’s default', (_, planOn) => {
  const deployed = applied(topology, on(seen(topology), []));
  const restored = { daemonJson: LOOK.daemonJson };
  const outdated = { ...restored, surroundings: { engineOutdated: true } };

  it.each([
    ['restores only the file on a busy host', BUSY, {}, ['engine-dns-write']],
    ['waits while that Docker runs', BUSY, outdated, []],
    ['restarts it once the host is idle', [], outdated, ['engine-dns-undo', 'resolver-remove']],
    ['finishes after a reboot', BUSY, restored, ['engine-dns-write', 'resolver-remove']],
  ])('%s', (_title, workloads, dns, steps: string[]) => {
    const plan = planOn(on(deployed, workloads, dns));
    expect(dnsSteps(plan)).toEqual(steps);
    expect(codes(plan).includes('resolver-kept')).toBe(!steps.includes('resolver-remove'));
  });
});

describe('the upstream servers', () => {
  const parsed = (lines: string): DnsFacts =>
    parseDns(sections(lines), { bridge: 'docker0', subnets: [], running: [] }, [
      { interface: 'docker0', address: '172.17.0.1', private: true },
    ]);
  const stub = 'resolv=nameserver 127.0.0.53\nuplink=nameserver 192.0.2.1\n';

  it.each([
    ['the stub', stub, '127.0.0.53'],
    ['Docker’s own before the stub', `${stub}arg=--dns=192.0.2.2`, '192.0.2.2'],
    ['not a systemd-resolved that asks the resolver', `${stub}uplink=nameserver 172.17.0.1`, '192.0.2.1'],
    ['not a dnsmasq that asks the resolver', `${stub}server=172.17.0.1#53`, '192.0.2.1'],
    ['not the resolver', 'resolv=nameserver 172.17.0.1\nresolv=nameserver 192.0.2.1', '192.0.2.1'],
  ])('are %s', (_, lines, server) => {
    expect(upstreams(planApply(topology, on(seen(topology), BUSY, parsed(lines))))).toEqual([[server]]);
  });

  describe('on a host whose own name is on loopback', () => {
    const NOTE = 'resolver-loopback-name';
    const hosts = `hostname=Docker01
loopback=127.0.0.1 localhost other.example.com # docker01.old
loopback=127.0.1.1\tdocker01 docker01.$(id) docker01.example.com
`;
    const planWith = (lines: string, wanted = topology): Plan =>
      planApply(wanted, on(seen(wanted), BUSY, parsed(lines)));

    it('lead to a note', () => {
      expect(parsed(hosts).surroundings?.loopbackNames).toEqual(['docker01', 'docker01.example.com']);
      const plan = planWith(stub + hosts);
      expect(said(plan, NOTE)).toContain(`--add-host docker01.example.com:${topology.hosts[0]?.advertise}`);
      expect(said(plan, NOTE)).toContain('dns.localUpstream: false');
    });

    it('lead to no note if the resolver does not ask the stub, or only other names are on loopback', () => {
      for (const plan of [
        planWith(stub + hosts, document({ localUpstream: false })),
        planWith(`resolv=nameserver 192.0.2.1\n${hosts}`),
        planWith(`${stub}hostname=localhost.localdomain\nloopback=127.0.0.1 localhost`),
        planWith(`${stub}hostname=docker01\nloopback=127.0.0.1 localhost`),
      ])
        expect(codes(plan)).not.toContain(NOTE);
    });
  });

  it('may be link-local with IPv4', () => {
    expect(parsed('resolv=nameserver 169.254.10.1\nresolv=nameserver fe80::1').resolvers).toEqual([
      '169.254.10.1',
    ]);
  });

  it.each(['172.17.0.1', '127.0.0.53'])('must not be %s if the queries come back', (server) => {
    const facts = seen(topology, { surroundings: { stubLoops: true } });
    expect(codes(planApply(document({ upstream: [server] }), facts))).toContain('dns-loop');
  });

  it('include the stub only after it has stopped sending every name to the resolver', () => {
    const earlier = document({ hosts: true, localUpstream: false });
    const plan = planApply(document({ hosts: true }), applied(earlier, seen(earlier, STUB)));
    expect(dnsSteps(plan).filter((kind) => kind.includes('resolver'))).toEqual([
      'resolver-run',
      'host-resolver',
      'resolver-run',
    ]);
    expect(upstreams(plan)).toEqual([LOOK.resolvers, ['127.0.0.53']]);
  });
});

it('names the containers that would lose DNS or port 53', () => {
  const surroundings = { cutOff: ['camera'], onDnsPort: ['pihole'] };
  const plan = planApply(base, seen(base, { surroundings }));
  expect(said(plan, 'dns-cut-off')).toMatch(/: camera\n.*`dns: 192.0.2.53`/);
  expect(said(plan, 'dns-port-wanted')).toContain(': pihole');
  const listeners = [{ port: 53, address: '0.0.0.0', process: 'docker-proxy', protocol: 'udp' }] as const;
  const taken = seen(base, { surroundings, running: [{ name: 'pihole', returns: true }] }, { listeners });
  expect(said(planApply(base, taken), 'dns-port-taken')).toMatch(
    /container pihole uses.*\n.*-p [\d.]+:53:53/,
  );
});

it('keeps an idle host opted in that an exported script found busy', () => {
  const exported = (exportOptedIn: boolean): Look =>
    Object.fromEntries(
      Object.entries(on(applied(topology, on(seen(topology), BUSY)), [])).map(([name, host]) => {
        const { state: _state, ...workdir } = host.workdir;
        const surroundings = { ...host.dns?.surroundings, exportOptedIn };
        return [name, { ...host, workdir, dns: { ...LOOK, ...host.dns, surroundings } }];
      }),
    );
  expect(dnsSteps(planApply(topology, exported(true)))).toEqual([]);
  expect(dnsSteps(planApply(topology, exported(false)))).toEqual(['engine-dns']);
});
