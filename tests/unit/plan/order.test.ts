/** Order of agent changes: unhealthy agents, servers, the leader, clients; one datacenter at a time. */
import { describe, expect, it } from 'vitest';
import { aclObjects, desiredNodes, templateOf } from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, type PlanSecrets, planApply } from '../../../src/shared/plan/index.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { NOT_SECURED, readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { newTopology } from '../../support/plain-topology.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { before, stepsOfKind } from './secured.js';

const secrets: PlanSecrets = { rotate: false, digest: (template) => sha256Hex(template) };
const IMAGE = 'hashicorp/consul:1.20.2';

/** Datacenters with so many servers and clients each; hosts are named as their nodes. */
function documentOf(sizes: readonly (readonly [number, number])[], change: Partial<Topology> = {}): Topology {
  const names = sizes.flatMap(([servers, clients], dc) => [
    ...Array.from({ length: servers }, (_, n) => ({
      dc,
      name: `s${dc + 1}${n + 1}`,
      role: 'server' as const,
    })),
    ...Array.from({ length: clients }, (_, n) => ({
      dc,
      name: `c${dc + 1}${n + 1}`,
      role: 'client' as const,
    })),
  ]);
  const made = newTopology({
    name: 'shop',
    hosts: names.map(({ name }, index) => ({ name, address: `192.0.2.${index + 1}` })),
    image: 'hashicorp/consul:1.20.1',
  });
  return {
    ...made,
    id: '11111111-2222-4333-8444-555555555555',
    datacenters: sizes.map((_size, dc) => ({
      name: `dc${dc + 1}`,
      nodes: names
        .filter((one) => one.dc === dc)
        .map(({ name, role }) => ({
          name,
          host: name,
          role,
          bootstrap: false,
          container: `consul-${name}`,
          agentOptions: [],
        })),
    })),
    ...change,
  };
}

/** The cluster as it runs: each agent with the files that it should have. */
function deployed(topology: Topology): Record<string, ReachableFacts> {
  const bare = bareFacts(topology);
  const applied = appliedFacts(topology, bare, planApply(topology, bare, { secrets }));
  const nodes = desiredNodes(topology);
  return Object.fromEntries(
    Object.entries(applied).map(([host, found]) => {
      const secret = nodes.find((node) => node.host === host)?.secret;
      if (!found.reachable) throw new Error(`${host} is not there`);
      if (secret === undefined || found.agent === undefined) return [host, found];
      const file = { path: secret.path, mode: secret.mode, sha256: sha256Hex(templateOf(secret)) };
      const agent = { ...found.agent, acl: { enabled: true, deny: true } };
      return [
        host,
        { ...found, agent, workdir: { ...found.workdir, files: [...found.workdir.files, file] } },
      ];
    }),
  );
}

const change = (found: ReachableFacts | undefined, how: (one: ReachableFacts) => object): ReachableFacts => {
  if (found === undefined) throw new Error('no such host');
  return { ...found, ...how(found) };
};
const replaced = (plan: Plan): Step[] => stepsOfKind(plan, 'container-replace');
const names = (steps: readonly Step[]): (string | undefined)[] => steps.map(({ node }) => node);
const stepOf = (plan: Plan, node: string, kind: Step['action']['kind']): Step => {
  const found = stepsOfKind(plan, kind).find((step) => step.node === node);
  if (found === undefined) throw new Error(`no ${kind} of ${node}`);
  return found;
};
const gone = (host: string): Facts[string] => ({
  host,
  reachable: false,
  error: { code: 'host-unreachable', message: 'no route', retryable: true },
});

