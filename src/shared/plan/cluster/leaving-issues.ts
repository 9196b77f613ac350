/** Issues shown before nodes leave: the resources removed, the remaining failure tolerance, and unreachable hosts. */
import type { DesiredNode } from '../../desired/types.js';
import { failuresIn, type Message, msg, serversIn, suggest } from '../../text/index.js';
import { quorumOf, sameAddress } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import type { Facts } from '../facts.js';
import { volumesOn } from '../host/removal.js';
import { certificateValidity } from '../security/certificate-dates.js';
import { isSkipped } from '../skipped.js';
import type { FormerMember } from './former-nodes.js';
import { isLeaderless, leadershipOf } from './leadership.js';
import { agentsOf, peerAddresses, votersOf } from './migration.js';
import { leaveCommands } from './stepping-down.js';
import { temporaryName } from './taken-back.js';

type Input = Pick<Draft, 'topology' | 'nodes' | 'facts' | 'membership' | 'options'>;

const namesOf = (nodes: readonly { readonly name: string }[]): readonly string[] =>
  nodes.map(({ name }) => name);

/** Reports a running member that the plan cannot reach, so its name and vote cannot be released. */
function stuckIssue(
  builder: PlanBuilder,
  { name, address, moved, container = 'CONTAINER' }: FormerMember,
): void {
  const remove = msg`Keep its host in \`hosts\` without a node, so that the plan can remove it from the cluster. Or run this on that host: ${leaveCommands(container).join(' && ')}. Then plan again.`;
  builder.issue({
    severity: 'blocker',
    code: 'node-still-member',
    node: name,
    address,
    message: moved
      ? msg`${name} is moving to another host, but is still a cluster member at ${address}, on a host that is unreachable or not in the document`
      : msg`${name} (${address}) is no longer in the document, but is still a cluster member, on a host that is unreachable or not in the document`,
    hint: moved
      ? remove
      : msg`If someone else added ${name}, your document is outdated: get the latest one. If you mean to remove it: ${remove}`,
  });
}

/** Blocks the cleanup of a moved node's old host while its new host was not inspected: the node would get no leave and no replacement. */
function unseenMoveIssues(builder: PlanBuilder, { nodes, facts, membership }: Input): void {
  if (membership.hosts.length === 0) return;
  const members = agentsOf(facts).flatMap((agent) => agent.members ?? []);
  for (const { node: name, host, datacenter, advertise } of nodes) {
    if (facts[host]?.reachable === true) continue;
    const old = membership.hosts.find(({ node }) => [name, temporaryName(name)].includes(node.node))?.node;
    if (old === undefined) continue;
    const hasMoved =
      members.some((one) => one.name === name && one.alive && sameAddress(one.address, advertise)) &&
      !votersOf(datacenter, facts).some((voter) => sameAddress(voter, old.advertise));
    if (hasMoved) continue;
    builder.issue({
      severity: 'blocker',
      node: name,
      ...(isSkipped(facts, host)
        ? {
            code: 'limit-refused',
            message: msg`${name} is moving from ${old.host} to ${host}, which is outside the limit`,
            hint: msg`Add ${host} to the limit.`,
          }
        : {
            code: 'node-still-member',
            message: msg`${name} is moving from ${old.host} to ${host}, which is unreachable`,
            hint: msg`Restore ${host}, or put the node back on ${old.host} in the document.`,
          }),
    });
  }
}

/** @param former agents on these hosts that are still members */
function removalMessage(places: readonly string[], former: readonly string[], keepData: boolean): Message {
  if (former.length === 0)
    return keepData
      ? msg`The document no longer has a node on ${places}: only Raftyard’s containers and files there are removed; Consul’s data is kept`
      : msg`The document no longer has a node on ${places}: only Raftyard’s containers and files there are removed, with Consul’s data`;
  return keepData
    ? msg`The document no longer has a node on ${places}: ${former} will leave the cluster, and only Raftyard’s containers and files there are removed; Consul’s data is kept`
    : msg`The document no longer has a node on ${places}: ${former} will leave the cluster, and only Raftyard’s containers and files there are removed, with Consul’s data`;
}

/** Requests confirmation before removing anything from hosts, and lists what remains on unreachable hosts. */
function removalIssues(builder: PlanBuilder, { topology, membership, options }: Input): void {
  const { leaving, hosts, gone } = membership;
  if (hosts.length > 0) {
    const members = leaving.filter(({ at }) => hosts.some(({ node }) => node.host === at?.node.host));
    const places = hosts.map(({ node }) => node.host);
    builder.issue({
      severity: 'confirm',
      code: 'node-leaves',
      scope: [
        ...places,
        ...namesOf(members),
        ...(options.keepData === true ? [] : places.map((host) => `${host} data`)),
      ],
      message: removalMessage(places, namesOf(members), options.keepData === true),
      ...(options.keepData === true || hosts.every(({ node, facts }) => volumesOn(node, facts).length === 0)
        ? {}
        : { hint: msg`You can keep Consul’s data${suggest('keep-data')}.` }),
    });
  }
  const away = leaving.filter(({ at }) => at === undefined);
  for (const { name, address } of away)
    builder.issue({
      severity: 'confirm',
      code: 'node-dead',
      message: msg`${name} (${address}) has failed, and its host is unreachable or not in the document: the other servers remove it from the cluster, and its host is not cleaned up`,
      hint: msg`Confirm only if that machine is permanently lost or its container has been removed. An agent that starts there again would try to rejoin.`,
    });
  const { gossip, tls, acl } = topology.secure;
  const left = [...gone.filter(({ name }) => !hosts.some(({ node }) => node.node === name)), ...away];
  if (left.length > 0 && (gossip || tls))
    builder.issue({
      severity: 'note',
      code: 'node-gone',
      message: msg`${namesOf(left)} left the cluster, and may still have its gossip key and a certificate`,
      hint: tls
        ? msg`Rotate the gossip key${suggest('rotate')}. Certificates cannot be revoked: ${left.map(({ name }) => certificateValidity(topology, name, options.secrets))}.`
        : msg`Rotate the gossip key${suggest('rotate')}.`,
    });
  // The hosts record no roles, and autopilot soon removes a dead server from the peers, so any of these nodes may have been a server.
  if (left.length > 0 && (acl || tls))
    builder.issue({
      severity: 'note',
      code: 'node-gone',
      message: acl
        ? msg`The data of ${namesOf(left)} may remain on disk, and a server’s data contains every ACL token, including the management token`
        : msg`The data of ${namesOf(left)} may remain on disk, and a server’s data contains the key of the Connect CA`,
      hint: msg`If a server’s disk is no longer under your control, replace all secrets${suggest('rotate-all')}.`,
    });
}

