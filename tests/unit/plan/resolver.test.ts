import { describe, expect, it } from 'vitest';
import {
  corefile,
  resolverName,
  upstreamIn,
  withLocalAgent,
} from '../../../src/shared/capabilities/dns/desired/resolver.js';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { DnsFacts, ResolverFacts } from '../../../src/shared/plan/capability-data/dns.js';
import { discoveredSettings } from '../../../src/shared/plan/discovered.js';
import type { ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, isConverged, planApply } from '../../../src/shared/plan/index.js';
import { sectionsOf } from '../../../src/shared/plan/sections.js';
import { changesHost } from '../../../src/shared/plan/step-kinds.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { withoutEngineDns } from '../../../src/shared/shell/engine-file.js';
import { english } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { after, codes, LOOK, type Look, named, seen, stepsOfKind, waitsFor } from './dns-fixture.js';

const topology = named({ resolver: true });
const withDns = (dns: Partial<NonNullable<Topology['dns']>>): Topology => ({
  ...topology,
  dns: { containers: true, hosts: false, upstream: [], search: ['service.consul'], ...dns },
});
const { dns: _dns, ...withoutDns } = topology;

const each = (facts: Look, change: (host: ReachableFacts) => Partial<ReachableFacts>): Look =>
  Object.fromEntries(Object.entries(facts).map(([name, host]) => [name, { ...host, ...change(host) }]));

function deployed(document: Topology = topology, dns: Partial<DnsFacts> = {}): Look {
  const facts = seen(document, dns);
  return after(document, facts, planApply(document, facts));
}

const withResolver = (facts: Look, change: Partial<ResolverFacts>): Look =>
  each(facts, ({ dns = LOOK }) => ({
    dns: { ...dns, resolver: { containers: [], users: [], ...dns.resolver, ...change } },
  }));

const changes = (plan: Plan): string[] => [
  ...new Set(plan.steps.filter(changesHost).map(({ action }) => action.kind)),
];
const onFirstHost = (plan: Plan): string[] =>
  plan.steps.filter(({ host }) => host === topology.hosts[0]?.name).map(({ action }) => action.kind);
const JOB = { name: 'import', returns: false, temporary: true };
const listener = (process: string, address: string, port = 53) =>
  ({ port, address, process, protocol: 'udp' }) as const;

