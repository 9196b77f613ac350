/** The tunnel in the document, and in plans. */

import { describe, expect, it } from 'vitest';
import { insideTunnel } from '../../../src/main/capabilities/tunnel/preflight.js';
import { tunnelLayout } from '../../../src/shared/capabilities/tunnel/desired/files.js';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { TunnelFacts } from '../../../src/shared/plan/capability-data/tunnel.js';
import { formerAddress, hasLostAddress } from '../../../src/shared/plan/cluster/addresses.js';
import { isOfServerMove, lateNodesIn } from '../../../src/shared/plan/cluster/tunnel-moves.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { isAboutNodeNames } from '../../../src/shared/plan/node-names.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { hostOf, readTopology, serialiseTopology, setField } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { bareFacts } from './fixture.js';
import { onEach } from './moving.js';
import { deployed, issuesToResolve, runsAfter, servers, stepsOfKind, withUnreachable } from './six-hosts.js';

type Edit = readonly [readonly (string | number)[], Parameters<typeof setField>[2]];

const textOf = (count: number, ...edits: Edit[]): string =>
  edits.reduce(
    (text, [path, value]) => setField(text, path, value),
    setField(serialiseTopology(servers(count)), ['tunnel'], true),
  );

function tunneled(count: number, ...edits: Edit[]): Topology {
  const { topology, findings } = readTopology(textOf(count, ...edits));
  if (topology === undefined) throw new Error(JSON.stringify(findings));
  return topology;
}

const keyOf = (host: string): string => `${host.padEnd(43, 'A')}=`;
const FRESH: TunnelFacts = {
  hasTools: true,
  hasDriver: true,
  manager: 'apt',
  isEnabled: false,
  routes: [],
  bound: [],
};

/** Returns the facts as preflight reports them for a document. */
const inspected = (
  topology: Topology,
  facts: Facts,
  change: (host: string) => Partial<TunnelFacts> = () => ({}),
) =>
  onEach(facts, (found) => {
    const own = {
      interface: tunnelLayout(topology.id).name,
      address: hostOf(topology, found.host).advertise,
    };
    const peers = Object.keys(facts).filter((host) => host !== found.host);
    const tunnel = { ...FRESH, ...found.tunnel, ...change(found.host) };
    return { ...found, tunnel, ...(topology.tunnel && insideTunnel(found, own, peers)) };
  });

/** Returns the facts of a cluster that runs in its tunnel. */
function running(topology: Topology): Facts {
  const plan = planApply(topology, inspected(topology, bareFacts(topology)));
  return onEach(inspected(topology, deployed(topology)), (found) => {
    const actions = plan.steps.flatMap(({ host, action }) => (host === found.host ? action : []));
    const config = actions.find((action) => action.kind === 'tunnel-up')?.config;
    if (config === undefined) return found;
    const peers = config.peers.map(({ host = '', ...peer }) => ({
      ...peer,
      key: keyOf(host),
      isSilent: false,
    }));
    const key = keyOf(found.host);
    const installed = { ...config, key, peers };
    const units = actions.flatMap((one) =>
      one.kind === 'file' && one.path.startsWith('/etc/') ? { ...one, sha256: sha256Hex(one.content) } : [],
    );
    return {
      ...found,
      tunnel: { ...FRESH, key, isEnabled: true, installed, running: installed },
      workdir: { ...found.workdir, files: [...found.workdir.files, ...units] },
    };
  });
}

const tunnelSteps = ({ steps }: Plan): string[] =>
  steps.flatMap(({ host, action }) => (action.kind.startsWith('tunnel-') ? `${host} ${action.kind}` : []));
const three = tunneled(3);

