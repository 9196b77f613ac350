/** Repairs members that a server keeps as `leaving` although their agents run. */
import { WRITE_TOKEN } from '../../../../shared/desired/index.js';
import { sameAddress } from '../../../../shared/values/index.js';
import type { ServerAnswer } from '../../../probes/raft.js';
import { verifiedAgent } from '../../agents/verified-agent.js';
import type { StepContext } from '../context.js';

/**
 * Makes such members join again. When an agent takes the name of one that was just removed, a server can apply the old removal to it, and
 * only a newer join overrides that. Failures are ignored: `status` reports a member that stays `leaving`.
 */
export async function rejoinStuckMembers(
  views: readonly ServerAnswer[],
  names: readonly string[],
  context: StepContext,
): Promise<void> {
  const repair = async ({ node: server, api }: ServerAnswer): Promise<void> => {
    for (const { name, address, status } of (await api?.members()) ?? []) {
      const node = status === 'leaving' && names.includes(name) ? context.nodes.get(name) : undefined;
      if (node === undefined || !sameAddress(node.address, address)) continue;
      const connection = await context.connectionOf(node.host);
      await verifiedAgent(connection, node, context.secrets, WRITE_TOKEN).join(server.address);
    }
  };
  await Promise.allSettled(views.map(repair));
}
