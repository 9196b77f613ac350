import { describe, expect, it } from 'vitest';
import { markedRules } from '../../../src/shared/capabilities/dns/plan/rules.js';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { FirewallFacts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, planApply } from '../../../src/shared/plan/index.js';
import { changesHost } from '../../../src/shared/plan/step-kinds.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { admittingCommand } from '../../../src/shared/probes/own-host.js';
import { bridgePatterns } from '../../../src/shared/shell/bridge-rules.js';
import { english } from '../../../src/shared/text/index.js';
import { after, codes, LOOK, type Look, named, seen, stepsOfKind, waitsFor } from '../plan/dns-fixture.js';
import { threeServers } from '../plan/fixture.js';

const topology = named({ resolver: true });
const isDns = (rule: string): boolean => /port[ ="]+53\b/.test(rule);
const OLD = 'allow proto udp from 172.17.0.0/16 to any port 53 comment raftyard-11111111';

function behind(kind: FirewallFacts['kind'], more: Partial<ReachableFacts> = {}): Look {
  const firewall = {
    kind,
    active: true,
    enabledAtBoot: true,
    runtime: [],
    permanent: [],
    chains: ['inet filter input'],
  };
  return seen(topology, { bridgeTrusted: false }, { firewall, ...more });
}
const deployed = (facts: Look): Look => after(topology, facts, planApply(topology, facts));
const each = (facts: Look, change: (host: ReachableFacts) => Partial<ReachableFacts>): Look =>
  Object.fromEntries(Object.entries(facts).map(([name, host]) => [name, { ...host, ...change(host) }]));
const opened = ({ steps }: Plan): string[] =>
  steps.flatMap(({ host, action }) =>
    host === 'docker01' && action.kind === 'firewall-open' ? action.rules.filter(isDns) : [],
  );

describe('the rules for a resolver', () => {
  it.each([
    ['ufw', 'allow in on br-+ to 172.17.0.1 port 53 '],
    ['iptables', '-d 172.17.0.1/32 -i br-+ -p udp -m udp --dport 53 '],
    ['nftables', 'iifname "br-*" ip daddr 172.17.0.1 udp dport 53 accept'],
    ['firewalld', 'source address="172.16.0.0/12" destination address="172.17.0.1"'],
  ] as const)('open only its address in %s, also to later networks', (kind, rule) => {
    const rules = opened(planApply(topology, behind(kind)));
    expect(rules).toContainEqual(expect.stringContaining(rule));
    for (const one of rules) expect(one).toContain('172.17.0.1');
    expect(opened(planApply(named({ resolver: true, containers: false }), behind(kind)))).toEqual(rules);
    const later = each(deployed(behind(kind)), ({ dns = LOOK }) => ({
      dns: { ...dns, subnets: [...dns.subnets, '172.18.0.0/16'] },
    }));
    expect(changeCount(planApply(topology, later))).toBe(0);
  });

  it('cover named bridges, and no interface that leads to other machines', () => {
    expect(opened(planApply(topology, behind('ufw', { namedBridges: ['shop0'] }))).join()).toContain(
      'on shop0 ',
    );
    const patterns = bridgePatterns(['docker0', 'br-shop'], ['br-ex', 'br-lan', 'br-shop']);
    const matches = (name: string) =>
      patterns.some((one) => new RegExp(`^${one.replace('+', '.*')}$`).test(name));
    const own = ['br-shop', 'br-e123456789ab', 'br-0123456789ab'];
    expect(['br-ex', 'br-lan', ...own].filter(matches)).toEqual(own);
  });

  it('leave out a range of firewalld in which the host has neighbors', () => {
    const facts = each(behind('firewalld'), ({ addresses }) => ({
      addresses: [...addresses, { interface: 'eth1', address: '172.31.0.9', private: true }],
    }));
    const rules = opened(planApply(topology, facts)).join();
    expect(rules).toContain('172.17.0.0/16');
    expect(rules).not.toContain('172.16.0.0/12');
  });

  it('stay when the restart of Docker moves its bridge to a trusted zone', () => {
    const trusted = each(deployed(behind('firewalld')), ({ dns = LOOK }) => ({
      dns: { ...dns, bridgeTrusted: true },
    }));
    expect(changeCount(planApply(topology, trusted))).toBe(0);
  });

  it('stay with firewall: leave', () => {
    const plan = planApply({ ...topology, firewall: 'leave' }, deployed(behind('ufw')));
    expect(stepsOfKind(plan, 'firewall-close')).toEqual([]);
  });

  it('replace those for each subnet without a gap or a restart', () => {
    const older = each(deployed(behind('ufw')), ({ firewall, workdir }) => {
      const rules = [...firewall.runtime.filter((rule) => !isDns(rule)), OLD];
      const { state } = workdir;
      return {
        firewall: { ...firewall, runtime: rules, permanent: rules },
        workdir: {
          ...workdir,
          ...(state?.dns && { state: { ...state, dns: { ...state.dns, rules: [OLD] } } }),
        },
      };
    });
    const plan = planApply(topology, older);
    const kinds = plan.steps.filter(changesHost).map(({ action }) => action.kind);
    expect(new Set(kinds.filter((kind) => kind !== 'record'))).toEqual(
      new Set(['firewall-open', 'firewall-close']),
    );
    expect(waitsFor(plan, stepsOfKind(plan, 'firewall-close')[0])).toContain(
      stepsOfKind(plan, 'firewall-open')[0]?.id,
    );
    const [node] = desiredNodes(topology);
    const [facts] = Object.values(older);
    expect(node && facts && markedRules(node, facts)).toEqual([OLD]);
  });
});

describe('a service behind the firewall of its own host', () => {
  const place = { address: '192.0.2.1', port: 8080 };
  const from = { interfaces: ['br-+'], subnets: ['172.17.0.0/16'] };

  it.each([
    [[], 'ufw allow in on br-+ to 192.0.2.1 port 8080 proto tcp'],
    [['deny 8080'], 'ufw prepend allow in on br-+ to 192.0.2.1 port 8080 proto tcp'],
  ])('gets a rule that takes effect after %j', (runtime, command) => {
    expect(admittingCommand({ kind: 'ufw', runtime }, from, place)).toBe(command);
  });

  it('is a warning with the first apply and while it is blocked, and never a step', () => {
    expect(codes(planApply(topology, behind('ufw')))).toContain('containers-blocked');
    expect(codes(planApply(topology, seen(topology)))).not.toContain('containers-blocked');
    const facts = deployed(behind('ufw'));
    const quiet = planApply(topology, facts);
    expect(codes(quiet)).not.toContain('containers-blocked');
    const blockedServices = [{ ...place, service: 'web', firewall: 'ufw', command: 'ufw allow' }];
    const plan = planApply(
      topology,
      each(facts, () => ({ blockedServices })),
    );
    expect(plan.issues.map(({ message }) => english(message)).join()).toContain('from the service web');
    expect(plan.id).toBe(quiet.id);
  });
});

describe('firewalld on a busy host', () => {
  const off = threeServers({ firewall: 'disable' });
  const busy = seen(off, {}, { workloads: ['shop'] });
  const stopped = each(after(off, busy, planApply(off, busy)), ({ firewall }) => ({
    firewall: { ...firewall, active: false, enabledAtBoot: false },
    ignoresFirewalld: true,
  }));

  it('stops without a restart of Docker', () => {
    const [repair] = stepsOfKind(planApply(off, busy), 'docker-chains');
    expect(repair?.action).toMatchObject({ withoutRestart: true });
    expect(repair?.commands.join()).not.toContain('restart');
  });

  it('stays off, and on record, if its start would need one', () => {
    expect(planApply({ ...off, firewall: 'open' }, stopped).issues).toContainEqual(
      expect.objectContaining({ code: 'firewall-needs-restart', severity: 'blocker' }),
    );
    const plan = planDestroy(off, stopped);
    expect(stepsOfKind(plan, 'firewall-enable')).toEqual([]);
    expect(codes(plan)).toContain('engine-restart-deferred');
    expect(stepsOfKind(plan, 'record').at(-1)?.action).toMatchObject({ state: { firewallDisabled: true } });
    expect(
      stepsOfKind(
        planDestroy(
          off,
          each(stopped, () => ({ workloads: [] })),
        ),
        'firewall-enable',
      ),
    ).toHaveLength(3);
  });
});
