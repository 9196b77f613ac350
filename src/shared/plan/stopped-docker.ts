/**
 * A server whose Docker is stopped blocks a plan, because its container is unknown. Services are defined on one agent and stop nothing, so a
 * plan that changes only those can leave that host out, like one that is unreachable.
 */
import { agentPolicyName } from '../desired/index.js';
import { msg } from '../text/index.js';
import { allNodes } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
import { quorumOf } from '../values/index.js';
import { PlanBuilder, stepWith } from './builder.js';
import type { Facts } from './facts.js';
import { changesHost } from './step-kinds.js';
import type { PlanIssue, Step } from './types.js';

/** Returns the facts with the hosts of these issues as unreachable; null unless all report a stopped Docker, and one is a server's. */
export function withoutStoppedDocker(
  topology: Topology,
  facts: Facts,
  blocking: readonly PlanIssue[],
): Facts | null {
  const stopped = blocking.flatMap(({ code, host = '' }) => {
    const found = facts[host];
    const error =
      code === 'docker-not-running' && found?.reachable === true ? found.dockerProblem : undefined;
    return error === undefined ? [] : [{ host, reachable: false as const, error }];
  });
  const hasServer = stopped.some(({ host }) =>
    allNodes(topology).some(({ node }) => node.host === host && node.role === 'server'),
  );
  if (!hasServer || stopped.length < blocking.length) return null;
  return { ...facts, ...Object.fromEntries(stopped.map((one) => [one.host, one])) };
}

const OF_SERVICES: ReadonlySet<Step['action']['kind']> = new Set([
  'file',
  'file-remove',
  'agent-reload',
  'services',
  'record',
]);

/** Returns whether these steps change services of agents that have a leader, and nothing on other hosts. */
export function changesOnlyServices(steps: readonly Step[], facts: Facts): boolean {
  const hasLeader = (host: string): boolean => {
    const found = facts[host];
    return found?.reachable === true && (found.agent?.leader ?? '') !== '';
  };
  const served = steps.filter(({ action }) => action.kind === 'services');
  const hosts = new Set(served.map(({ host }) => host));
  const policies = new Set(served.map(({ node = '' }) => agentPolicyName(node)));
  // With ACLs, an agent's policy names its services, and their file is secret. Any server may write the policy.
  const isOfServices = ({ host, action }: Step): boolean =>
    action.kind === 'acl-tokens'
      ? action.tokens.length === 0 && action.policies.every(({ name }) => policies.has(name))
      : hosts.has(host) &&
        (action.kind === 'secret-file'
          ? action.path.endsWith('/services.json')
          : OF_SERVICES.has(action.kind));
  return hosts.size > 0 && [...hosts].every(hasLeader) && steps.filter(changesHost).every(isOfServices);
}

/** Returns the plan with its waits for quorum limited to the servers that it reaches, if those suffice: a wait for all would fail. */
export function waitingForReached(topology: Topology, facts: Facts, plan: PlanBuilder): PlanBuilder {
  const reached = new Set(
    allNodes(topology).flatMap(({ node }) => (facts[node.host]?.reachable === true ? node.name : [])),
  );
  const steps = plan.steps.map((step) => {
    const { action } = step;
    if (action.kind !== 'quorum') return step;
    const servers = action.servers.filter((name) => reached.has(name));
    const { length } = action.servers;
    if (servers.length === length || servers.length < quorumOf(length).needed) return step;
    const after = msg`${servers} are voters and agree on the leader`;
    return stepWith(step, { action: { ...action, servers, members: servers }, after });
  });
  return new PlanBuilder({ steps, issues: plan.issues, last: plan.last });
}
