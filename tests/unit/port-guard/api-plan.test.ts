import { describe, expect, it } from 'vitest';
import { containerEndpoint } from '../../../src/shared/capabilities/port-guard/desired/api-endpoint.js';
import { guardFiles, guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { ContainerApiFacts } from '../../../src/shared/plan/capability-data/port-guard.js';
import { discoveredSettings } from '../../../src/shared/plan/discovered.js';
import { driftOf } from '../../../src/shared/plan/drift.js';
import type { FirewallFacts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, planApply, rehearsalTopology } from '../../../src/shared/plan/index.js';
import { changesHost } from '../../../src/shared/plan/step-kinds.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { appliedFacts, bareFacts, threeServers } from '../plan/fixture.js';

type Hosts = Record<string, ReachableFacts>;
const topology = threeServers({ api: 'containers' });
const loopback = threeServers();
const places = guardLayout(topology.id, topology.workdir);
const FOUND: ContainerApiFacts = {
  bridge: { interface: 'docker0', address: '172.17.0.1' },
  bridgeTrusted: true,
  guard: 'missing',
  watched: false,
};
const listener = (address: string, process = 'consul') =>
  ({ protocol: 'tcp', address, port: 8500, process }) as const;

const each = (hosts: Hosts, change: (facts: ReachableFacts) => Partial<ReachableFacts>): Hosts =>
  Object.fromEntries(Object.entries(hosts).map(([host, facts]) => [host, { ...facts, ...change(facts) }]));
const bare = (change: Partial<ReachableFacts> = {}): Hosts =>
  each(bareFacts(topology), () => ({ containerApi: FOUND, ...change }));

/** The hosts after an apply. */
function applied(change: Partial<ContainerApiFacts> = {}, text?: string): Hosts {
  const [current, service] = guardFiles(places, { bridge: 'docker0', api: true });
  const script = { ...current, content: text ?? current.content };
  const files = [script, service, { ...service, path: places.link }].map(({ path, mode, content }) => ({
    path,
    mode,
    sha256: sha256Hex(content),
  }));
  return each(appliedFacts(topology, bare(), planApply(topology, bare())) as Hosts, ({ workdir }) => ({
    containerApi: { ...FOUND, guard: 'set', watched: true, ...change },
    listeners: [listener('127.0.0.1'), listener('172.17.0.1')],
    workdir: { ...workdir, files: [...workdir.files, ...files] },
  }));
}

const stepsOf = ({ steps }: Plan, kind: Step['action']['kind']): Step[] =>
  steps.filter(({ action }) => action.kind === kind);

/** Returns whether a step runs only after another one has succeeded. */
const waitsFor = (plan: Plan, step: Step | undefined, earlier: Step | undefined): boolean =>
  (step?.needs ?? []).some(
    (id) =>
      id === earlier?.id ||
      waitsFor(
        plan,
        plan.steps.find((other) => other.id === id),
        earlier,
      ),
  );

function expectOrder(plan: Plan, first: Step['action']['kind'], then: Step['action']['kind']): void {
  for (const { name } of topology.hosts) {
    const [a, b] = [first, then].map((kind) => stepsOf(plan, kind).find(({ host }) => host === name));
    expect(waitsFor(plan, b, a), `${then} after ${first} on ${name}`).toBe(true);
  }
}

const issuesOn = (plan: Plan): string[] =>
  plan.issues.flatMap(({ host, severity, code }) => (host === 'docker01' ? `${severity} ${code}` : []));

describe('the agent', () => {
  it('listens on loopback and on the bridge that the host has, beside its DNS address', () => {
    const named = { ...topology, dns: { containers: false, hosts: true, upstream: [], search: [] } };
    const facts = bare({ containerApi: { ...FOUND, bridge: { interface: 'dock.1', address: '10.9.0.1' } } });
    const [node] = desiredNodes(named, discoveredSettings(named, facts));
    expect(JSON.parse(node?.files[1]?.content ?? '').addresses).toEqual({
      dns: '127.0.0.1',
      http: '127.0.0.1 {{ GetInterfaceIP "^dock[.]1$" }}',
    });
  });

  it('has an endpoint for containers only where they can reach it', () => {
    const facts = { host: 'docker01', containerApi: FOUND };
    const exposed = threeServers({ api: 'exposed' });
    const withTls = { ...exposed, secure: { ...exposed.secure, tls: true } };
    expect([topology, exposed, withTls, loopback].map((one) => containerEndpoint(one, facts))).toEqual([
      '172.17.0.1:8500',
      '192.0.2.1:8500',
      undefined,
      undefined,
    ]);
  });
});

describe('the guard', () => {
  it('is set before an agent starts, whose API is checked afterwards', () => {
    const plan = planApply(topology, bare());
    expectOrder(plan, 'api-guard', 'container-run');
    expectOrder(plan, 'container-run', 'api-check');
    expect(changeCount(planApply(topology, applied()))).toBe(0);
  });

  it('is set before a running agent is re-created', () => {
    const running = appliedFacts(loopback, bare(), planApply(loopback, bare()));
    expectOrder(planApply(topology, running), 'api-guard', 'container-replace');
  });

  it('is removed only after the agent has stopped listening on the bridge', () => {
    expectOrder(planApply(loopback, applied()), 'container-replace', 'api-guard');
    const destroy = planDestroy(topology, applied(), { snapshot: false });
    expectOrder(destroy, 'container-remove', 'api-guard');
    expect(stepsOf(destroy, 'file-remove').map(({ action }) => 'path' in action && action.path)).toEqual(
      expect.arrayContaining([places.script, places.service]),
    );
  });

  it('stays while agents cannot be re-created for lack of a leader', () => {
    const leaderless = each(applied(), ({ agent }) =>
      agent === undefined ? {} : { agent: { ...agent, leader: '' } },
    );
    expect(stepsOf(planApply(loopback, leaderless), 'api-guard')).toEqual([]);
  });

  it.each([{ guard: 'missing' }, { watched: false }] as const)(
    'is drift with %o, and restarts no agent',
    (change) => {
      const facts = applied(change);
      const plan = planApply(topology, facts);
      expect(stepsOf(plan, 'api-guard')).toHaveLength(3);
      expect(stepsOf(plan, 'container-replace')).toEqual([]);
      const [group, ...others] = driftOf(topology, facts, plan).groups;
      expect([group?.cause, others]).toEqual(['firewall', []]);
      expect(english(group?.differences[0]?.what ?? '')).toContain('drop rule for port 8500');
    },
  );

  it('is set again after a firewall is stopped, which flushes it', () => {
    expectOrder(planApply({ ...topology, firewall: 'disable' }, applied()), 'firewall-disable', 'api-guard');
  });
});

describe('a firewall that flushes the rules when it reloads', () => {
  it.each([
    ['held', []],
    ['lost', ['note api-reload-gap']],
  ] as const)('is noted only if the host keeps no copy, and changes nothing: %s', (atReload, issues) => {
    const plan = planApply(topology, applied({ atReload }));
    expect([issuesOn(plan), changeCount(plan)]).toEqual([issues, 0]);
  });
});

it('updates the guard of a release without removing its rules or restarting an agent', () => {
  const plan = planApply(topology, applied({ atReload: 'held' }, '# The script of a release.'));
  const actions = plan.steps
    .filter((step) => step.host === 'docker01' && changesHost(step))
    .map(({ action }) => action);
  expect(actions).toMatchObject([
    guardFiles(places, { bridge: 'docker0', api: true })[0],
    { kind: 'api-guard', on: true },
  ]);
  expect(english(stepsOf(plan, 'api-guard')[0]?.before ?? '')).toContain('another version of the script');
});

describe('the host’s firewall', () => {
  const opened = (firewall: Partial<FirewallFacts>, containerApi = FOUND): readonly string[] => {
    const facts = each(bare({ containerApi }), (host) => ({ firewall: { ...host.firewall, ...firewall } }));
    const action = stepsOf(planApply(topology, facts), 'firewall-open')[0]?.action;
    return action?.kind === 'firewall-open' ? action.rules.filter((rule) => rule.includes('8500')) : [];
  };

  it.each([
    ['ufw', 'allow in on br-+ to any port 8500'],
    ['iptables', 'iptables INPUT -i br-+ -p tcp'],
    ['nftables', 'inet filter input iifname "br-*" tcp dport 8500'],
  ] as const)('%s accepts the port by interface', (kind, rule) => {
    const rules = opened({ kind, chains: ['inet filter input', 'ip6 six input'] });
    expect(rules).toHaveLength(3);
    expect(rules.at(-1)).toContain(rule);
  });

  it('firewalld gets a rule only without Docker’s zone, and never without the guard', () => {
    expect(opened({})).toEqual([]);
    expect(opened({}, { ...FOUND, bridgeTrusted: false })).toEqual([
      'rule family="ipv4" destination address="172.17.0.1" port port="8500" protocol="tcp" accept',
    ]);
    expect(opened({}, { ...FOUND, bridgeTrusted: false, guard: 'impossible' })).toEqual([]);
  });
});

describe('the plan', () => {
  const { bridge: _bridge, ...noBridge } = FOUND;
  it.each<[string, Partial<ReachableFacts>, string]>([
    ['no packet filter', { containerApi: { ...FOUND, guard: 'impossible' } }, 'confirm api-unguarded'],
    ['no systemd', { systemd: false }, 'confirm api-unguarded'],
    [
      'a bridge on the host’s network',
      { addresses: [{ interface: 'docker0', address: '192.0.2.1', private: false }] },
      'confirm api-unguarded',
    ],
    ['no bridge', { containerApi: noBridge }, 'blocker api-no-bridge'],
    ['a proxy on the port', { listeners: [listener('192.0.2.1', 'nginx')] }, 'conflict port-taken'],
  ])('reports %s', (_name, change, issue) => {
    expect(issuesOn(planApply(topology, bare()))).toEqual([]);
    expect(issuesOn(planApply(topology, bare(change)))).toEqual([issue]);
  });

  it('warns that an adopted container gets no drop rule', () => {
    const foreign = each(applied(), ({ containers }) => ({
      containers: containers.map((container) => ({ ...container, labels: {} })),
    }));
    expect(issuesOn(planApply(topology, foreign, { adopt: true }))).toContain('warning api-adopted');
  });

  it('asks for confirmation without ACLs', () => {
    const { issues } = planApply(topology, bare());
    expect(issues.find(({ code }) => code === 'api-exposed')?.severity).toBe('confirm');
  });

  it('reports an agent that misses the bridge’s new address', () => {
    const moved = applied({ bridge: { interface: 'docker0', address: '10.9.0.1' } });
    expect(issuesOn(planApply(topology, moved))).toEqual(['warning api-not-listening']);
  });

  it('is rehearsed from the setting that the agents run with', () => {
    const { before, after } = rehearsalTopology(loopback, applied(), planApply(loopback, applied()));
    expect([before?.api, after.api]).toEqual(['containers', 'loopback']);
  });
});
