/** Asks for consent before a plan opens the ports of an unsecured agent on a public address. Pure. */
import { parseAgentCommand } from '../../consul/index.js';
import { GOSSIP_PORT } from '../../consul/ports.js';
import type { DesiredNode } from '../../desired/types.js';
import { addressesOfHost } from '../../probes/host-addresses.js';
import { msg } from '../../text/index.js';
import { CLOSE_AGENT_HINT } from '../../text/open-agent.js';
import { isUnsecured } from '../../topology/api.js';
import { CONSUL_ENTRY, isIpAddress, isPublicAddress, isUnspecified } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import type { ReachableFacts } from '../facts.js';
import { existingContainer } from '../host/compare.js';
import { startsFirewall } from '../host/firewall-start.js';

/** Returns the public addresses among those that an agent with these arguments listens on. Consul binds to all by default. */
function publicAddresses(command: readonly string[], ofHost: readonly string[]): string[] {
  const bound = parseAgentCommand(command).findLast(({ name }) => name === 'bind')?.value ?? '';
  const isBound = isIpAddress(bound) && !isUnspecified(bound);
  return (isBound ? [bound] : ofHost).filter(isPublicAddress);
}

/** An agent that is to be adopted has no container of ours, but listens already. */
function isOpenNow(node: DesiredNode, facts: ReachableFacts, addresses: readonly string[]): boolean {
  const isPrivate = (facts.containerApi?.private?.installed?.consul.length ?? 0) > 0;
  if (isPrivate || facts.firewall.active) return false;
  const container = existingContainer(node, facts);
  return container === undefined
    ? facts.listeners.some(({ port }) => port === GOSSIP_PORT)
    : publicAddresses(container.command, addresses).length > 0;
}

const hasFirewallAfterwards = (node: DesiredNode, facts: ReachableFacts): boolean =>
  node.firewall.mode !== 'disable' && (facts.firewall.active || startsFirewall(node, facts));

export function openAgentIssues(builder: PlanBuilder, { topology, nodes, observed }: Draft): void {
  if (!isUnsecured(topology) || topology.privatePorts?.includes(CONSUL_ENTRY)) return;
  for (const node of nodes) {
    const facts = observed[node.host];
    const host = topology.hosts.find(({ name }) => name === node.host);
    if (facts?.reachable !== true || host === undefined || hasFirewallAfterwards(node, facts)) continue;
    const addresses = addressesOfHost(host, facts, topology.hosts);
    if (isOpenNow(node, facts, addresses)) continue;
    const [address] = publicAddresses(node.container.command, addresses);
    if (address === undefined) continue;
    builder.issue({
      severity: 'confirm',
      code: 'agent-public',
      scope: [],
      host: node.host,
      message: msg`The ports of ${node.node} will be open on the public address ${address}, and the cluster is not fully secured: anyone can take control of it`,
      hint: CLOSE_AGENT_HINT,
    });
  }
}
