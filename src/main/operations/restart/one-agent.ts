/** Restarts one agent at the user's request: a plan of one step that runs without being shown. */
import { type ErrorEnvelope, RaftyardError } from '../../../shared/errors.js';
import type { RestartFacts } from '../../../shared/operations/restart/facts.js';
import type { RestartRequest } from '../../../shared/plan/operation-data/restart.js';
import type { Plan } from '../../../shared/plan/types.js';
import { msg } from '../../../shared/text/index.js';
import { locateNode, type Topology } from '../../../shared/topology/index.js';
import type { ApplySummary } from '../../engine/index.js';
import type { RunOptions } from '../../engine/runner/types.js';
import type { ClusterOperations } from '../cluster.js';

const errorOf = ({ code, message, ...details }: ErrorEnvelope): RaftyardError =>
  new RaftyardError(code, message, details);

export const mayUpgrade = ({ issues }: Pick<Plan, 'issues'>): boolean =>
  issues.some(({ code }) => code === 'upgrade' || code === 'version-unknown');

/**
 * @param options.review called with a plan that can run; throws to refuse it
 * @throws RaftyardError blocked if the cluster needs the server; whatever prevents the restart, or makes it fail
 */
export async function restartNode(
  cluster: ClusterOperations,
  topology: Topology,
  request: RestartRequest & { readonly node: string },
  { review, ...options }: RunOptions & { readonly review?: (plan: Plan) => Promise<void> },
): Promise<ApplySummary> {
  const { host } = locateNode(topology, request.node);
  const summary = await cluster.planAndApply(
    topology,
    { kind: 'restart', request, unseen: true },
    {
      ...options,
      review: async ({ facts, plan, applicable }) => {
        // Unlike the plan's blocker, the cause has its own error code.
        const found = (facts as RestartFacts)[host.name];
        const cause = found?.reachable === false ? found.error : found?.restart;
        if (cause !== undefined && 'code' in cause) throw errorOf(cause);
        if (applicable) await review?.(plan);
        return true;
      },
    },
  );
  if (summary?.result === 'done') return summary;
  const [failure] = summary?.failed ?? [];
  throw failure === undefined ? new RaftyardError('cancelled', msg`cancelled`) : errorOf(failure.error);
}