describe('an unhealthy server is changed first', () => {
  const topology = documentOf([[5, 0]], { image: IMAGE });
  const facts = deployed(documentOf([[5, 0]]));
  const without = ({ agent: _agent, ...rest }: ReachableFacts): ReachableFacts => rest;

  it.each<[string, (found: ReachableFacts) => ReachableFacts]>([
    [
      'is stopped',
      (found) =>
        change(found, ({ containers }) => ({
          containers: containers.map((one) => ({ ...one, running: false })),
        })),
    ],
    [
      'is started again and again, which Docker calls running',
      (found) =>
        change(found, ({ containers }) => ({
          containers: containers.map((one) => ({ ...one, restarting: true })),
        })),
    ],
    ['says nothing', without],
    ['sees no leader', (found) => change(found, ({ agent }) => ({ agent: { ...agent, leader: '' } }))],
  ])('if it is one that %s', (_name, how) => {
    const s14 = facts['s14'];
    if (s14 === undefined) throw new Error('no s14');
    const plan = planApply(topology, { ...facts, s14: how(s14) });
    expect(names(replaced(plan))).toEqual(['s14', 's12', 's13', 's15', 's11']);
  });

  it('and the leader last on IPv6 too, however the document writes its address', () => {
    const six = (image: string): Topology => {
      const made = documentOf([[3, 0]], { image });
      return { ...made, hosts: made.hosts.map((host, n) => ({ ...host, advertise: `FD00:0::1${n + 1}` })) };
    };
    const running = Object.entries(deployed(six('hashicorp/consul:1.20.1'))).map(([host, found]) => [
      host,
      change(found, ({ agent }) => ({ agent: { ...agent, leader: '[fd00::11]:8300' } })),
    ]);
    const plan = planApply(six(IMAGE), Object.fromEntries(running));
    expect(names(replaced(plan))).toEqual(['s12', 's13', 's11']);
  });

  it('and a leader that refuses to answer is still the last', () => {
    const s11 = facts['s11'];
    if (s11 === undefined) throw new Error('no s11');
    const plan = planApply(topology, { ...facts, s11: without(s11) });
    expect(names(replaced(plan)).at(-1)).toBe('s11');
  });
});

describe('clients', () => {
  const clients = (change: Partial<Topology>, size = 7): Plan => {
    const was = documentOf([[3, size]]);
    return planApply({ ...was, image: IMAGE, ...change }, deployed(was));
  };
  /** Returns the number of client re-creations that precede each one, in batches. */
  const waits = (plan: Plan): number[] => {
    const own = replaced(plan).filter(({ node }) => node?.startsWith('c') === true);
    const ids = new Set(own.map(({ id }) => id));
    return own.map((step) => [...before(plan, step)].filter((id) => ids.has(id)).length);
  };

  it.each<[string, Topology['clientsAtOnce'], number[]]>([
    ['one at a time', undefined, [0, 1, 2, 3, 4, 5, 6]],
    ['three at a time', 3, [0, 0, 0, 3, 3, 3, 6]],
    ['a share of them at a time', '30%', [0, 0, 2, 2, 4, 4, 6]],
    ['one at least', '1%', [0, 1, 2, 3, 4, 5, 6]],
    ['all at once', '100%', [0, 0, 0, 0, 0, 0, 0]],
  ])(
    'are re-created %s, after all servers, each group after all of the one before',
    (_name, atOnce, expected) => {
      const plan = clients(atOnce === undefined ? {} : { clientsAtOnce: atOnce });
      expect(waits(plan)).toEqual(expected);
      for (const step of replaced(plan).filter(({ node }) => node?.startsWith('c') === true))
        for (const server of ['s11', 's12', 's13'])
          expect(before(plan, step)).toContain(stepOf(plan, server, 'container-replace').id);
    },
  );

  it.each([
    ['without ACLs', {}],
    ['with ACLs', { secure: { ...NOT_SECURED, acl: true } }],
  ])('that are added with another image start after the servers have it, %s', (_name, change) => {
    const was = documentOf([[3, 1]], change);
    const { c12: _new, ...there } = deployed(documentOf([[3, 2]], change));
    const now = documentOf([[3, 2]], { ...change, image: IMAGE });
    const facts = { ...there, c12: bareFacts(now)['c12'] as ReachableFacts };
    expect(was.hosts).toHaveLength(4);
    const plan = planApply(now, facts, { secrets });
    const started = before(plan, stepOf(plan, 'c12', 'container-run'));
    for (const server of ['s11', 's12', 's13'])
      expect(started).toContain(stepOf(plan, server, 'container-replace').id);
    // If the image is unchanged, it does not wait for the other datacenters.
    const same = planApply({ ...now, image: was.image }, facts, { secrets });
    expect(replaced(same)).toEqual([]);
    expect(stepOf(same, 'c12', 'container-run')).toBeDefined();
  });

  it('delay no other node if one is dead or unreachable', () => {
    const was = documentOf([
      [3, 3],
      [3, 0],
    ]);
    const facts = deployed(was);
    const dead = change(facts['c11'], ({ containers }) => ({
      agent: undefined,
      containers: containers.map((one) => ({ ...one, running: false })),
    }));
    const seen: Facts = { ...facts, c11: dead, c12: gone('c12') };
    const still = planApply(was, seen);
    expect(changeCount(still)).toBe(1);
    const start = stepOf(still, 'c11', 'container-start');
    for (const step of stepsOfKind(still, 'quorum')) {
      expect(before(still, step)).not.toContain(start.id);
      expect(step.action).toMatchObject({
        members: [expect.stringMatching(/^s/), expect.any(String), expect.any(String)],
      });
    }
    // Only started agents are awaited, and no other step depends on that.
    expect(stepsOfKind(still, 'members').map(({ action }) => action)).toEqual([
      { kind: 'members', datacenter: 'dc1', members: ['c11'] },
    ]);
    const plan = planApply({ ...was, image: IMAGE }, seen);
    expect(plan.issues).toContainEqual(expect.objectContaining({ code: 'host-unreachable', host: 'c12' }));
    for (const other of ['c13', 's21']) {
      const needs = before(plan, stepOf(plan, other, 'container-replace'));
      for (const { id } of [...stepsOfKind(plan, 'members'), ...stepsOfKind(plan, 'container-start')])
        expect(needs).not.toContain(id);
    }
  });
});

