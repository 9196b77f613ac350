import type { Facts, HostFacts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Plan, Step, StepKind } from '../../../src/shared/plan/types.js';
import type { Node, Topology } from '../../../src/shared/topology/types.js';
import { newTopology } from '../../support/plain-topology.js';
import { appliedFacts, bareFacts } from './fixture.js';

const hosts = Array.from({ length: 6 }, (_, index) => ({
  name: `docker0${index + 1}`,
  address: `192.0.2.${index + 1}`,
}));

/** A document with six hosts, and servers on the first ones. */
export function servers(count: number): Topology {
  const made = newTopology({ name: 'shop', hosts, servers: count, image: 'hashicorp/consul:1.20.1' });
  return withNodes({ ...made, id: '11111111-2222-4333-8444-555555555555' }, (nodes) => nodes.slice(0, count));
}
export const withNodes = (
  topology: Topology,
  change: (nodes: readonly Node[]) => readonly Node[],
): Topology => ({
  ...topology,
  datacenters: topology.datacenters.map(({ nodes, ...datacenter }) => ({
    ...datacenter,
    nodes: change(nodes),
  })),
});

export type Agent = NonNullable<ReachableFacts['agent']>;
export const withAgents = (facts: Facts, change: (agent: Agent) => Agent): Facts =>
  Object.fromEntries(
    Object.entries(facts).map(([host, found]): [string, HostFacts] => [
      host,
      found.reachable && found.agent !== undefined ? { ...found, agent: change(found.agent) } : found,
    ]),
  );
export const withUnreachable = (facts: Facts, host: string): Facts => ({
  ...facts,
  [host]: {
    host,
    reachable: false,
    error: { code: 'host-unreachable', message: 'no answer', host, retryable: true },
  },
});
/** Returns the facts with these members reported as failed by the leader. */
export const withDeadMembers = (facts: Facts, ...names: string[]): Facts =>
  withAgents(facts, (agent) =>
    agent.members === undefined
      ? agent
      : {
          ...agent,
          members: agent.members.map((member) =>
            names.includes(member.name) ? { ...member, alive: false, failed: true } : member,
          ),
        },
  );

/** Six hosts, on which a document was applied; its Raft peers are its servers. */
export function deployed(topology: Topology): Facts {
  const bare = bareFacts(topology);
  const applied = appliedFacts(topology, bare, planApply(topology, bare));
  const [datacenter] = topology.datacenters;
  const peers = (datacenter?.nodes ?? []).flatMap(({ role, host }) =>
    role === 'server' ? [`${topology.hosts.find(({ name }) => name === host)?.advertise}:8300`] : [],
  );
  const facts = withAgents(applied, (agent) => ({
    ...agent,
    peers,
    ...(agent.members === undefined ? {} : { autopilot: { minQuorum: peers.length } }),
  }));
  return { ...bare, ...facts };
}

export const stepsOfKind = (plan: Plan, ...kinds: StepKind[]): Step[] =>
  plan.steps.filter(({ action }) => kinds.includes(action.kind));
export const issuesToResolve = (plan: Plan): string[] =>
  plan.issues.flatMap(({ severity, code }) => (severity === 'note' ? [] : [`${severity} ${code}`]));
export const nodesThatLeave = (plan: Plan): string[] =>
  stepsOfKind(plan, 'leave').map(({ action }) => (action.kind === 'leave' ? action.member : ''));

/** Whether a step runs only after another one. */
export function runsAfter(plan: Plan, later: Step | undefined, earlier: Step | undefined): boolean {
  const seen = new Set<string>();
  const visit = (id: string): void => {
    if (seen.has(id)) return;
    seen.add(id);
    for (const need of plan.steps.find((step) => step.id === id)?.needs ?? []) visit(need);
  };
  if (later === undefined || earlier === undefined) throw new Error('no such step');
  visit(later.id);
  return later !== earlier && seen.has(earlier.id);
}

/** Returns the facts with a host whose Docker Engine does not respond. */
export function withoutDocker(facts: Facts, host: string): Facts {
  const { docker: _engine, agent: _agent, volume: _volume, ...rest } = facts[host] as ReachableFacts;
  const dockerProblem = { code: 'docker-not-running', message: 'stopped', retryable: true } as const;
  return { ...facts, [host]: { ...rest, containers: [], dockerProblem } };
}