describe('the resolver on new hosts', () => {
  const plan = planApply(topology, seen(topology));

  it('is tested from a container before Docker uses it, and Docker restarts before the agent starts', () => {
    const kinds = ['resolver-run', 'dns-proof', 'engine-dns', 'container-run'];
    expect(onFirstHost(plan).filter((kind) => kinds.includes(kind))).toEqual([...kinds, 'dns-proof']);
    for (const engine of stepsOfKind(plan, 'engine-dns')) {
      expect(engine.action).toMatchObject({ dns: ['172.17.0.1'] });
      expect(engine.needs).toContain(`${engine.host}/dns-proof/1`);
      expect([...waitsFor(plan, engine)].every((id) => id.startsWith(`${engine.host}/`))).toBe(true);
    }
    expect(codes(plan)).toContain('resolver-short-names');
    expect(codes(plan)).not.toContain('engine-restart');
    expect(changeCount(planApply(topology, deployed()))).toBe(0);
  });

  it('restarts Docker on one host at a time, after a confirmation, if the hosts have containers', () => {
    const busy = planApply(topology, seen(topology, { running: [{ name: 'shop', returns: true }] }));
    const [first, , third] = stepsOfKind(busy, 'engine-dns');
    expect(waitsFor(busy, third)).toContain(first?.id);
    expect(
      busy.issues.filter(({ code }) => code === 'engine-restart').map(({ severity }) => severity),
    ).toEqual(['confirm', 'confirm', 'confirm']);
  });

  it.each([false, true])('is blocked by a container with --rm (live-restore: %s)', (liveRestore) => {
    const facts = each(seen(topology, { running: [JOB] }), ({ docker }) =>
      docker ? { docker: { ...docker, liveRestore } } : {},
    );
    const blockers = planApply(topology, facts).issues.filter(({ severity }) => severity === 'blocker');
    expect(blockers.map(({ message }) => english(message))).toEqual(
      Array(3).fill(expect.stringMatching(/--rm.*: import$/)),
    );
  });

  it('names slow and paused containers, and calls only the idle hosts idle', () => {
    const running = [
      { name: 'db', returns: true, stopSeconds: 300 },
      { name: 'old', returns: false, paused: true },
    ];
    const mixed = planApply(
      topology,
      each(seen(topology), ({ host, dns = LOOK }) =>
        host === 'docker02' ? {} : { dns: { ...dns, running } },
      ),
    );
    expect(mixed.issues.map(({ message }) => english(message)).join('\n')).toMatch(
      /: db \(300 s\)\n.*paused again: old/,
    );
    const notes = sectionsOf(mixed).flatMap(({ groups }) =>
      groups.flatMap((group) => group.notes.map((note) => english(note))),
    );
    expect(notes).toContain('Docker Engine is restarted; no container runs on docker02 yet.');
  });

  it('lets the servers answer only loopback and their own address, without recursors', () => {
    const addressesOf = (facts: Look) =>
      desiredNodes(topology, discoveredSettings(topology, facts)).map(({ files }) =>
        JSON.parse(files.find(({ path }) => path.endsWith('raftyard.json'))?.content ?? ''),
      )[0];
    const advertise = topology.hosts[0]?.advertise;
    expect(addressesOf(seen(topology))).toMatchObject({ addresses: { dns: `127.0.0.1 ${advertise}` } });
    expect(addressesOf(seen(topology))).not.toHaveProperty('recursors');
    const behindNat = seen(
      topology,
      {},
      { addresses: [{ interface: 'eth0', address: '10.9.9.9', private: true }] },
    );
    expect(addressesOf(behindNat)).toMatchObject({ addresses: { dns: '0.0.0.0' } });
  });

  it('says so if no firewall keeps other machines from the servers’ DNS', () => {
    expect(codes(plan)).not.toContain('resolver-servers-open');
    const open = { ...topology, firewall: 'leave' } as const;
    expect(codes(planApply(open, seen(open)))).toContain('resolver-servers-open');
  });

  it.each([
    ['db.example.com', true],
    ['192.0.2.80', false],
    ['db.node.consul', false],
  ])('warns of a service at %s, which needs a recursor: %s', (address, warns) => {
    const services = [{ id: 'db', name: 'db', address, tags: [], meta: {}, checks: [] }];
    const datacenters = topology.datacenters.map((one) => ({
      ...one,
      nodes: one.nodes.map((node) => ({ ...node, services })),
    }));
    const document = { ...topology, datacenters };
    expect(codes(planApply(document, seen(document))).includes('resolver-host-names')).toBe(warns);
  });

  it.each([
    [listener('dnsmasq', '0.0.0.0'), true],
    [listener('coredns', '172.17.0.1'), true],
    [listener('unbound', '127.0.0.1', 8600), true],
    [listener('systemd-resolve', '127.0.0.53'), false],
  ])('with %o, the port is taken: %s', (other, isTaken) => {
    const blocked = planApply(topology, seen(topology, {}, { listeners: [other] }));
    expect(codes(blocked).includes('dns-port-taken')).toBe(isTaken);
  });

  it('takes over the engine’s own servers as its upstream, and gives them back', () => {
    const daemonJson = { ...LOOK.daemonJson, state: 'good', used: true, dns: ['192.0.2.99'] } as const;
    const first = planApply(topology, seen(topology, { daemonJson }));
    const run = stepsOfKind(first, 'resolver-run')[0]?.action;
    expect(run?.kind === 'resolver-run' && upstreamIn(run.corefile)).toEqual(['192.0.2.99']);
    const facts = deployed(topology, { daemonJson });
    expect(changeCount(planApply(topology, facts))).toBe(0);
    const undo = stepsOfKind(planDestroy(topology, facts), 'engine-dns-undo')[0]?.action;
    const edited = '{"dns":["172.17.0.1"],"debug":true}';
    expect(
      undo?.kind === 'engine-dns-undo' && JSON.parse(withoutEngineDns('daemon-json', edited, undo.ours)),
    ).toEqual({
      dns: ['192.0.2.99'],
      debug: true,
    });
  });
});