describe('several datacenters', () => {
  const sizes = [
    [3, 2],
    [3, 2],
    [1, 1],
  ] as const;
  const order = ['s12', 's13', 's11', 'c11', 'c12', 's21', 's22', 's23', 'c21', 'c22', 's31', 'c31'];

  it.each([
    ['without ACLs', NOT_SECURED],
    ['with ACLs', { ...NOT_SECURED, acl: true }],
  ])('are changed one after the other, each with its clients, %s', (_name, secure) => {
    const was = documentOf(sizes, { secure });
    expect(changeCount(planApply(was, deployed(was), { secrets }))).toBe(0);
    const plan = planApply({ ...was, image: IMAGE }, deployed(was), { secrets });
    const steps = replaced(plan);
    const count = (step: Step): number => steps.filter(({ id }) => before(plan, step).has(id)).length;
    const inOrder = [...steps].sort((a, b) => count(a) - count(b));
    expect(names(inOrder)).toEqual(order);
    expect(inOrder.map(count)).toEqual(order.map((_node, index) => index));
  });

  it('are deployed in parallel', () => {
    const topology = documentOf(sizes);
    const plan = planApply(topology, bareFacts(topology));
    const starts = stepsOfKind(plan, 'container-run');
    const ids = new Set(starts.map(({ id }) => id));
    expect(starts).toHaveLength(12);
    for (const step of starts) expect([...before(plan, step)].filter((id) => ids.has(id))).toEqual([]);
  });

  it('re-create a client after the tokens when their first deployment is resumed', () => {
    const topology = documentOf([[1, 1]], { secure: { ...NOT_SECURED, acl: true } });
    const facts = deployed(topology);
    const waiting = ({ agent }: ReachableFacts) => ({ agent: { ...agent, leader: '', peers: [] } });
    const found = Object.fromEntries(
      Object.entries(facts).map(([host, one]) => [host, change(one, waiting)]),
    );
    const plan = planApply({ ...topology, agentOptions: ['-log-level=debug'] }, found, {
      secrets: { rotate: false, digest: () => undefined },
    });
    const [tokens] = stepsOfKind(plan, 'acl-tokens');
    expect(before(plan, stepOf(plan, 'c11', 'container-replace'))).toContain(tokens?.id);
  });

  it('get 2.1 clients only after the policies that those need', () => {
    const was = documentOf(sizes, { secure: { ...NOT_SECURED, acl: true }, image: 'hashicorp/consul:2.0.3' });
    const facts = Object.fromEntries(
      Object.entries(deployed(was)).map(([host, found]) => [
        host,
        change(found, ({ agent }) => ({ agent: { ...agent, version: '2.0.3' } })),
      ]),
    );
    const now = { ...was, image: 'hashicorp/consul:2.1.0' };
    const plan = planApply(now, facts, { secrets });
    const [tokens, ...more] = stepsOfKind(plan, 'acl-tokens');
    expect(more).toEqual([]);
    expect(aclObjects(now).policies.length).toBeGreaterThan(0);
    for (const client of ['c11', 'c21', 'c31'])
      expect(before(plan, stepOf(plan, client, 'container-replace'))).toContain(tokens?.id);
  });
});

