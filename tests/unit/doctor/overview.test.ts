import { describe, expect, it } from 'vitest';
import { problemRows } from '../../../src/shared/doctor/overview.js';
import {
  type Evidence,
  type PlannedNode,
  updateDatacenter,
  updateServer,
} from '../../../src/shared/live/evidence.js';
import {
  type ContainerState,
  type Edits,
  type LiveProblem,
  type LiveState,
  type ObservedCheck,
  pendingSubject,
  problem,
  statusOf,
  summariseCluster,
} from '../../../src/shared/live/index.js';
import { outlineOf } from '../../../src/shared/live/outline.js';
import { complete } from '../../../src/shared/reading.js';
import { english, msg } from '../../../src/shared/text/index.js';
import {
  failed,
  healthy,
  leaderAt,
  liveStateOf,
  member,
  NAMES,
  type PlannedCluster,
  planned,
  withContainers,
  withDocument,
  withFound,
  withHost,
  withLeader,
  withMemberList,
  withNoAnswer,
  withReadings,
} from '../live/fixture.js';

const ALL = [...NAMES, 'node4'];
const edits: Edits = {
  offers: () => ({ hosts: true, agent: true, agents: true, secrets: true }),
  hostOf: new Map(ALL.map((name) => [name, `host-${name}`])),
  wasRemoved: () => false,
  wasEdited: () => true,
  expected: new Set(),
};

/** The cluster after gossip has noticed that some agents are down. */
function without(down: readonly string[], container: ContainerState | null = 'exited'): Evidence {
  const servers = NAMES.filter((name) => !down.includes(name));
  const leader = servers.length > 1 ? leaderAt(servers[0] ?? '') : '';
  const members = ALL.map((name) => member(name, down.includes(name) ? 'failed' : 'alive'));
  let seen = healthy();
  for (const name of NAMES)
    seen = updateServer(seen, 'dc1', name, (view) =>
      down.includes(name)
        ? withNoAnswer(view, '')
        : withMemberList(withLeader(view, leader, 1500), members, 1500),
    );
  return down.reduce(
    (before, name) =>
      withHost(
        withContainers(before, { [name]: container }),
        name,
        container === null ? { login: failed('no route') } : {},
      ),
    seen,
  );
}

const critical = (node: string): ObservedCheck => ({
  node,
  id: 'web-http',
  name: 'HTTP',
  status: 'critical',
  output: 'connection refused',
  service: 'web',
  serviceId: 'web',
});
const withChecks = (seen: Evidence, ...checks: ObservedCheck[]): Evidence =>
  updateDatacenter(seen, 'dc1', (datacenter) => ({ ...datacenter, checks: complete(checks) }));

const causes = (liveState: LiveState, context = edits) =>
  problemRows(liveState, context).problems.map((one) => ({
    ...one,
    summary: english(one.summary),
    actions: one.remedies.map((remedy) => (remedy.kind === 'hint' ? remedy.action : remedy.kind)),
  }));
const start = (...nodes: string[]) => ({
  kind: 'start',
  nodes: nodes.map((node) => ({ datacenter: 'dc1', node })),
});

describe('an outage', () => {
  it('of stopped servers is one problem, which starting them resolves', () => {
    const liveState = liveStateOf(without(['node1', 'node3']));
    const [outage, ...others] = causes(liveState);
    expect(others).toEqual([]);
    expect(outage?.summary).toBe('dc1 has lost quorum: node1 and node3 are stopped');
    expect(outage?.remedies[0]).toEqual(start('node1', 'node3'));
    expect(outage?.actions).not.toContain('recover');
    expect(new Set(outage?.problems)).toEqual(new Set(statusOf(liveState).problems));
  });

  it('of all servers starts all of them', () => {
    expect(causes(liveStateOf(without(NAMES)))).toMatchObject([
      {
        summary: 'no server of dc1 responds: node1, node2 and node3 are stopped',
        remedies: [start(...NAMES), { kind: 'log' }],
      },
    ]);
  });

  it('of unreachable hosts offers the recovery last', () => {
    expect(causes(liveStateOf(without(['node2', 'node3'], null)))).toMatchObject([
      {
        summary: 'dc1 has lost quorum: host-node2 and host-node3 are unreachable',
        actions: ['check-hosts', 'host', 'recover'],
      },
    ]);
  });

  it('includes the clients that are unreachable for the same reason', () => {
    expect(causes(liveStateOf(without(['node2', 'node3', 'node4'], null)))).toMatchObject([
      { summary: 'dc1 has lost quorum: host-node2, host-node3 and host-node4 are unreachable' },
    ]);
  });

  it('offers no recovery while the servers are starting', () => {
    expect(causes(liveStateOf(without(['node2', 'node3'], 'running')))).toMatchObject([
      { code: 'quorum-lost', actions: ['log', 'place'] },
    ]);
  });

  it('of removed containers is not a pending change', () => {
    const liveState = liveStateOf(without(['node2', 'node3'], 'missing'));
    expect(causes(liveState)).toMatchObject([{ code: 'quorum-lost', actions: ['apply', 'recover'] }]);
    expect(problemRows(liveState, edits).pending).toEqual([]);
  });
});