it.each([
  [[], 'low'],
  [['shop'], 'medium'],
])('gives the restart of Docker in a destroy, with the resolver and %j, a %s risk', (others, risk) => {
  const running = [resolverName(topology.id), ...others].map((name) => ({ name, returns: true }));
  const [undo] = stepsOfKind(planDestroy(topology, deployed(topology, { running })), 'engine-dns-undo');
  expect(undo?.risk).toBe(risk);
});

describe('a running resolver', () => {
  it.each([{ upstream: ['192.0.2.77'] }, { shortNames: false }])('only reloads for %o', (change) => {
    const plan = planApply(withDns({ resolver: true, ...change }), deployed());
    expect(changes(plan)).toEqual(['resolver-run']);
    expect(stepsOfKind(plan, 'resolver-run')[0]?.action).toMatchObject({ cause: 'settings' });
  });

  it('is started again without waiting for quorum', () => {
    const facts = each(deployed(), ({ dns = LOOK }) => ({
      dns: {
        ...dns,
        resolver: {
          users: [],
          ...dns.resolver,
          containers: (dns.resolver?.containers ?? []).map((one) => ({ ...one, running: false })),
        },
      },
    }));
    const plan = planApply(topology, facts);
    const runs = stepsOfKind(plan, 'resolver-run');
    expect(runs).toHaveLength(3);
    for (const run of runs) expect([...waitsFor(plan, run)].join()).not.toContain('quorum');
  });

  it('is tested again after a lookup from a container has failed', () => {
    const path = `${topology.workdir}/.raftyard/failed-dns-proof`;
    const facts = each(deployed(), ({ workdir }) => ({
      workdir: { ...workdir, files: [...workdir.files, { path, mode: 0o644, sha256: '' }] },
    }));
    const plan = planApply(topology, facts);
    expect(stepsOfKind(plan, 'file-remove').map(({ needs }) => needs)).toEqual(
      stepsOfKind(plan, 'dns-proof').map(({ id }) => [id]),
    );
    expect(stepsOfKind(plan, 'dns-proof')).toHaveLength(3);
  });

  it('can ask its own agent last, and return to the same text', () => {
    const settings = { bridge: '172.17.0.1', upstream: ['192.0.2.53'], shortNames: true };
    const text = corefile({ ...settings, servers: ['192.0.2.12', '2001:db8::13'] });
    const last = withLocalAgent(text, 'last');
    expect(last).toContain('forward . 192.0.2.12:8600 [2001:db8::13]:8600 127.0.0.1:8600 {');
    expect(withLocalAgent(last, 'first')).toBe(text);
  });
});

describe('switching to the resolver', () => {
  const released = each(deployed(withDns({})), () => ({ listeners: [listener('consul', '172.17.0.1')] }));

  it('asks the servers first while the agent starts after its handover', () => {
    const [engine] = stepsOfKind(planApply(topology, released), 'engine-dns');
    expect(engine?.action).toMatchObject({
      handover: { corefile: expect.stringContaining(':8600 127.0.0.1:8600 {') },
    });
  });

  it('hands over port 53 on every host before any agent is recreated', () => {
    const plan = planApply(topology, released);
    const engines = stepsOfKind(plan, 'engine-dns');
    expect(engines.map(({ action }) => 'handover' in action)).toEqual([true, true, true]);
    for (const { action } of stepsOfKind(plan, 'resolver-run'))
      expect(action.kind === 'resolver-run' && action.corefile).not.toContain('172.17.0.1');
    const replacements = stepsOfKind(plan, 'container-replace');
    expect(replacements).toHaveLength(3);
    for (const step of replacements) for (const { id } of engines) expect(waitsFor(plan, step)).toContain(id);
  });

  it('is refused together with another Consul image', () => {
    expect(codes(planApply({ ...topology, image: 'hashicorp/consul:1.21.1' }, released))).toContain(
      'dns-handover',
    );
  });

  it('can be taken back, and each resolver then stays until its own agent’s turn', () => {
    const plan = planApply(withDns({}), deployed());
    const replacements = stepsOfKind(plan, 'container-replace');
    const removals = stepsOfKind(plan, 'resolver-remove');
    expect(replacements.map(({ needs }) => needs.at(-1))).toEqual(removals.map(({ id }) => id));
    expect(waitsFor(plan, removals[1])).toContain(replacements[0]?.id);
  });
});

