/** How plans give rules to a firewalld that was asked over D-Bus. */
import { describe, expect, it } from 'vitest';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts, FirewallFacts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, planApply } from '../../../src/shared/plan/index.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { opening, ruleTarget } from '../../../src/shared/shell/firewall.js';
import { BUS_RULES } from '../../../src/shared/shell/firewalld-bus.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { afterLeaving, appliedFacts, bareFacts, threeServers } from './fixture.js';

const topology = threeServers();
const error = { code: 'unreachable', message: 'no answer', retryable: true };

/** Facts whose firewalls are a little different. */
const having = (
  facts: Record<string, ReachableFacts>,
  other: Partial<FirewallFacts>,
): Record<string, ReachableFacts> =>
  Object.fromEntries(
    Object.entries(facts).map(([host, found]) => [
      host,
      { ...found, firewall: { ...found.firewall, ...other } },
    ]),
  );

function rulesStep(plan: Plan, kind: 'firewall-open' | 'firewall-close'): Step {
  const step = plan.steps.find((entry) => entry.host === 'docker01' && entry.action.kind === kind);
  if (step === undefined) throw new Error(`no ${kind}`);
  return step;
}

describe('a plan for a firewalld that answers over D-Bus', () => {
  const before = planApply(topology, bareFacts(topology));
  const asked = having(bareFacts(topology), { bus: true });
  const plan = planApply(topology, asked);
  const step = rulesStep(plan, 'firewall-open');

  it('adds the same rules through D-Bus calls, and shows both the commands and the calls', () => {
    const earlier = rulesStep(before, 'firewall-open');
    expect(earlier.action).not.toHaveProperty('bus');
    expect(step.action).toEqual({ ...earlier.action, bus: true });
    expect(step.commands).toEqual([
      ...earlier.commands,
      '# by busctl, over D-Bus to org.fedoraproject.FirewallD1: config.zone.addRichRule ×6, then zone.addRichRule ×6',
    ]);
  });

  it('removes the rules the same way', () => {
    const applied = appliedFacts(topology, asked, plan);
    const close = rulesStep(planDestroy(topology, applied), 'firewall-close');
    expect(close.action).toMatchObject({ bus: true });
    expect(close.commands.at(-1)).toMatch(/config\.zone\.removeRichRule ×6, then zone\.removeRichRule ×6$/);
  });

  it('changes nothing of a cluster that was made by firewall-cmd', () => {
    const applied = appliedFacts(topology, asked, before);
    const second = planApply(topology, applied);
    expect(second.steps.length).toBeGreaterThan(0);
    expect(changeCount(second)).toBe(0);
  });
});

describe('the method for applying rules', () => {
  const rules = (count: number): string[] => Array.from({ length: count }, (_, index) => `${index + 1}/tcp`);
  const found = { zone: 'public', bus: true } as const;

  it.each([
    ['D-Bus', found, BUS_RULES, true],
    ['firewall-cmd for many rules, in one start', found, BUS_RULES + 1, false],
    ['firewall-cmd without D-Bus', { zone: 'public' }, 1, false],
    ['firewall-cmd where the zone is not known', { bus: true } as const, 1, false],
  ])('is %s', (_way, facts, count, bus) => {
    const target = ruleTarget(facts, rules(count));
    expect(target.bus === true).toBe(bus);
    const shown = opening('firewalld', rules(count), target);
    expect(shown.some((line) => line.startsWith('# by busctl'))).toBe(bus);
  });
});