describe('servers without their volumes', () => {
  const summary = (noVolume: Record<string, boolean>, edited = false) =>
    causes(
      liveStateOf(
        Object.entries(noVolume).reduce(
          (seen, [node, lacks]) => withContainers(seen, { [node]: { state: 'missing', noVolume: lacks } }),
          without(Object.keys(noVolume)),
        ),
      ),
      {
        ...edits,
        wasEdited: () => edited,
      },
    )[0]?.summary;

  it('are said to have lost their data', () => {
    expect(summary({ node2: true, node3: true })).toBe(
      'dc1 has lost quorum: node2 and node3 are down, and their data is gone',
    );
    expect(summary({ node2: false, node3: true })).toContain('are down, and the data of node3 is gone');
    expect(summary({ node3: true })).toContain('node3 is down, and its data is gone');
  });

  it('may only have been moved in the document', () => {
    expect(summary({ node2: true, node3: true }, true)).toBe('dc1 has lost quorum: node2 and node3 are down');
  });
});

describe('an agent that is down', () => {
  it('explains the lower failure tolerance, its checks and autopilot', () => {
    const found = [problem('autopilot-unhealthy', { datacenter: 'dc1' }, msg`unhealthy`)];
    const liveState = liveStateOf(withFound(withChecks(without(['node3']), critical('node3')), found));
    expect(liveState.problems).toHaveLength(6);
    expect(causes(liveState)).toMatchObject([
      {
        summary: 'node3 is stopped; losing one more server stops writes',
        remedies: [start('node3'), {}, { kind: 'mute' }],
      },
    ]);
  });

  it('is explained by its unreachable host', () => {
    expect(causes(liveStateOf(without(['node4'], null)))).toMatchObject([
      { code: 'host-unreachable', summary: 'host-node4 is unreachable: no route' },
    ]);
  });

  it('leads to its log first if that shows why it exits', () => {
    const cause = { message: msg`node4 cannot start`, hint: msg`Free the port.` };
    expect(
      causes(liveStateOf(withContainers(without(['node4']), { node4: { state: 'exited', cause } }))),
    ).toMatchObject([{ summary: 'node4 cannot start', actions: ['log', 'apply', 'start', 'mute'] }]);
  });

  it('does not hide an unrelated problem', () => {
    const found = [problem('disk-filling', { datacenter: 'dc1', host: 'host-node4' }, msg`full`)];
    expect(causes(liveStateOf(withFound(without(['node4']), found))).map(({ code }) => code)).toEqual([
      'container-not-running',
      'disk-filling',
    ]);
  });

  it('is one problem for a thousand stopped clients', () => {
    const base = liveStateOf(healthy());
    const [dc1] = base.datacenters;
    const client = dc1?.nodes.at(-1);
    if (dc1 === undefined || client === undefined) throw new Error('the fixture has no client');
    const nodes = Array.from({ length: 1000 }, (_, n) => ({
      ...client,
      name: `c${n}`,
      container: 'exited' as const,
    }));
    const problems = nodes.map(({ name: node }) =>
      problem('container-not-running', { datacenter: 'dc1', node }, msg`${node} has stopped`),
    );
    expect(causes({ ...base, datacenters: [{ ...dc1, nodes }], problems })).toMatchObject([
      { summary: '1000 agents are stopped', remedies: [start(...nodes.map(({ name }) => name)), {}] },
    ]);
  });
});