describe.each([
  ['destroy', (facts: Look) => planDestroy(topology, facts)],
  ['turning DNS off', (facts: Look) => planApply(withoutDns, facts)],
])('%s', (_name, planFor) => {
  const inherits = { name: 'shop', by: 'engine', ours: false } as const;
  const keptFor = (plan: Plan): string[] =>
    plan.issues.filter(({ code }) => code === 'resolver-kept').map(({ message }) => english(message));

  it('removes the resolver after Docker has restarted its containers with the old settings', () => {
    const plan = planFor(withResolver(deployed(), { users: [inherits] }));
    const removals = stepsOfKind(plan, 'resolver-remove');
    expect(removals).toHaveLength(3);
    for (const step of removals) expect(waitsFor(plan, step)).toContain(`${step.host}/engine-dns-undo/1`);
    expect(keptFor(plan)).toEqual([]);
  });

  it.each([
    ['its own --dns option', withResolver(deployed(), { users: [{ ...inherits, by: 'option' }] })],
    [
      'live-restore',
      each(withResolver(deployed(), { users: [inherits] }), ({ docker }) =>
        docker === undefined ? {} : { docker: { ...docker, liveRestore: true } },
      ),
    ],
  ])('keeps it for a container that uses it through %s', (_how, facts) => {
    const plan = planFor(facts);
    expect(stepsOfKind(plan, 'resolver-remove')).toEqual([]);
    expect(keptFor(plan)).toEqual(Array(3).fill(expect.stringMatching(/still use it: shop$/)));
  });

  it('keeps it, with Docker’s settings and their record, while a container with --rm runs', () => {
    const plan = planFor(each(deployed(), ({ dns = LOOK }) => ({ dns: { ...dns, running: [JOB] } })));
    expect(changes(plan).filter((kind) => /^(engine|resolver)-/.test(kind))).toEqual([]);
    expect(codes(plan).filter((code) => /^(engine|resolver)-/.test(code))).toEqual(
      Array(3).fill('engine-restart-deferred'),
    );
    expect(JSON.stringify(stepsOfKind(plan, 'file-remove'))).not.toContain('state.json');
    expect(stepsOfKind(plan, 'record')).not.toEqual([]);
    for (const { action } of stepsOfKind(plan, 'record')) expect(action).toHaveProperty('state.dns.engine');
  });

  it('keeps it while Docker names it in settings that Raftyard did not write', () => {
    const facts = each(
      withResolver(deployed(), { users: [inherits] }),
      ({ workdir: { state, ...workdir } }) => {
        const { dns: _recorded, ...rest } = state ?? {};
        return { workdir: { ...workdir, state: rest as NonNullable<typeof state> } };
      },
    );
    const plan = planFor(facts);
    expect(stepsOfKind(plan, 'resolver-remove')).toEqual([]);
    expect(keptFor(plan)).toEqual(Array(3).fill(expect.stringContaining('Docker’s settings still give')));
  });
});

it('does not report clean hosts while an earlier destroy has left a resolver that is still used', () => {
  const users = [{ name: 'shop', by: 'option', ours: false }] as const;
  const [running] = Object.values(deployed());
  const left = (remaining: ResolverFacts['users']): Look =>
    withResolver(seen(topology), { containers: running?.dns?.resolver?.containers ?? [], users: remaining });
  const plan = planDestroy(topology, left(users));
  expect([changeCount(plan), isConverged(plan)]).toEqual([0, false]);
  expect(changes(planDestroy(topology, left([])))).toEqual(['resolver-remove']);
});