describe('the document', () => {
  it('gives each host an address that depends on no other host, and on no release', () => {
    const addresses = three.hosts.slice(0, 3).map(({ advertise }) => advertise);
    expect(addresses).toMatchInlineSnapshot(`
      [
        "10.87.157.161",
        "10.87.245.248",
        "10.87.173.219",
      ]
    `);
    const fewer = tunneled(3, [['hosts', 5], undefined], [['hosts', 3], undefined]);
    expect(hostOf(fewer, 'docker05').advertise).toBe(hostOf(three, 'docker05').advertise);
  });

  it('is written as it was read', () => {
    const own = tunneled(
      3,
      [['tunnel'], { network: '172.16.8.0/24', port: 4000 }],
      [['hosts', 0, 'tunnelAddress'], '172.16.8.1'],
      [['hosts', 1, 'tunnelEndpoint'], '[2001:db8::2]:4001'],
    );
    expect(hostOf(own, 'docker01').advertise).toBe('172.16.8.1');
    for (const topology of [three, own])
      expect(readTopology(serialiseTopology(topology)).topology).toEqual(topology);
  });

  it.each<[string, Edit]>([
    ['must be true, false, or a mapping', [['tunnel'], 'yes']],
    ['did you mean', [['tunnel'], { prot: 1 }]],
    ['is not a private IPv4 network', [['tunnel'], { network: '203.0.113.0/24' }]],
    ['is not a private IPv4 network', [['tunnel'], { network: '10.0.0.0/31' }]],
    ['is not an IP address with a port', [['hosts', 0, 'tunnelEndpoint'], 'gate.example:1']],
    ['is outside the tunnel’s network', [['hosts', 0, 'tunnelAddress'], '10.1.1.1']],
    ['has the same tunnel address', [['hosts', 1, 'tunnelAddress'], hostOf(three, 'docker01').advertise]],
    ['is in the tunnel’s network', [['hosts', 0, 'address'], '10.87.0.5']],
    ['which cannot be private', [['privatePorts'], ['50000-52000']]],
    ['add its network', [['networks'], ['192.0.2.0/24']]],
    ['remove advertiseWan', [['hosts', 0, 'advertiseWan'], '198.51.100.1']],
    ['at most 32 hosts', [['datacenters', 0, 'clients'], [{ addresses: ['198.51.100.[1:30]'] }]]],
  ])('is refused with "%s"', (text, edit) => {
    const errors = readTopology(textOf(3, edit)).findings.filter(({ severity }) => severity === 'error');
    expect(errors.map(({ message }) => english(message))).toEqual([expect.stringContaining(text)]);
  });
});

describe('a first plan', () => {
  const planWith = (change: Partial<TunnelFacts>) =>
    planApply(
      three,
      inspected(three, bareFacts(three), (host) => (host === 'docker02' ? change : {})),
    );

  it('tests every pair before any agent starts, and asks before it installs', () => {
    const plan = planWith({ hasTools: false });
    const [test, ...more] = stepsOfKind(plan, 'tunnel-check');
    expect(more).toEqual([]);
    expect(test?.action).toMatchObject({ ends: { length: 3 } });
    for (const step of stepsOfKind(plan, 'tunnel-up', 'tunnel-install', 'firewall-open'))
      expect(runsAfter(plan, test, step)).toBe(true);
    expect(stepsOfKind(plan, 'container-run').map((step) => runsAfter(plan, step, test))).toEqual([
      true,
      true,
      true,
    ]);
    expect(plan.issues.filter(({ code }) => code === 'tunnel-install')).toMatchObject([
      { severity: 'confirm', host: 'docker02' },
    ]);
    expect(JSON.stringify(stepsOfKind(plan, 'firewall-open'))).toContain('51871/udp');
  });

  it.each<[Partial<TunnelFacts>, RegExp]>([
    [{ hasDriver: false }, /kernel that has WireGuard.*install wireguard-go/],
    [{ routes: ['10.0.0.0/8'] }, /network: 172.16.0.0\/16/],
    [{ routes: ['10.87.3.0/24'] }, /network: 10.187.0.0\/16/],
  ])('is blocked by a host with %j', (change, hint) => {
    const blockers = planWith(change).issues.filter(({ severity }) => severity === 'blocker');
    expect(blockers.map((one) => english(one.hint ?? ''))).toEqual([expect.stringMatching(hint)]);
  });
});