it('reports the failing checks of a service as one warning, while status still fails', () => {
  const liveState = liveStateOf(withChecks(healthy(), critical('node2'), critical('node4')));
  expect(causes(liveState)).toMatchObject([
    {
      severity: 'warning',
      summary: 'service web is failing its health check on node2 and node4',
      remedies: [{ kind: 'service', service: 'web', datacenter: 'dc1' }],
    },
  ]);
  expect(summariseCluster(liveState, undefined)).toMatchObject({ healthy: true, findings: [{}, {}] });
  expect(statusOf(liveState).healthy).toBe(false);
});

describe('a service without a healthy instance', () => {
  const check = (service: string, node: string, id = service): ObservedCheck => ({
    ...critical(node),
    id,
    service,
    serviceId: service,
  });
  const stateWith = (
    checks: readonly ObservedCheck[],
    found: readonly LiveProblem[] = [],
    base = healthy(),
  ) => {
    const instances = ['cart', 'payments'].flatMap((service) =>
      NAMES.map((node) => ({ service, id: service, node, address: '192.0.2.1', port: 80, tags: [] })),
    );
    const seen = withReadings(base, { checks: complete(checks), instances: complete(instances) });
    return liveStateOf(withFound(seen, found));
  };
  const failing = [check('cart', 'node1'), ...NAMES.map((node) => check('payments', node))];
  const summaries = (liveState: LiveState) => causes(liveState).map(({ summary }) => summary);

  it('comes before other warnings, and explains its failing checks', () => {
    const old = problem('version-unsupported', { datacenter: 'dc1' }, msg`old version`);
    expect(summaries(stateWith(failing, [old]))).toEqual([
      'service payments is down: it has no healthy instance',
      'service cart is degraded: it answers with 2 of 3 instances',
      'old version',
    ]);
  });

  it('is not claimed if the token may hide a healthy one', () => {
    const limited = withReadings(healthy(), { permissions: complete(['node:read']) });
    expect(summaries(stateWith(failing, [], limited)).join()).not.toContain('no healthy instance');
  });

  it('leads the Overview’s services, which count maintenance apart from failures', () => {
    const paused = check('cart', 'node2', '_service_maintenance:cart');
    expect(outlineOf(stateWith([...failing, paused]), false)?.services).toMatchObject([
      { name: 'payments', instances: 3, failing: 3, maintenance: 0 },
      { name: 'cart', instances: 3, failing: 1, maintenance: 1 },
    ]);
  });
});

it('explains the outdated checks of an agent by its rejected token', () => {
  const found = [problem('token-rejected', { datacenter: 'dc1', node: 'node4' }, msg`rejected`)];
  expect(causes(liveStateOf(withFound(withChecks(healthy(), critical('node4')), found)))).toMatchObject([
    { code: 'token-rejected', problems: [{}, { code: 'check-critical' }] },
  ]);
});

describe('a name that is down', () => {
  const rowsWith = (seen: Evidence, ...nodes: string[]) => {
    const liveState = liveStateOf(seen);
    const verdict = { ...problem('name-down', { datacenter: 'dc1', service: 'db' }, msg`db is down`), nodes };
    return causes({ ...liveState, problems: [...liveState.problems, verdict] });
  };

  it('is listed under the stopped agent of its only instance', () => {
    const [row, ...others] = rowsWith(without(['node4']), 'node4');
    expect(others).toEqual([]);
    expect(row?.summary).toBe('node4 is stopped; not answering: db');
    expect(row?.problems.at(1)?.code).toBe('name-down');
    expect(row?.actions[0]).toBe('start');
  });

  it('is listed under the lost host of its only instance', () => {
    expect(rowsWith(without(['node4'], null), 'node4').map(({ summary }) => summary)).toEqual([
      'host-node4 is unreachable; not answering: db',
    ]);
  });

  it('keeps its own row if an instance fails elsewhere', () => {
    expect(rowsWith(without(['node4']), 'node4', 'node1').map(({ code }) => code)).toContain('name-down');
  });
});

