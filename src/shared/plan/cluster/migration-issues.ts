import { CLUSTER_LABEL } from '../../desired/labels.js';
import type { DesiredNode } from '../../desired/types.js';
import { type Message, msg, nameList, suggest } from '../../text/index.js';
import { SECURE_PARTS } from '../../topology/index.js';
import { sameAddress } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import type { Facts } from '../facts.js';
import { existingContainer, sameImage } from '../host/compare.js';
import { securedParts } from '../host/steps.js';
import { datacenterOfContainer, runsServer } from '../server-data.js';
import { isSkipped } from '../skipped.js';
import { formerServers, leadershipOf } from './leadership.js';
import { allServersNew, joinTargets, votersOf } from './migration.js';
import { soleServerOf } from './sole-server.js';

const RESTORE = msg`Restore them and apply again. If some are lost, add them back to the document and recover the rest${suggest('recover')}. If all are lost, remove their hosts from the document, apply, and restore a snapshot${suggest('snapshot-restore')}.`;

/** Returns the clients that were not inspected while a new server can start: the document may have made clients of the old servers. */
function unseenClients(own: readonly DesiredNode[], facts: Facts): readonly DesiredNode[] {
  const isSeen = ({ host }: DesiredNode): boolean => facts[host]?.reachable === true;
  if (!own.some((node) => node.role === 'server' && isSeen(node))) return [];
  return own.filter((node) => node.role === 'client' && !isSeen(node));
}

/** Returns whether a host recorded one of these clients at a time when the cluster had none of the datacenter's servers. */
function predateServers(clients: readonly DesiredNode[], own: readonly DesiredNode[], facts: Facts): boolean {
  if (clients.length === 0) return false;
  const servers = own.filter(({ role }) => role === 'server');
  return Object.values(facts).some((found) => {
    const state = found.reachable ? found.workdir.state : undefined;
    if (state?.clusterId !== own[0]?.clusterId) return false;
    const recorded = new Set(state?.nodes?.map(({ address }) => address));
    const isRecorded = ({ advertise }: DesiredNode): boolean => recorded.has(advertise);
    return clients.some(isRecorded) && !servers.some(isRecorded);
  });
}

/** Reports hosts that were not inspected, and may have the servers of a datacenter that looks new. */
function unseenServers(builder: PlanBuilder, draft: Draft, own: readonly DesiredNode[], name: string): void {
  const { topology, facts, membership, options } = draft;
  const clients = unseenClients(own, facts);
  const unseen = new Set(clients.map(({ host }) => host));
  const skipped = [...unseen].filter((host) => isSkipped(facts, host));
  if (skipped.length > 0) {
    builder.issue({
      severity: 'blocker',
      code: 'limit-refused',
      message: msg`All servers of ${name} are new and would start an empty cluster, but the limit leaves out hosts that may have its data: ${nameList(skipped)}`,
      hint: msg`Apply without a limit.`,
    });
    return;
  }
  const away = topology.hosts.filter(
    (host) =>
      unseen.has(host.name) || (!membership.placed.has(host.name) && facts[host.name]?.reachable !== true),
  );
  if (away.length === 0) return;
  const joined = own.flatMap((node) => {
    const found = facts[node.host];
    return found?.reachable === true ? joinTargets(existingContainer(node, found)?.command ?? []) : [];
  });
  const hadServers =
    (options.deployed === true && topology.datacenters.length === 1) ||
    predateServers(clients, own, facts) ||
    away.some(({ advertise }) => joined.some((address) => sameAddress(address, advertise)));
  if (!hadServers) return;
  builder.issue({
    severity: 'blocker',
    code: 'old-servers-unavailable',
    message: msg`The new servers of ${name} would start without its data: the old servers may be on ${away.map((host) => host.name)}, which cannot be reached`,
    hint: RESTORE,
  });
}

/** Returns any other change in the document that would prevent old and new servers from safely forming one cluster. */
function otherChange({ topology, facts }: Draft, own: readonly DesiredNode[]): Message | undefined {
  for (const { facts: found, container } of formerServers(own, facts)) {
    if (!container.running) continue;
    if (!sameImage(container.image, topology.image)) return msg`the image`;
    const secured = securedParts(found.workdir.state);
    if (SECURE_PARTS.some((part) => topology.secure[part] !== secured.includes(part)))
      return msg`the security settings`;
  }
  return undefined;
}