describe('rules that are no longer needed', () => {
  const raised = appliedFacts(topology, bareFacts(topology), planApply(topology, bareFacts(topology)));
  const two: Topology = {
    ...topology,
    hosts: topology.hosts.slice(0, 2),
    datacenters: topology.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.slice(0, 2),
    })),
  };
  const { docker03: _left, ...without3 } = afterLeaving(raised, 'node3', '192.0.2.3');
  const of = (plan: Plan, host = 'docker01'): Step[] =>
    plan.steps.filter((step) => step.host === host && /^(record|firewall-.*)$/.test(step.action.kind));
  const rulesOf = (step: Step | undefined): readonly string[] =>
    step?.action.kind === 'record'
      ? step.action.state.rules
      : step?.action.kind === 'firewall-close'
        ? step.action.rules
        : [];

  it('are closed when a host has left the document, and forgotten only then', () => {
    const plan = planApply(two, without3);
    const [first, close, record, ...others] = of(plan);
    expect(others).toEqual([]);
    expect(rulesOf(first)).toHaveLength(6);
    expect(close?.action).toMatchObject({ kind: 'firewall-close', firewall: 'firewalld', zone: 'public' });
    expect(rulesOf(close)).toHaveLength(3);
    expect(rulesOf(close).every((rule) => rule.includes('192.0.2.3'))).toBe(true);
    expect(close?.needs).toContain('docker01/quorum/1');
    expect(rulesOf(record)).toHaveLength(3);
    expect(record?.needs).toEqual([close?.id]);
    const applied = appliedFacts(two, raised as Record<string, ReachableFacts>, plan);
    const closed = having(applied as Record<string, ReachableFacts>, {});
    for (const found of Object.values(closed)) {
      const { rules = [] } = found.workdir.state ?? {};
      Object.assign(found.firewall, { runtime: rules, permanent: rules });
    }
    expect(changeCount(planApply(two, closed))).toBe(0);
  });

  it('are kept while a host is unreachable, since they may cover its source address', () => {
    const away = { ...without3, docker02: { host: 'docker02', reachable: false, error } } as unknown as Facts;
    const steps = of(planApply(two, away));
    expect(new Set(steps.map(({ action }) => action.kind))).toEqual(new Set(['record']));
    expect(rulesOf(steps.at(-1))).toHaveLength(6);
  });

  it('stay recorded beside the new ones until they are closed, after all agents are up', () => {
    const moved: Topology = {
      ...topology,
      hosts: topology.hosts.map((host) =>
        host.name === 'docker03' ? { ...host, address: '192.0.2.9', advertise: '192.0.2.9' } : host,
      ),
    };
    const { docker03 } = raised;
    if (docker03?.reachable !== true) throw new Error('no docker03');
    const facts = {
      ...raised,
      docker03: { ...docker03, sourceTowards: { docker01: '192.0.2.9', docker02: '192.0.2.9' } },
    };
    const plan = planApply(moved, facts);
    const [first, open, close, last] = of(plan);
    expect([first, open, close, last].map((step) => step?.action.kind)).toEqual([
      'record',
      'firewall-open',
      'firewall-close',
      'record',
    ]);
    expect(rulesOf(first)).toHaveLength(9);
    expect(rulesOf(close).every((rule) => rule.includes('192.0.2.3'))).toBe(true);
    expect(rulesOf(last)).toHaveLength(6);
  });

  it('are closed in their original firewall after the host switches to another', () => {
    const [rules = []] = Object.values(raised).flatMap((found) =>
      found.reachable ? [found.firewall.permanent] : [],
    );
    const facts = having(raised as Record<string, ReachableFacts>, {
      kind: 'ufw',
      runtime: [],
      permanent: [],
      former: [{ kind: 'firewalld', zone: 'public', rules }],
    });
    const [record, open, close] = of(planApply(topology, facts));
    expect(open?.action).toMatchObject({ kind: 'firewall-open', firewall: 'ufw' });
    expect(close?.action).toMatchObject({ kind: 'firewall-close', firewall: 'firewalld', rules });
    expect(rulesOf(record)).toHaveLength(12);
    const destroyed = planDestroy(topology, facts).steps.filter(
      ({ host, action }) => host === 'docker01' && action.kind === 'firewall-close',
    );
    expect(destroyed.map(({ action }) => action)).toMatchObject([{ firewall: 'firewalld', rules }]);
  });

  it('are closed with firewall: leave; rules that the cluster needs are kept and reported', () => {
    const plan = planApply({ ...two, firewall: 'leave' }, without3);
    expect(of(plan).map(({ action }) => action.kind)).toEqual(['record', 'firewall-close', 'record']);
    expect(plan.issues.filter(({ code }) => code === 'firewall-left').map(({ host }) => host)).toEqual([
      'docker01',
      'docker02',
    ]);
    expect(changeCount(planApply({ ...topology, firewall: 'leave' }, raised))).toBe(0);
  });
});