describe('an edit that is not applied yet', () => {
  const nodes = planned.datacenters[0]?.nodes ?? [];
  const added: PlannedNode = { name: 'node5', role: 'server', address: '10.0.0.5', host: 'host-node5' };
  const edited = (next: readonly PlannedNode[]): PlannedCluster => ({
    ...planned,
    datacenters: [{ name: 'dc1', nodes: next }],
  });
  const outcome = (document: PlannedCluster, seen: Evidence, context = edits) => {
    const liveState = liveStateOf(withDocument(seen, document));
    const { problems, pending } = problemRows(liveState, context);
    expect(statusOf(liveState).healthy).toBe(false);
    return {
      problems: problems.map(({ code }) => code),
      pending: pending.map((one) => english(pendingSubject(one, String))),
    };
  };

  it('adds a service, unlike a service that was applied and is lost', () => {
    const document = edited(
      nodes.map((node) => (node.name === 'node4' ? { ...node, services: ['web'] } : node)),
    );
    const seen = updateDatacenter(healthy(), 'dc1', (datacenter) => ({
      ...datacenter,
      instances: complete([]),
    }));
    expect(outcome(document, seen)).toEqual({ problems: [], pending: ['service web on node4'] });
    expect(outcome(document, seen, { ...edits, wasEdited: () => false })).toEqual({
      problems: ['service-missing'],
      pending: [],
    });
  });

  it('adds a node', () => {
    const seen = withContainers(withDocument(healthy(), edited([...nodes, added])), { node5: 'missing' });
    expect(outcome(edited([...nodes, added]), seen)).toEqual({ problems: [], pending: ['node5'] });
  });

  it.each(['resolver-down', 'registrar-down', 'env-file-outdated'] as const)(
    'adds a node with %s, unlike a running node',
    (code) => {
      const document = edited([...nodes, added]);
      const seen = withContainers(withDocument(healthy(), document), { node5: 'missing' });
      const on = (node: string) => withFound(seen, [problem(code, { datacenter: 'dc1', node }, msg`down`)]);
      expect(outcome(document, on('node5'))).toEqual({ problems: [], pending: ['node5', 'node5'] });
      expect(outcome(document, on('node4'))).toEqual({ problems: [code], pending: ['node5'] });
    },
  );

  it('adds a node on a host that cannot be read, unlike a node that was applied', () => {
    const document = edited([...nodes, added]);
    const seen = withHost(withDocument(healthy(), document), 'node5', { login: failed('no route') });
    const known = { ...edits, hostOf: new Map([['node5', 'host-node5']]) };
    expect(outcome(document, seen, { ...known, wasAdded: (node) => node === 'node5' }).problems).toEqual([]);
    expect(outcome(document, seen, known).problems).toEqual(['host-unreachable']);
  });

  it('adds a datacenter', () => {
    const document = { ...planned, datacenters: [...planned.datacenters, { name: 'dc2', nodes: [added] }] };
    const seen = withReadings(withContainers(withDocument(healthy(), document), { node5: 'missing' }), {
      wanAlive: complete(['dc1']),
    });
    expect(outcome(document, seen)).toEqual({ problems: [], pending: ['dc2', 'dc1', 'node5'] });
    expect(outlineOf(liveStateOf(withDocument(seen, document)), false)).toMatchObject({
      health: 'healthy',
      weakest: { name: 'dc1' },
    });
  });

  it('removes a node, unlike a member that was never in the document', () => {
    const document = edited(nodes.slice(0, 3));
    expect(outcome(document, healthy(), { ...edits, wasRemoved: (node) => node === 'node4' })).toEqual({
      problems: [],
      pending: ['the removal of node4'],
    });
    expect(outcome(document, healthy())).toEqual({ problems: ['not-in-topology'], pending: [] });
  });

  it('enables the registrar, unlike a registrar that has died', () => {
    const found: LiveProblem[] = [problem('registrar-down', { datacenter: 'dc1', node: 'node4' }, msg`down`)];
    const seen = withFound(healthy(), found);
    expect(outcome(planned, seen, { ...edits, expected: new Set(['registrar-down']) }).problems).toEqual([]);
    expect(outcome(planned, seen).problems).toEqual(['registrar-down']);
  });
});
