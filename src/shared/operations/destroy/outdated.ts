/** What a destroy reports if the document no longer describes the cluster. */
import { CLUSTER_LABEL, NODE_LABEL } from '../../desired/labels.js';
import type { DesiredNode } from '../../desired/types.js';
import type { PlanBuilder } from '../../plan/builder.js';
import { type Membership, previousContainer } from '../../plan/cluster/former-nodes.js';
import { joinTargets } from '../../plan/cluster/migration.js';
import type { Facts, ReachableFacts } from '../../plan/facts.js';
import { isOurs } from '../../plan/host/compare.js';
import { runsServer } from '../../plan/server-data.js';
import { msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { addressOf, canonicalAddress } from '../../values/index.js';

/** Returns the node under the name that it has on its host, which may differ from the document's. */
export function asFound(node: DesiredNode, { containers, workdir: { state } }: ReachableFacts): DesiredNode {
  const own = containers.filter(({ labels }) => labels[CLUSTER_LABEL] === node.clusterId);
  const recorded = state?.clusterId === node.clusterId ? state.node : undefined;
  const name = (own.find(({ running }) => running) ?? own[0])?.labels[NODE_LABEL] ?? recorded;
  return name === undefined ? node : { ...node, node: name };
}

/** Reports the conflict that an apply has with another node of the cluster on a node's host. */
export function reportOtherNode(
  builder: PlanBuilder,
  node: DesiredNode,
  { containers }: ReachableFacts,
  membership: Membership,
): void {
  const previous = previousContainer(node, membership);
  const other = containers.find(
    (one) =>
      one !== previous &&
      one.labels[CLUSTER_LABEL] === node.clusterId &&
      !isOurs(one, node) &&
      (one.running || one.name === node.container.name),
  );
  if (other === undefined) return;
  builder.issue({
    severity: 'conflict',
    code: 'other-node',
    host: node.host,
    message: msg`This host has the container ${other.name} of ${other.labels[NODE_LABEL] ?? other.hostname}, but the document assigns it ${node.node}`,
    hint: msg`The document may be outdated: use the one that was last applied. To remove that agent anyway, give this host’s node its name in the document.`,
  });
}

/** Returns the addresses of the cluster's agents that a host knows. Without a token, an agent with ACLs does not answer. */
function agentsKnownOn(
  { agent, containers, workdir: { state } }: ReachableFacts,
  clusterId: string,
): readonly string[] {
  if (agent !== undefined)
    return [
      ...agent.peers.map(addressOf),
      ...(agent.members ?? []).flatMap(({ alive, address }) => (alive ? [address] : [])),
    ];
  const running = containers.find((one) => one.running && one.labels[CLUSTER_LABEL] === clusterId);
  if (running === undefined) return [];
  return runsServer(running)
    ? (state?.nodes ?? []).map(({ address }) => address)
    : joinTargets(running.command);
}

/** Warns of servers and live members on hosts that the document does not list. */
export function reportRemaining(builder: PlanBuilder, topology: Topology, facts: Facts): void {
  const listed = new Set(topology.hosts.map(({ advertise }) => canonicalAddress(advertise)));
  const addresses = Object.values(facts).flatMap((found) =>
    found.reachable ? agentsKnownOn(found, topology.id) : [],
  );
  const remaining = [...new Set(addresses.map(canonicalAddress))].filter((one) => !listed.has(one)).sort();
  if (remaining.length === 0) return;
  builder.issue({
    severity: 'warning',
    code: 'cluster-remains',
    message: msg`The hosts name other agents of this cluster at ${remaining}, which the document does not list: those agents and their data are not removed`,
    hint: msg`The document may be outdated. To destroy the whole cluster, use a document that lists all of its hosts.`,
  });
}