/** Blocks a plan whose servers cannot take over the data of their datacenter. */
function migrationIssues(builder: PlanBuilder, draft: Draft, name: string): void {
  const { nodes, facts, membership } = draft;
  const own = nodes.filter(({ datacenter }) => datacenter === name);
  const voters = votersOf(name, facts);
  // These leave before their successors start; a successor that is a client does not replace the vote.
  const first = membership.leaving.filter(
    ({ datacenter, server, successor }) => datacenter === name && server && successor !== undefined,
  );
  const returning = first.filter(({ successor }) =>
    own.some(({ node, role }) => node === successor && role === 'server'),
  );
  const remaining = voters.length - (first.length - returning.length);
  const sole = remaining === 1 ? returning[0] : remaining === 0 ? first.at(-1) : undefined;
  if (sole !== undefined && soleServerOf(draft, name) === undefined)
    builder.issue({
      severity: 'blocker',
      code: 'sole-server',
      node: sole.name,
      message: msg`${sole.name} would be the only server of ${name}, and would have to leave before its replacement can join`,
      hint: sole.moved
        ? msg`Node names must be unique in gossip. Give the server a temporary name on its new host and apply. The data moves with it.`
        : msg`A host runs one agent. Rename the server and move it to another host together, or add a second server first.`,
    });
  if (!allServersNew(own, facts)) return;
  const leadership = leadershipOf(own, facts);
  const former = formerServers(own, facts);
  if (leadership === 'new') unseenServers(builder, draft, own, name);
  else if (leadership === 'leaderless' && former.length > 0)
    builder.issue({
      severity: 'blocker',
      code: 'old-servers-unavailable',
      message: msg`The new servers of ${name} would start without its data: the old servers on ${former.map((one) => one.facts.host)} have no leader or do not respond`,
      hint: RESTORE,
    });
  else if (leadership === 'leaderless' && unseenClients(own, facts).length > 0)
    unseenServers(builder, draft, own, name);
  else if (leadership === 'led' && !membership.known)
    builder.issue({
      severity: 'blocker',
      code: 'old-servers-unavailable',
      message: msg`The new servers of ${name} cannot replicate its data: its leader is on a host that is unreachable or not in the document`,
      hint: msg`Keep the hosts of the old servers in \`hosts\`, without a node, until the migration is done.`,
    });
  const change = leadership === 'led' ? otherChange(draft, own) : undefined;
  if (change !== undefined)
    builder.issue({
      severity: 'blocker',
      code: 'migration-with-change',
      message: msg`The document replaces all servers of ${name} and also changes ${change}`,
      hint: msg`Apply the two changes separately.`,
    });
}

/** Blocks servers whose data belongs to a different datacenter than the document specifies: Consul cannot rename a datacenter. */
function renamedDatacenter(builder: PlanBuilder, { nodes, facts, topology }: Draft, name: string): void {
  const running = nodes.flatMap((node) => {
    const found = node.role === 'server' && node.datacenter === name ? facts[node.host] : undefined;
    if (found?.reachable !== true) return [];
    const own = found.containers.find(({ labels }) => labels[CLUSTER_LABEL] === node.clusterId);
    if (own === undefined || !runsServer(own) || own.voted === false) return [];
    return [{ node: node.node, datacenter: datacenterOfContainer(own) }];
  });
  // A server started with a mistyped datacenter name may be moved back to its original datacenter.
  const strayed = (datacenter: string): boolean =>
    running.some((one) => one.datacenter === name) &&
    !topology.datacenters.some((one) => one.name === datacenter);
  const wrong = running.filter(({ datacenter }) => datacenter !== name && !strayed(datacenter));
  const [first] = wrong;
  if (first === undefined) return;
  builder.issue({
    severity: 'blocker',
    code: 'datacenter-renamed',
    message: msg`The document has ${wrong.map(({ node }) => node)} in ${name}, but the data on the hosts belongs to ${first.datacenter}: Consul cannot rename a datacenter or move a server to another one`,
    hint: msg`Use ${first.datacenter} again. To move a server, remove it, apply, and add it to the other datacenter.`,
  });
}

/** Adds the blockers that protect the data of each datacenter. */
export function dataIssues(builder: PlanBuilder, draft: Draft): void {
  for (const { name } of draft.topology.datacenters) {
    renamedDatacenter(builder, draft, name);
    migrationIssues(builder, draft, name);
  }
}