describe('a running cluster', () => {
  it('moves in only after the test, and with every host', () => {
    const facts = inspected(three, deployed(servers(3)));
    const plan = planApply(three, facts);
    const [test] = stepsOfKind(plan, 'tunnel-check');
    const moves = stepsOfKind(plan, 'leave', 'container-replace');
    expect(moves.map((step) => runsAfter(plan, step, test))).toEqual(Array(6).fill(true));
    expect(issuesToResolve(planApply(three, withUnreachable(facts, 'docker03')))).toContain(
      'blocker tunnel-needs-hosts',
    );
  });

  it.each([
    ['in', () => tunneled(2), () => deployed(servers(1))],
    ['out', () => servers(2), () => running(tunneled(1))],
  ])('moves %s before a new server starts', (_way, wanted, present) => {
    const topology = wanted();
    const plan = planApply(topology, inspected(topology, { ...bareFacts(topology), ...present() }));
    expect(issuesToResolve(plan).filter((issue) => issue.startsWith('blocker'))).toEqual([]);
    const [move] = stepsOfKind(plan, 'container-replace');
    expect(stepsOfKind(plan, 'container-run').map((step) => runsAfter(plan, step, move))).toEqual([true]);
    expect(isAboutNodeNames(plan)).toBe(false);
  });

  const growing = (topology: Topology, present: Facts): Plan =>
    planApply(topology, inspected(topology, { ...bareFacts(topology), ...present }));

  it('stops its only server with a confirmation, and with gates that know no other', () => {
    const plan = growing(three, deployed(servers(1)));
    expect(issuesToResolve(plan)).toContain('confirm writes-stop');
    expect(lateNodesIn(plan.steps)).toHaveLength(2);
    const gated = plan.steps.filter(({ turn, action }) => turn === 'begins' || action.kind === 'leave');
    expect(gated.map(isOfServerMove(plan.steps))).toEqual([true, true]);
  });

  it('keeps that order after an apply that has prepared the new hosts', () => {
    const present = deployed(servers(1));
    const prepared = onEach(deployed(three), ({ agent: _agent, ...found }) => ({ ...found, containers: [] }));
    expect(lateNodesIn(growing(three, { ...prepared, ...present }).steps)).toHaveLength(2);
  });

  it.each<[string, () => Plan]>([
    [
      'a client moves',
      () => {
        const client: Edit = [['datacenters', 0, 'nodes', 1, 'role'], 'client'];
        return growing(tunneled(3, client), deployed(tunneled(2, client, [['tunnel'], false])));
      },
    ],
    [
      'a server leaves',
      () => growing(tunneled(3, [['datacenters', 0, 'nodes', 1], undefined]), deployed(servers(2))),
    ],
  ])('takes no new host while %s too', (_what, plan) => {
    expect(issuesToResolve(plan())).toContain('blocker tunnel-move-first');
  });

  it('needs no change, also while a host is unreachable', () => {
    expect(tunnelSteps(planApply(three, running(three)))).toEqual([]);
    expect(tunnelSteps(planApply(three, withUnreachable(running(three), 'docker03')))).toEqual([]);
  });

  it('gets a stopped tunnel started', () => {
    const facts = onEach(running(three), (found) => {
      const { running: _, ...tunnel } = found.tunnel ?? FRESH;
      return found.host === 'docker02' ? { ...found, tunnel } : found;
    });
    expect(stepsOfKind(planApply(three, facts), 'tunnel-up')).toMatchObject([
      { host: 'docker02', action: { restart: true } },
    ]);
  });

  it('gets the new key of an interrupted rotation on every host, without the old one', () => {
    const facts = inspected(three, running(three), (host) =>
      host === 'docker02' ? { key: keyOf('new') } : {},
    );
    const steps = stepsOfKind(planApply(three, facts), 'tunnel-up');
    expect(steps.map(({ host }) => host)).toEqual(['docker01', 'docker02', 'docker03']);
    expect(JSON.stringify(steps)).not.toContain(keyOf('docker02'));
  });

  it.each([{ port: 4000 }, { mtu: 1420 }])('goes back to its settings if %j fails the test', (settings) => {
    const after = tunneled(3, [['tunnel'], settings]);
    const plan = planApply(after, inspected(after, running(three)));
    const [test] = stepsOfKind(plan, 'tunnel-check');
    const former = { port: 51871, mtu: 1280, peers: { length: 2 } };
    expect(test?.action).toMatchObject({ former: { docker01: former, docker02: former, docker03: former } });
    expect(issuesToResolve(plan)).toContain('confirm tunnel-pause');
    for (const step of stepsOfKind(plan, 'firewall-close')) expect(runsAfter(plan, step, test)).toBe(true);
  });

  it('keeps its port while a host is unreachable', () => {
    const after = tunneled(3, [['tunnel'], { port: 4000 }]);
    const facts = withUnreachable(inspected(after, running(three)), 'docker03');
    expect(issuesToResolve(planApply(after, facts))).toContain('blocker tunnel-needs-hosts');
  });

  it('names the containers whose calls will bypass it', () => {
    const facts = inspected(three, deployed(servers(3)), (host) =>
      host === 'docker02' ? { boundOutside: ['db'] } : {},
    );
    const warnings = planApply(three, facts).issues.filter(
      ({ code, host }) => code === 'tunnel-outside' && host,
    );
    expect(warnings.map(({ message }) => english(message))).toEqual([expect.stringMatching(/docker02: db$/)]);
  });

  it('does not move in without a leader, although behind NAT no interface has the former address', () => {
    const facts = onEach(inspected(three, deployed(servers(3))), (found) => ({
      ...found,
      addresses: found.addresses.filter(({ address }) => !address.startsWith('192.0.2.')),
    }));
    const [node] = desiredNodes(three);
    const found = facts['docker01'];
    if (node === undefined || !found?.reachable) throw new Error('no host');
    const [existing] = found.containers;
    expect(formerAddress(node, existing)).toBe('192.0.2.1');
    expect(hasLostAddress(node, found, existing)).toBe(false);
  });

  it('gives a new host no key of an unreachable one on which the others disagree', () => {
    const four = tunneled(4);
    const before = running(three);
    const lying = onEach(before, (found) =>
      found.host === 'docker01'
        ? JSON.parse(JSON.stringify(found).replaceAll(keyOf('docker03'), keyOf('false')))
        : found,
    );
    const plan = planApply(four, withUnreachable(inspected(four, lying), 'docker03'));
    const steps = stepsOfKind(plan, 'tunnel-up').filter(({ host }) => host !== 'docker01');
    expect(steps.map(({ host }) => host)).toContain('docker04');
    expect(JSON.stringify(steps)).not.toContain(keyOf('false'));
  });

  it('restarts no tunnel for a new host', () => {
    const four = tunneled(4);
    const steps = stepsOfKind(planApply(four, inspected(four, running(three))), 'tunnel-up');
    expect(steps.map(({ action }) => action)).toMatchObject(
      [false, false, false, true].map((restart) => ({ restart })),
    );
  });

  it('refuses the key of a removed host once it has left', () => {
    const plan = planApply(three, inspected(three, running(tunneled(4))));
    const [leave] = stepsOfKind(plan, 'leave');
    const steps = stepsOfKind(plan, 'tunnel-up', 'tunnel-remove');
    expect(steps.map((step) => runsAfter(plan, step, leave))).toEqual([true, true, true, true]);
    expect(tunnelSteps(plan)).toContain('docker04 tunnel-remove');
    expect(JSON.stringify(steps)).not.toContain(keyOf('docker04'));
  });

  it.each<[string, Topology, string]>([
    ['leaves the tunnel', tunneled(3, [['tunnel'], false]), 'tunnel-remove'],
    ['changes its network', tunneled(3, [['tunnel'], { network: '10.187.0.0/16' }]), 'tunnel-up'],
  ])('that %s keeps the old addresses until every agent has moved', (_, after, kind) => {
    const plan = planApply(after, inspected(after, running(three)));
    const moves = stepsOfKind(plan, 'container-replace');
    const endsOld = plan.steps.filter(
      ({ action }) => action.kind === kind && !JSON.stringify(action).includes('10.87.'),
    );
    expect([moves.length, endsOld.length]).toEqual([3, 3]);
    for (const step of endsOld) for (const move of moves) expect(runsAfter(plan, step, move)).toBe(true);
  });

  it('loses its tunnels with a destroy, which names the containers that are bound to them', () => {
    const bound = [{ container: 'db', address: hostOf(three, 'docker01').advertise }];
    const plan = planDestroy(
      three,
      inspected(three, running(three), (host) => (host === 'docker01' ? { bound } : {})),
    );
    expect(tunnelSteps(plan)).toEqual(
      ['docker01', 'docker02', 'docker03'].map((host) => `${host} tunnel-remove`),
    );
    expect(plan.issues.filter(({ code }) => code === 'tunnel-bound')).toMatchObject([{ scope: ['db'] }]);
  });
});
