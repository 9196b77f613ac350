/** What differs between hosts: engines that map users, ports that others have. Preflight and plan say the same. */
import { describe, expect, it } from 'vitest';
import { checkHosts } from '../../../src/shared/plan/checks/index.js';
import type { Facts, ListenerFacts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';

/** Facts after a first apply. */
function deployed(topology: Topology): Record<string, ReachableFacts> {
  const before = bareFacts(topology);
  return appliedFacts(topology, before, planApply(topology, before)) as Record<string, ReachableFacts>;
}

const each = (
  facts: Record<string, ReachableFacts>,
  change: (found: ReachableFacts, index: number) => Partial<ReachableFacts>,
): Record<string, ReachableFacts> =>
  Object.fromEntries(
    Object.entries(facts).map(([host, found], index) => [host, { ...found, ...change(found, index) }]),
  );

describe('an engine that maps users (userns-remap)', () => {
  const topology = threeServers();
  const remapped = (found: ReachableFacts): Partial<ReachableFacts> =>
    found.docker === undefined ? {} : { docker: { ...found.docker, usernsRemap: true } };

  it('gets a container that opts out, as the host’s network requires', () => {
    const plan = planApply(topology, each(bareFacts(topology), remapped));
    const run = plan.steps.find(({ action }) => action.kind === 'container-run');
    expect(run?.action).toMatchObject({ container: { networkMode: 'host', usernsMode: 'host' } });
    expect(run?.commands?.join('\n')).toContain('--net=host --userns=host');
    expect(plan.issues.filter(({ severity }) => severity === 'blocker')).toEqual([]);
  });
});

describe('ports used by another program', () => {
  const listener = (port: number, more: Partial<ListenerFacts> = {}): ListenerFacts => ({
    protocol: 'tcp',
    address: '0.0.0.0',
    port,
    process: 'envoy',
    ...more,
  });
  /** Returns whether the plan and the preflight checks stop at a listener; they must agree. */
  function stops(topology: Topology, facts: Facts): boolean {
    const planned = planApply(topology, facts).issues.some(({ code }) => code === 'port-taken');
    const checked = checkHosts(topology, facts).some(
      ({ check, severity }) => check === 'ports' && severity === 'blocker',
    );
    expect(checked).toBe(planned);
    return planned;
  }
  const on = (topology: Topology, ...listeners: ListenerFacts[]): boolean =>
    stops(
      topology,
      each(bareFacts(topology), () => ({ listeners })),
    );

  it.each([
    ['hashicorp/consul:1.22.0', 8300, {}, true],
    ['hashicorp/consul:1.22.0', 8302, {}, true],
    ['hashicorp/consul:1.22.0', 8302, { protocol: 'udp' }, true],
    ['hashicorp/consul:1.22.0', 8503, {}, true],
    ['hashicorp/consul:1.13.9', 8503, {}, false],
    ['hashicorp/consul:1.22.0', 8600, { protocol: 'udp', address: '127.0.0.1', process: 'dnsmasq' }, true],
    // Consul's DNS, HTTP and gRPC are on loopback, its other ports on every address.
    ['hashicorp/consul:1.22.0', 8600, { protocol: 'udp', address: '172.17.0.1' }, false],
    ['hashicorp/consul:1.22.0', 8500, { address: '192.0.2.1' }, false],
    ['hashicorp/consul:1.22.0', 8301, { address: '192.0.2.1' }, true],
    ['hashicorp/consul:1.22.0', 8502, {}, false],
    ['hashicorp/consul:1.22.0', 8400, {}, false],
    ['progrium/consul', 8400, {}, true],
    ['progrium/consul', 53, { protocol: 'udp', process: 'dnsmasq' }, true],
    // systemd-resolved's own address does not overlap with the loopback address of Consul's DNS.
    ['progrium/consul', 53, { protocol: 'udp', address: '127.0.0.53' }, false],
  ] as const)('%s, port %i, %j: %s', (image, port, more, stopped) => {
    expect(on(threeServers({ image }), listener(port, more))).toBe(stopped);
  });

  it('follow the options that move or enable them', () => {
    const moved = threeServers({ agentOptions: ['-dns-port=9600', '-grpc-port=8502'] });
    expect(on(moved, listener(8600))).toBe(false);
    expect(on(moved, listener(9600))).toBe(true);
    expect(on(moved, listener(8502))).toBe(true);
    expect(on(threeServers({ agentOptions: ['-dns-port=-1'] }), listener(8600))).toBe(false);
  });

  it('are checked for the target version, even beside a running agent', () => {
    const old = threeServers({ image: 'hashicorp/consul:1.13.9' });
    const own = [8300, 8301, 8302, 8500, 8600].map((port) => listener(port, { process: 'consul' }));
    const facts = each(deployed(old), ({ agent }) => ({
      listeners: [...own, listener(8503)],
      ...(agent === undefined ? {} : { agent: { ...agent, version: '1.13.9' } }),
    }));
    expect(stops(old, facts)).toBe(false);
    expect(stops({ ...old, image: 'hashicorp/consul:1.15.11' }, facts)).toBe(true);
  });
});

describe('images', () => {
  const blockers = (image: string, change: Partial<ReachableFacts> = {}): readonly string[] => {
    const topology = threeServers({ image });
    const plan = planApply(
      topology,
      each(bareFacts(topology), () => change),
    );
    return [...new Set(plan.issues.filter(({ severity }) => severity === 'blocker').map(({ code }) => code))];
  };

  it.each([
    ['consul:latest', true],
    ['consul', true],
    ['consul:1.20', true],
    ['consul:1.15.11', true],
    ['docker.io/library/consul:1.16.0', true],
    ['consul:1.15.4', false],
    ['consul:1.15', false],
    ['hashicorp/consul:1.20', false],
    ['registry.example/consul:1.20', false],
  ])('that never existed stop the plan before anything is touched: %s %s', (image, gone) => {
    expect(blockers(image)).toEqual(gone ? ['image-gone'] : []);
  });

  it('of that name that a host has, or can get, are used', () => {
    expect(blockers('consul:1.20', { image: { reference: 'consul:1.20', present: true } })).toEqual([]);
    const pullable = { reference: 'consul:1.20', present: false, pullable: true };
    expect(blockers('consul:1.20', { image: pullable })).toEqual([]);
  });

  it('under a mirror’s path with hashicorp/consul’s entrypoint keep the user that docker checks need', () => {
    const made = threeServers({ image: 'registry.example/mirror/consul:1.21.4' });
    const checks = [{ docker: 'web', command: ['/bin/true'], interval: '10s' }];
    const services = [{ name: 'web', id: 'web', tags: [], meta: {}, checks }];
    const topology: Topology = {
      ...made,
      datacenters: made.datacenters.map((datacenter) => ({
        ...datacenter,
        nodes: datacenter.nodes.map((node) => ({ ...node, services })),
      })),
    };
    const container = (official: object): object | undefined => {
      const image = { reference: topology.image, present: true, consulVersion: '1.21.4', ...official };
      const plan = planApply(
        topology,
        each(bareFacts(topology), () => ({ image })),
      );
      return plan.steps.find(({ action }) => action.kind === 'container-run')?.action;
    };
    expect(container({ official: true })).toMatchObject({
      container: { dockerUser: 'consul', env: ['CONSUL_DISABLE_PERM_MGMT=1'] },
    });
    expect(container({})).not.toMatchObject({ container: { dockerUser: 'consul' } });
    const unseen = planApply(topology, bareFacts(topology));
    expect(unseen.issues.map(({ code }) => code)).toContain('docker-check-image');
  });
});

describe('a cluster on IPv6', () => {
  const addressed = threeServers();
  const topology: Topology = {
    ...addressed,
    // As people write them; Consul and Linux print fd00::11.
    hosts: addressed.hosts.map((host, index) => ({ ...host, advertise: `FD00:0:0::1${index + 1}` })),
  };

  it('identifies its nodes by address, in any notation', () => {
    const facts = deployed(topology);
    const [first, ...others] = topology.datacenters[0]?.nodes ?? [];
    const renamed: Topology = {
      ...topology,
      datacenters: [{ name: 'dc1', nodes: [{ ...first, name: 'other' }, ...others] as typeof others }],
    };
    const printed = each(facts, ({ agent }) =>
      agent?.members === undefined
        ? {}
        : {
            agent: {
              ...agent,
              members: agent.members.map((member, index) => ({ ...member, address: `fd00::1${index + 1}` })),
            },
          },
    );
    const codes = planApply(renamed, printed).issues.map(({ code }) => code);
    expect(codes).not.toContain('node-still-member');
  });

  it('explains how to remove a lost server, in the format that Consul accepts', () => {
    const facts = each(deployed(topology), ({ agent }) =>
      agent === undefined
        ? {}
        : {
            agent: {
              ...agent,
              peers: ['[fd00::11]:8300', '[fd00::12]:8300', '[fd00::13]:8300'],
              members: agent.members?.map((member) => ({ ...member, alive: member.name !== 'node3' })) ?? [],
            },
          },
    );
    const fewer: Topology = {
      ...topology,
      hosts: topology.hosts.slice(0, 2),
      datacenters: topology.datacenters.map(({ nodes, ...datacenter }) => ({
        ...datacenter,
        nodes: nodes.slice(0, 2),
      })),
    };
    const { docker03: _gone, ...rest } = facts;
    const commands = planApply(fewer, rest).steps.flatMap((step) => step.commands);
    expect(commands.join('\n')).toContain('-address=[fd00::13]:8300');
  });
});