describe('write outages', () => {
  const confirms = (servers: number, changed: boolean): string[] => {
    const was = documentOf([[servers, 1]]);
    const plan = planApply(changed ? { ...was, image: IMAGE } : was, deployed(was));
    return plan.issues.flatMap(({ severity, code, message }) =>
      code === 'writes-stop' ? [`${severity}: ${message}`] : [],
    );
  };

  it('are reported and need confirmation with one or two servers', () => {
    expect(confirms(1, true)).toEqual([
      'confirm: dc1 has one server: it accepts no writes while s11 is stopped',
    ]);
    expect(confirms(2, true)).toEqual([
      'confirm: dc1 has two servers: it accepts no writes while s12 or s11 is stopped',
    ]);
    expect(confirms(3, true)).toEqual([]);
    expect(confirms(1, false)).toEqual([]);
  });

  it('are reported if Docker may restart, unless containers keep running', () => {
    const was = documentOf([[1, 0]]);
    const codes = (liveRestore: boolean): string[] => {
      const facts = Object.fromEntries(
        Object.entries(deployed(was)).map(([host, found]) => [
          host,
          change(found, ({ docker }) => ({ docker: { ...docker, liveRestore } })),
        ]),
      );
      const plan = planApply({ ...was, firewall: 'disable' }, facts);
      expect(stepsOfKind(plan, 'docker-chains')).toHaveLength(1);
      return plan.issues.map(({ code }) => code);
    };
    expect(codes(false)).toContain('writes-stop');
    expect(codes(true)).not.toContain('writes-stop');
  });

  it('are not reported for a new cluster', () => {
    const topology = documentOf([[1, 0]]);
    expect(planApply(topology, bareFacts(topology)).issues.map(({ code }) => code)).not.toContain(
      'writes-stop',
    );
  });
});

describe('clientsAtOnce in the document', () => {
  const text = (written: string): string =>
    serialiseTopology(threeServers({ clientsAtOnce: 7 })).replace(
      'clientsAtOnce: 7',
      `clientsAtOnce: ${written}`,
    );

  it.each([
    ['3', 3],
    ['"3"', 3],
    ['20%', '20%'],
    ['100%', '100%'],
  ])('%s is read, and written again', (written, value) => {
    const { topology, findings } = readTopology(text(written));
    expect(findings.filter(({ severity }) => severity === 'error')).toEqual([]);
    expect(topology?.clientsAtOnce).toBe(value);
    expect(topology === undefined ? '' : serialiseTopology(topology)).toContain(`clientsAtOnce: ${value}`);
  });

  it.each([
    ['0', 'out-of-range'],
    ['1000', 'out-of-range'],
    ['0%', 'bad-share'],
    ['101%', 'bad-share'],
    ['many', 'bad-share'],
  ])('%s is refused: %s', (written, code) => {
    expect(readTopology(text(written)).findings.map((finding) => finding.code)).toContain(code);
  });
});
