/** Finds replaced tokens that no agent needs any more. Tokens are compared here and never become facts. */
import { z } from 'zod';
import { agentToken, formerToken } from '../../../shared/desired/index.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../../shared/desired/labels.js';
import type { Facts, TokenFacts } from '../../../shared/plan/facts.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { stopIfAborted } from '../../lib/wait.js';
import { secretSettingsIn } from '../../probes/container/json-files.js';
import { throughDocker } from '../../probes/container/mounted-files.js';
import type { ClusterSecrets } from '../secrets/index.js';

const withToken = z.object({ acl: z.object({ tokens: z.object({ agent: z.string() }) }) });

/**
 * Returns the nodes that have a replaced token although their running agent has the current one: their last move was interrupted just
 * before its end.
 * @throws RaftyardError cancelled
 */
export async function nodesOnCurrentToken(
  topology: Topology,
  facts: Facts,
  context: HostContext,
  { found, secrets }: { readonly found: TokenFacts; readonly secrets: ClusterSecrets },
): Promise<readonly string[]> {
  const agents = Object.values(facts).flatMap((entry) =>
    (entry.reachable ? entry.containers : []).flatMap(({ id, running, labels }) => {
      const node = labels[NODE_LABEL] ?? '';
      const replaced = found.tokens[formerToken(agentToken(node))] !== undefined;
      return running && replaced && labels[CLUSTER_LABEL] === topology.id
        ? [{ host: entry.host, id, node }]
        : [];
    }),
  );
  const current = await Promise.all(
    agents.map(async ({ host, id, node }) => {
      const settings = await withHost(hostOf(topology, host), context, (connection) =>
        secretSettingsIn(throughDocker(connection), id, topology.workdir, withToken),
      ).catch(() => void stopIfAborted(context));
      return settings?.acl.tokens.agent === secrets.token(agentToken(node)) ? [node] : [];
    }),
  );
  return current.flat().sort();
}
