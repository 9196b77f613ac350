/** Decides whether a plan can go on without some hosts. The planner checks the resulting limit again. Pure. */
import type { PlanOptionsInput, PlanView } from '../../../shared/ipc/index.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { allNodes, type Topology } from '../../../shared/topology/index.js';

type Shown = Pick<PlanView, 'operation' | 'plan'>;

/** Returns whether a plan only applies the document. A step of an upgrade or of a token rotation cannot be limited. */
export const isPlainApply = ({ operation }: Shown, options: PlanOptionsInput): boolean =>
  operation === 'apply' && options.image === undefined && options.rotation === undefined;

/** Returns the limit that leaves out these hosts; null unless all run clients, and the plan does not need every agent. */
export function limitWithout(
  hosts: readonly string[],
  topology: Topology,
  view: Shown,
  options: PlanOptionsInput,
): string[] | null {
  const roles = new Map(allNodes(topology).map(({ node }) => [node.host, node.role]));
  const needsAll = view.plan.steps.some(
    ({ action }) => action.kind === 'keyring' || (action.kind === 'secret-file' && action.due !== undefined),
  );
  if (needsAll || !isPlainApply(view, options) || hosts.some((host) => roles.get(host) !== 'client'))
    return null;
  // Hosts without a node stay in, so that their former nodes are removed.
  const others = topology.hosts.flatMap(({ name }) => (roles.get(name) === 'server' ? [] : name));
  return (options.limit ?? others).filter((host) => !hosts.includes(host));
}

/** Returns the hosts of these issues whose Docker is stopped. A plan that can go on without such a host reports it as unreachable. */
export const withStoppedDocker = (issues: readonly PlanIssue[], checks: PlanView['checks']): string[] =>
  issues.flatMap(({ code, host = '' }) => {
    const isLeftOut =
      code === 'host-unreachable' &&
      checks.some((one) => one.host === host && one.check === 'docker' && one.severity === 'blocker');
    return code === 'docker-not-running' || isLeftOut ? host : [];
  });
