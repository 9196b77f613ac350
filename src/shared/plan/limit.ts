/** Plans that are limited to some clients. The other clients are not contacted, and count as unreachable: nothing is concluded about them. */

import { RaftyardError } from '../errors.js';
import { hostsIn, type Message, msg, nameList, offering } from '../text/index.js';
import { allNodes } from '../topology/index.js';
import { show } from '../topology/text.js';
import type { Topology } from '../topology/types.js';
import { canonicalAddress, insideOf, isPrivateAddress } from '../values/index.js';
import type { PlanBuilder } from './builder.js';
import { agentsOf, peerAddresses } from './cluster/migration.js';
import { type Draft, nodeWorkOf } from './draft.js';
import type { UnreachableFacts } from './facts.js';
import { hasPeerRules } from './scale.js';
import { isSkipped } from './skipped.js';
import { changesHost } from './step-kinds.js';

/**
 * Returns the facts of the hosts that a limit leaves out, by name. Servers are never left out, since clients depend on them, nor are hosts
 * without a node, which may still have a server.
 * @throws RaftyardError usage for a host that the document does not have
 */
export function skippedHosts(
  topology: Topology,
  limit: readonly string[] | undefined,
): ReadonlyMap<string, UnreachableFacts> {
  if (limit === undefined) return new Map();
  const names = new Set(topology.hosts.map(({ name }) => name));
  const unknown = limit.find((host) => !names.has(host));
  if (unknown !== undefined) throw new RaftyardError('usage', msg`no host ${show(unknown)} in the document`);
  const chosen = new Set(limit);
  const error = new RaftyardError('host-unreachable', msg`the host is outside the limit`).toEnvelope();
  return new Map(
    allNodes(topology)
      .filter(({ node }) => node.role === 'client' && !chosen.has(node.host))
      .map(({ node: { host } }) => [host, { host, reachable: false, skipped: true, error }]),
  );
}

/**
 * Returns the document without the nodes that a limit leaves out. Only for work that concerns each host alone, such as installing Docker:
 * to an apply, those nodes would seem removed.
 * @throws RaftyardError usage for a host that the document does not have
 */
export function withinLimit(topology: Topology, limit: readonly string[] | undefined): Topology {
  const skipped = skippedHosts(topology, limit);
  if (skipped.size === 0) return topology;
  const jumps = new Set(topology.hosts.flatMap(({ ssh }) => ssh.jump));
  return {
    ...topology,
    hosts: topology.hosts.filter(({ name }) => !skipped.has(name) || jumps.has(name)),
    datacenters: topology.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.filter(({ host }) => !skipped.has(host)),
    })),
  };
}

/** Returns why a plan cannot leave these nodes out; empty if it can. */
function refusals({ rollOut, options, nodes, facts, steps }: Draft, skipped: Draft['nodes']): Message[] {
  const voters = new Set(peerAddresses(agentsOf(facts)));
  const voting = skipped.filter(({ advertise }) => voters.has(canonicalAddress(advertise)));
  const allowed = new Set([
    ...(options.limit ?? []),
    ...nodes.flatMap(({ role, host }) => (role === 'server' ? [host] : [])),
  ]);
  const others = new Set(
    steps.flatMap((step) => (changesHost(step) && !allowed.has(step.host) ? step.host : [])),
  );
  const rotates = rollOut.change === 'rotation' || options.secrets?.rotation !== undefined;
  return [
    ...(skipped.length > 0 && rollOut.change === 'roll-out'
      ? [
          msg`Turning on gossip encryption, TLS or ACLs needs every agent, so it cannot be limited to some hosts`,
        ]
      : []),
    ...(skipped.length > 0 && rotates
      ? [msg`A rotation needs every agent, so it cannot be limited to some hosts`]
      : []),
    ...(voting.length > 0
      ? [msg`The limit leaves out hosts that still run a server: ${nameList(voting.map(({ host }) => host))}`]
      : []),
    ...(others.size > 0
      ? [msg`The limit leaves out hosts from which a node is removed: ${nameList([...others])}`]
      : []),
  ];
}

/** Returns whether the labeled ports of other hosts admit a node only after their rules have changed. */
function needsAdmission(
  { networks = [] }: Topology,
  { node, facts }: ReturnType<typeof nodeWorkOf>[number],
): boolean {
  const isInNetworks = insideOf(networks);
  const sources = [node.advertise, node.wanAddress, ...Object.values(facts.sourceTowards)];
  return (
    node.labeledPorts !== undefined && sources.some((one) => !isPrivateAddress(one) && !isInNetworks(one))
  );
}

/** Reports what a limit leaves out, and blocks changes that need those hosts. Runs after all steps are added. */
export function limitIssues(builder: PlanBuilder, draft: Draft): void {
  const { topology, nodes, facts, options } = draft;
  if (options.limit === undefined) return;
  const skipped = nodes.filter(({ host }) => isSkipped(facts, host));
  for (const message of refusals(draft, skipped))
    builder.issue({ severity: 'blocker', code: 'limit-refused', message, hint: msg`Apply without a limit.` });
  if (skipped.length === 0) return;
  builder.issue({
    severity: 'note',
    code: 'limited',
    message: msg`Not checked or changed, because of the limit: ${hostsIn(skipped.length)} (${nameList(skipped.map(({ host }) => host))})`,
  });
  const joining = nodeWorkOf(draft).filter(({ need }) => need === 'run');
  const hasFirewalls = hasPeerRules(topology) && nodeWorkOf(draft).some((work) => work.facts.firewall.active);
  const hasGuards = topology.privatePorts !== undefined && topology.networks === undefined;
  const blocksGossip = hasFirewalls || hasGuards;
  const shutOut = joining.flatMap((work) =>
    blocksGossip || needsAdmission(topology, work) ? work.node.node : [],
  );
  if (shutOut.length > 0)
    builder.issue({
      severity: 'confirm',
      code: 'limit-firewalls',
      scope: shutOut,
      message: blocksGossip
        ? msg`The firewalls of the other clients are not changed, and may block gossip from ${nameList(shutOut)}`
        : msg`The other clients are not changed, so the ports of their labeled containers stay closed to ${nameList(shutOut)}`,
      hint: offering(msg`Apply without a limit afterwards, or set networks in the document.`, 'networks'),
    });
}
