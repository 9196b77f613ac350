/** Removes a stale service instance at the agent that owns it. Removed from the catalog alone, it would come back. */

import { WRITE_TOKEN } from '../../../shared/desired/index.js';
import { msg } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { withdraw } from '../../capabilities/registrar/withdraw.js';
import { requireManagementToken } from '../../engine/access/management.js';
import { queryAgent } from '../../engine/access/ssh.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import type { Operation } from '../../engine/runner/operation.js';
import { type InstanceRequest, refuseDeclared, refuseProvided } from './refusals.js';

/**
 * It takes no lock, because it refuses the instances that an apply registers. The result says whether the node had the instance.
 * @throws RaftyardError usage if the document provides the instance
 */
export function define(
  topology: Topology,
  request: InstanceRequest,
): Operation<void, { readonly removed: boolean }> {
  const { node, id } = request;
  const { host } = locateNode(topology, node);
  refuseDeclared(topology, request);
  const title = msg`Deregister ${id} on ${node}`;
  return {
    confirmation: [title],
    secrets: async (access) => {
      const kept = await access.forQueries(topology);
      return topology.secure.acl ? requireManagementToken(topology, kept) : undefined;
    },
    prepare: async () => undefined,
    history: () => ({ operation: 'deregister', title, hosts: [host.name], startsLater: true }),
    run: (_prepared, { context, secrets, history }) =>
      queryAgent(topology, { node }, context, async (asked) => {
        await refuseProvided(topology, request, asked.connection);
        const api = verifiedAgent(asked.connection, asked, secrets ?? undefined, WRITE_TOKEN, context.signal);
        const found = await withdraw(
          api,
          node,
          (one) => one.id === id,
          () => history.start(),
        );
        return { removed: found.length > 0 };
      }),
  };
}
