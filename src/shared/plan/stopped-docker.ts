/**
 * A server whose Docker is stopped blocks a plan, because its container is unknown. Services are defined on one agent and stop nothing, so a
 * plan that changes only those can leave that host out, like one that is unreachable.
 */
import { allNodes } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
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
  const hosts = new Set(steps.flatMap(({ host, action }) => (action.kind === 'services' ? host : [])));
  return (
    hosts.size > 0 &&
    [...hosts].every(hasLeader) &&
    steps.filter(changesHost).every(({ host, action }) => hosts.has(host) && OF_SERVICES.has(action.kind))
  );
}
