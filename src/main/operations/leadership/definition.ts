/** Transfers leadership from a server to the voter that Consul selects. No agent is stopped. */

import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { addressOf } from '../../../shared/values/index.js';
import { requireManaged } from '../../engine/agents/own-container.js';
import { agentApi, type NodeLocation, serversOf } from '../../engine/agents/servers.js';
import { type GateContext, pollInStep } from '../../engine/apply/context.js';
import { transferLeadership } from '../../engine/apply/gate.js';
import type { Operation } from '../../engine/runner/operation.js';
import { nodeLocks, withGate } from '../start-stop/gate.js';

const ELECTION = { everyMs: 250, withinMs: 15_000 };

/** Returns the name of the new leader. @throws RaftyardError conflict, quorum-not-reached */
async function transfer(gate: GateContext, from: NodeLocation): Promise<string> {
  const { name: node, host } = from;
  const api = agentApi(gate.connection, from.container);
  await transferLeadership(gate, api, from);
  const address = await pollInStep(
    gate,
    ELECTION,
    async () => addressOf(await api.leader()),
    (found) => found !== '',
  );
  if (address === '') throw new RaftyardError('quorum-not-reached', msg`${node} reports no leader`, { host });
  if (address === from.address)
    throw new RaftyardError('conflict', msg`${node} is still the leader`, {
      host,
      hint: msg`Check that the other servers are healthy, then try again.`,
    });
  return serversOf(gate, node).find((server) => server.address === address)?.name ?? address;
}

export function define(
  topology: Topology,
  { node }: { readonly node: string },
): Operation<NodeLocation, { readonly leader: string }> {
  requireManaged(topology, node);
  const host = locateNode(topology, node).host.name;
  const title = msg`Transfer leadership from ${node}`;
  return {
    confirmation: [title],
    secrets: (access) => access.forQueries(topology),
    locks: nodeLocks(topology, node, `transfer leadership from ${node}`, true),
    prepare: (site) =>
      withGate(site, host, async ({ nodes, connection }) => {
        const place = nodes.get(node);
        if (place && addressOf(await agentApi(connection, place.container).leader()) === place.address)
          return place;
        throw new RaftyardError('conflict', msg`${node} is not the leader`, { host });
      }),
    history: () => ({ operation: 'leadership', title, hosts: [host] }),
    run: async (place, site) => ({ leader: await withGate(site, host, (gate) => transfer(gate, place)) }),
  };
}
