import { describe, expect, it } from 'vitest';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { DnsFacts } from '../../../src/shared/plan/capability-data/dns.js';
import { checkHosts } from '../../../src/shared/plan/checks/index.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, outlineOf, planApply } from '../../../src/shared/plan/index.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { renderMessages } from '../../../src/shared/text/index.js';
import type { DnsOptions } from '../../../src/shared/topology/types.js';
import { newTopology } from '../../support/plain-topology.js';
import {
  absent,
  after,
  codes,
  DNS,
  LOOK,
  type Look,
  named,
  seen,
  stepsOfKind,
  waitsFor,
} from './dns-fixture.js';
import { appliedFacts, threeServers } from './fixture.js';

describe('DNS for containers', () => {
  it('configures and verifies one host at a time, and changes nothing the second time', () => {
    const topology = named();
    const facts = seen(topology);
    const plan = planApply(topology, facts);
    const engines = stepsOfKind(plan, 'engine-dns');
    expect(engines).toHaveLength(3);
    const action = engines[0]?.action;
    expect(action?.kind === 'engine-dns' && [action.dns, action.search, action.sha256]).toEqual([
      ['172.17.0.1', '192.0.2.53'],
      ['corp.example', 'service.consul'],
      null,
    ]);
    for (const [index, step] of engines.entries()) {
      const before = waitsFor(plan, step);
      for (const earlier of engines.slice(0, index)) expect(before).toContain(earlier.id);
      expect(stepsOfKind(plan, 'quorum').filter(({ id }) => before.has(id)).length).toBe(1);
      expect(
        stepsOfKind(plan, 'dns-check').some(({ id, host }) => host === step.host && before.has(id)),
      ).toBe(true);
    }
    expect(stepsOfKind(plan, 'quorum').at(-1)?.needs).toEqual(engines.map(({ id }) => id));
    expect(codes(plan).filter((code) => code === 'engine-restart')).toHaveLength(3);
    const then = after(topology, facts, plan);
    expect(changeCount(planApply(topology, then))).toBe(0);
    // The host's resolvers change: this is reported, but not followed automatically.
    const moved = Object.fromEntries(
      Object.entries(then).map(([host, value]) => [
        host,
        { ...value, dns: { ...LOOK, ...value.dns, resolvers: ['198.51.100.53'] } },
      ]),
    );
    const later = planApply(topology, moved);
    expect(changeCount(later)).toBe(0);
    expect(codes(later)).toContain('dns-upstream-moved');
  });

  it('waits for servers only, so no client blocks another host', () => {
    const hosts = [1, 2, 3, 4, 5, 6].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` }));
    const made = newTopology({ name: 'shop', hosts, servers: 3, image: 'hashicorp/consul:1.20.1' });
    const plain = { ...made, id: threeServers().id };
    const facts = seen(plain);
    const { docker04: _away, ...others } = appliedFacts(plain, facts, planApply(plain, facts)) as Look;
    const plan = planApply({ ...plain, dns: DNS }, others);
    const engines = stepsOfKind(plan, 'engine-dns');
    expect(engines.map(({ host }) => host).slice(3)).toEqual(['docker05', 'docker06']);
    const steps = (step: Step | undefined): string[] =>
      [...waitsFor(plan, step)].filter((id) => /\/(quorum|engine-dns)\//.test(id));
    const [quorum] = stepsOfKind(plan, 'quorum');
    expect(quorum?.action.kind === 'quorum' && quorum.action.members).toEqual(['node1', 'node2', 'node3']);
    const servers = engines.slice(0, 3).map(({ id }) => id);
    for (const [index, step] of engines.entries())
      expect(steps(step).sort(), step.id).toEqual([...servers.slice(0, index), quorum?.id].sort());
    // Hosts are still changed one at a time.
    const check = stepsOfKind(plan, 'dns-check').find(({ host }) => host === 'docker06');
    expect(check?.startAfter).toEqual([engines[3]?.id]);
  });

  it('changes the leader last, if there is one', () => {
    const topology = named();
    const plain = threeServers();
    const facts = seen(topology);
    const raised = appliedFacts(plain, facts, planApply(plain, facts)) as Look;
    const plan = planApply(topology, raised);
    expect(stepsOfKind(plan, 'engine-dns').at(-1)?.host).toBe('docker01');
    expect(stepsOfKind(plan, 'container-replace')).toHaveLength(3);
  });

  it('is removed when disabled in the document, and by destroy', () => {
    const topology = named();
    const facts = seen(topology);
    const then = after(topology, facts, planApply(topology, facts));
    const { dns: _off, ...without } = topology;
    const off = planApply(without, then);
    expect(stepsOfKind(off, 'engine-dns-undo')).toHaveLength(3);
    const records = stepsOfKind(off, 'record').filter(({ host }) => host === 'docker01');
    const tells = records.map(({ action }) => action.kind === 'record' && action.state.dns !== undefined);
    expect([tells.at(0), tells.at(-1)]).toEqual([true, false]);
    const gone = planDestroy(topology, then);
    expect(stepsOfKind(gone, 'engine-dns-undo')).toHaveLength(3);
    const restart = renderMessages(gone.issues).find(({ code }) => code === 'engine-restart');
    expect(restart?.message).toMatch(/^Docker Engine is restarted/);
    expect(restart?.message).not.toContain('consul01');
  });

  it('keeps existing settings, and uses their DNS servers for all other names', () => {
    const topology = named();
    const daemonJson = {
      ...LOOK.daemonJson,
      state: 'good',
      used: true,
      dns: ['10.0.0.1'],
      search: ['a.example'],
      sha256: 'x',
    } as const;
    const facts = seen(topology, { daemonJson });
    const plan = planApply(topology, facts);
    const action = stepsOfKind(plan, 'engine-dns')[0]?.action;
    expect(action?.kind === 'engine-dns' && [action.dns, action.search, action.ours, action.sha256]).toEqual([
      ['172.17.0.1', '10.0.0.1'],
      ['a.example', 'service.consul'],
      { dns: ['172.17.0.1'], search: ['service.consul'] },
      'x',
    ]);
    const config = stepsOfKind(plan, 'file').find(
      ({ action: a }) => a.kind === 'file' && a.path.endsWith('raftyard.json'),
    )?.action;
    expect(config?.kind === 'file' && JSON.parse(config.content)).toMatchObject({
      recursors: ['10.0.0.1'],
      ports: { dns: 53 },
      addresses: { dns: '{{ GetInterfaceIP "^docker0$" }}' },
    });
    expect(changeCount(planApply(topology, after(topology, facts, plan)))).toBe(0);
  });

  it('uses DOCKER_OPTS only where the host does', () => {
    const opts = { ...absent, path: '/etc/default/docker', state: 'good' as const };
    const fileOf = (change: Partial<DnsFacts>) => {
      const action = stepsOfKind(planApply(named(), seen(named(), change)), 'engine-dns')[0]?.action;
      return action?.kind === 'engine-dns' ? action.file : undefined;
    };
    expect(fileOf({ dockerOpts: opts })).toBe('daemon-json');
    expect(fileOf({ dockerOpts: { ...opts, used: true } })).toBe('docker-opts');
    expect(
      fileOf({ dockerOpts: { ...opts, used: true }, daemonJson: { ...LOOK.daemonJson, state: 'good' } }),
    ).toBe('daemon-json');
    expect(
      fileOf({
        dockerOpts: { ...opts, used: true, dns: ['8.8.8.8'] },
        flags: { dns: ['8.8.8.8'], search: [] },
      }),
    ).toBe('docker-opts');
  });

  it('handles a different bridge and live-restore', () => {
    const topology = named();
    const bridge = { interface: 'br0.1', address: '10.9.0.1' };
    const facts = seen(topology, { bridge });
    const plan = planApply(topology, {
      ...facts,
      docker01: {
        ...facts['docker01'],
        docker: { ...facts['docker01']?.docker, liveRestore: true },
      } as ReachableFacts,
    });
    const config = stepsOfKind(plan, 'file').find(
      ({ action }) => action.kind === 'file' && action.path.endsWith('raftyard.json'),
    )?.action;
    expect(config?.kind === 'file' && config.content).toContain('^br0[.]1$');
    const restart = plan.issues.find(({ code, host }) => code === 'engine-restart' && host === 'docker01');
    expect(renderMessages(restart)).toMatchObject({
      severity: 'note',
      message: expect.stringContaining('live-restore keeps'),
    });
    expect(renderMessages(outlineOf(plan)).map(({ text }) => text)).toContain(
      'Restarts Docker, with all its containers, on docker02, docker03.',
    );
  });

  it('opens port 53 to container networks if no rule allows them, and removes unused rules', () => {
    const topology = named();
    const rules = (plan: Plan) =>
      stepsOfKind(plan, 'firewall-open').flatMap(({ action }) =>
        action.kind === 'firewall-open' ? action.rules : [],
      );
    const firewall = {
      kind: 'iptables',
      active: true,
      enabledAtBoot: false,
      runtime: [],
      permanent: [],
    } as const;
    const facts = seen(
      topology,
      { bridgeTrusted: false, subnets: ['172.17.0.0/16', '172.18.0.0/16'] },
      { firewall },
    );
    const plan = planApply(topology, facts);
    expect(rules(plan)).toContain(
      'iptables INPUT -s 172.18.0.0/16 -p udp -m udp --dport 53 -m comment --comment raftyard-11111111 -j ACCEPT',
    );
    const then = after(topology, facts, plan);
    expect(changeCount(planApply(topology, then))).toBe(0);
    const fewer = Object.fromEntries(
      Object.entries(then).map(([host, value]) => [
        host,
        { ...value, dns: { ...LOOK, ...value.dns, bridgeTrusted: false, subnets: ['172.17.0.0/16'] } },
      ]),
    );
    const closed = stepsOfKind(planApply(topology, fewer), 'firewall-close')[0]?.action;
    expect(
      closed?.kind === 'firewall-close' && closed.rules.every((rule) => rule.includes('172.18.0.0/16')),
    ).toBe(true);
    const gone = stepsOfKind(planDestroy(topology, then), 'firewall-close').filter(
      ({ host }) => host === 'docker01',
    );
    expect(gone).toHaveLength(2);
    expect(rules(planApply(topology, seen(topology))).some((rule) => rule.includes('"53"'))).toBe(false);
  });
});

describe('DNS blockers', () => {
  const stopped = (
    change: Partial<DnsFacts>,
    more: Partial<ReachableFacts> = {},
    dns: Partial<DnsOptions> = {},
  ): string[] => {
    const topology = named(dns);
    const facts: Facts = seen(topology, change, more);
    const plan = planApply(topology, facts);
    const found = plan.issues
      .filter(({ severity, code }) => severity === 'blocker' && code.startsWith('dns-'))
      .map(({ code }) => code);
    // Preflight says the same before any plan.
    expect(
      checkHosts(topology, facts).filter(({ check, severity }) => check === 'dns' && severity === 'blocker'),
    ).toHaveLength(found.length);
    return [...new Set(found)];
  };
  const listener = (address: string, process?: string) => ({
    listeners: [
      { protocol: 'udp' as const, address, port: 53, ...(process === undefined ? {} : { process }) },
    ],
  });

  it('a typical host has none', () => {
    expect(stopped({})).toEqual([]);
    expect(stopped({}, listener('127.0.0.53', 'systemd-resolve'))).toEqual([]);
    expect(stopped({}, listener('192.168.122.1', 'dnsmasq'))).toEqual([]);
  });

  it('each is reported with its reason', () => {
    expect(stopped({}, listener('0.0.0.0', 'dnsmasq'))).toEqual(['dns-port-taken']);
    expect(stopped({}, listener('172.17.0.1', 'unbound'))).toEqual(['dns-port-taken']);
    expect(
      stopped({ daemonJson: { ...LOOK.daemonJson, state: 'bad', problem: 'it is not valid JSON' } }),
    ).toEqual(['dns-engine-file']);
    expect(stopped({ flags: { dns: ['8.8.8.8'], search: [] } })).toEqual(['dns-flags']);
    expect(stopped({ resolvers: [] })).toEqual(['dns-no-upstream']);
    expect(stopped({ resolvers: [] }, {}, { upstream: ['192.0.2.1'] })).toEqual([]);
    expect(stopped({}, { systemd: false })).toEqual(['dns-engine']);
    const { bridge: _none, ...noBridge } = LOOK;
    const topology = named();
    const facts = Object.fromEntries(
      Object.entries(seen(topology)).map(([host, value]) => [host, { ...value, dns: noBridge }]),
    );
    expect(codes(planApply(topology, facts))).toContain('dns-no-bridge');
  });

  it('a Red Hat image cannot bind privileged ports', () => {
    const image = 'hashicorp/consul:1.21.4-ubi';
    const blockers = (change: Partial<DnsOptions>, more: Partial<ReachableFacts> = {}): string[] => {
      const topology = { ...named(change), image };
      const { issues } = planApply(topology, seen(topology, {}, more));
      return issues.filter(({ severity }) => severity === 'blocker').map(({ code }) => code);
    };
    expect(blockers({})).toEqual(['dns-ubi', 'dns-ubi', 'dns-ubi']);
    expect(blockers({ containers: false })).toEqual([]);
    // If the host lets any user bind that port, an agent that already answers there proves it.
    expect(blockers({}, listener('172.17.0.1', 'consul'))).toEqual([]);
  });

  it('hosts must run and use systemd-resolved, without global DNS servers', () => {
    const both = { hosts: true };
    const resolved = { active: true, version: 252, asked: true, global: [] };
    expect(stopped({ resolved }, {}, both)).toEqual([]);
    expect(stopped({}, {}, both)).toEqual(['dns-no-resolved']);
    expect(stopped({ resolved: { ...resolved, asked: false } }, {}, both)).toEqual(['dns-resolved-unused']);
    expect(stopped({ resolved: { ...resolved, global: ['1.1.1.1'] } }, {}, both)).toEqual([
      'dns-resolved-global',
    ]);
    expect(stopped({ resolved: { ...resolved, version: 245 } }, {}, both)).toEqual([]);
    expect(
      stopped({ resolved: { ...resolved, version: 245 } }, {}, { hosts: true, containers: false }),
    ).toEqual(['dns-resolved-old']);
  });

  it('a host’s resolver is set once', () => {
    const topology = named({ containers: false, hosts: true });
    const facts = seen(topology, { resolved: { active: true, version: 252, asked: true, global: [] } });
    const plan = planApply(topology, facts);
    expect(stepsOfKind(plan, 'engine-dns')).toEqual([]);
    const action = stepsOfKind(plan, 'host-resolver')[0]?.action;
    expect(action?.kind === 'host-resolver' && action.content).toContain(
      'DNS=127.0.0.1:8600\nDomains=~consul',
    );
    expect(changeCount(planApply(topology, after(topology, facts, plan)))).toBe(0);
  });
});