/** Requests confirmation before removing a datacenter, and blocks removal of the primary ACL datacenter. */
function datacenterIssues(builder: PlanBuilder, { topology, facts, membership }: Input): void {
  const names = new Set(topology.datacenters.map(({ name }) => name));
  const primaries = new Set(
    Object.values(facts).flatMap((found) => {
      const acl = found.reachable ? found.agent?.acl : undefined;
      return acl?.enabled === true && acl.primary !== undefined ? [acl.primary] : [];
    }),
  );
  for (const datacenter of new Set(membership.leaving.map((member) => member.datacenter))) {
    if (names.has(datacenter)) continue;
    if (primaries.has(datacenter))
      builder.issue({
        severity: 'blocker',
        code: 'primary-leaves',
        message: msg`${datacenter} is no longer in the document, and it is the primary datacenter: the others get their ACL tokens from it`,
        hint: msg`Add it back to the document. To retire it, move its data and services to a new cluster.`,
      });
    else
      builder.issue({
        severity: 'confirm',
        code: 'datacenter-leaves',
        message: msg`${datacenter} is no longer in the document: its KV store, catalog and configuration are lost with its last server`,
      });
  }
}

/** Requests confirmation before reducing a datacenter's failure tolerance, and blocks changes that would break quorum. */
function quorumIssues(
  builder: PlanBuilder,
  datacenter: string,
  nodes: readonly DesiredNode[],
  facts: Facts,
  leaving: readonly FormerMember[],
): void {
  const found = agentsOf(facts).filter((agent) => agent.datacenter === datacenter);
  const voters = peerAddresses(found);
  const votes = ({ advertise }: DesiredNode): boolean =>
    voters.some((voter) => sameAddress(voter, advertise));
  const isAlive = ({ advertise }: DesiredNode): boolean =>
    found.some(({ members = [] }) => members.some((one) => one.alive && sameAddress(one.address, advertise)));
  const servers = nodes.filter(({ role }) => role === 'server');
  const staying = servers.filter(votes);
  const former = leaving.filter(
    (member) =>
      member.server && member.datacenter === datacenter && (member.moved || member.successor === undefined),
  ).length;
  const fewer = former + nodes.filter((node) => node.role === 'client' && votes(node)).length;
  if (fewer === 0) return;
  const before = quorumOf(staying.length + fewer).tolerates;
  const { needed: quorum, tolerates: after } = quorumOf(servers.length);
  const healthy = servers.filter(
    (node) => isAlive(node) || (!votes(node) && facts[node.host]?.reachable === true),
  ).length;
  if (healthy < quorum)
    builder.issue({
      severity: 'blocker',
      code: 'quorum-at-risk',
      message: msg`${datacenter} would lose quorum: ${healthy} of the ${servers.length} remaining servers are alive, and it needs ${quorum}`,
      hint: msg`Restore them first, or remove the failed servers from the document instead.`,
    });
  else if (after < before)
    builder.issue({
      severity: 'confirm',
      code: 'tolerance-falls',
      scope: [datacenter],
      message: msg`${datacenter} will have ${serversIn(servers.length)} and tolerate ${failuresIn(after)} instead of ${before}`,
    });
}

/** Reports the effects on nodes that were removed from the document or moved to another host. */
export function leavingIssues(builder: PlanBuilder, given: Input): void {
  const { topology, nodes, facts, membership } = given;
  const { leaving, stuck, hosts } = membership;
  const all = topology.datacenters.map(({ name }) => ({
    name,
    own: nodes.filter(({ datacenter }) => datacenter === name),
  }));
  const silent = all.filter(({ own }) => isLeaderless({ leadership: leadershipOf(own, facts) }));
  if (silent.length > 0) {
    const waiting = new Set([...namesOf([...leaving, ...stuck]), ...hosts.map(({ node }) => node.node)]);
    if (waiting.size > 0)
      builder.issue({
        severity: 'warning',
        code: 'leave-waits',
        message: msg`${silent.map(({ name }) => name)} has no leader, or none of its agents responds: ${[...waiting]} cannot leave the cluster now`,
        hint: msg`Restore its servers, then apply again. If they need a server that was removed from the document, add it back.`,
      });
    return;
  }
  for (const member of stuck) stuckIssue(builder, member);
  unseenMoveIssues(builder, given);
  removalIssues(builder, given);
  datacenterIssues(builder, given);
  for (const { name, own } of all) quorumIssues(builder, name, own, facts, leaving);
}
