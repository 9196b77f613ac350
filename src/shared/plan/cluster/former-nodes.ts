/**
 * Nodes that were removed from the document or moved to another host. Nothing is removed from a node that is still a member: a server that
 * is cut off while it is still a Raft peer counts against the quorum.
 */

import { CLUSTER_LABEL, NODE_LABEL } from '../../desired/labels.js';
import type { DesiredNode } from '../../desired/types.js';
import { sourceOfRule } from '../../shell/firewall.js';
import { msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { addressOf, canonicalAddress, sameAddress, withoutHostPrefix } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { AgentFacts, ContainerFacts, Facts, GoneServer, HostState, ReachableFacts } from '../facts.js';
import { existingContainer, isOurs } from '../host/compare.js';
import { serverSide } from '../server-side.js';
import { formerAddress } from './addresses.js';
import { type FormerHost, formerHosts } from './former-hosts.js';
import { recordedGone } from './gone.js';
import { retiredContainer, temporarilyNamed, temporaryName } from './taken-back.js';

/** A node as recorded on the hosts. */
export type RecordedNode = NonNullable<HostState['nodes']>[number];

/** A former node that is still a member: alive or failed in the gossip pool, or a Raft peer. */
export interface FormerMember extends RecordedNode {
  readonly datacenter: string;
  readonly alive: boolean;
  /** Raft lists it as a peer. */
  readonly server: boolean;
  /** The document has a node of this name on another host. */
  readonly moved: boolean;
  /** Node that takes its name or its host, and so can start only after it has left. */
  readonly successor?: string;
  /** Its host; absent if that cannot be reached, is not in the document, or has no container of ours. */
  readonly at?: FormerHost & { readonly container: NonNullable<FormerHost['container']> };
}

export interface Membership {
  /** Nodes of the document. */
  readonly nodes: readonly RecordedNode[];
  /** Names of the hosts that have a node. */
  readonly placed: ReadonlySet<string>;
  /** Whether all of those hosts were inspected. */
  readonly inspected: boolean;
  /** Names of the other hosts. */
  readonly spare: readonly string[];
  /** Names of the nodes whose hosts were inspected and have no container for them, or a retired one. */
  readonly toCome: ReadonlySet<string>;
  /** Containers whose agents left for a move that the document takes back, by node name. */
  readonly retired: ReadonlyMap<string, ContainerFacts>;
  /** A server stays on its host, and gets another address. */
  readonly readdressed?: true;
  /** Whether the leader of every datacenter reported its members; otherwise it is unknown which nodes are gone. */
  readonly known: boolean;
  /** Members that the plan can remove: on their host, or through the servers if they are dead. */
  readonly leaving: readonly FormerMember[];
  /** Running members that the plan cannot reach. */
  readonly stuck: readonly FormerMember[];
  /** Former nodes that are no longer members, but whose tokens and rules remain. */
  readonly gone: readonly RecordedNode[];
  /** Servers that recoveries have declared permanently lost. */
  readonly lost: readonly GoneServer[];
  /** Reachable hosts without a node that still have cluster resources. */
  readonly hosts: readonly FormerHost[];
  /** Steps that open the firewalls of those hosts, and the private ports of all, to new nodes. */
  readonly opened?: readonly string[];
}

const usable = ({ facts }: FormerHost): boolean => facts.docker !== undefined && facts.root !== 'none';

/** Returns a former node's membership as reported by the agents of all datacenters; undefined if it is not a member. */
function memberOf(
  { name, address, container }: RecordedNode,
  agents: readonly AgentFacts[],
  hosts: readonly FormerHost[],
  moved: boolean,
): FormerMember | undefined {
  const reported = agents.flatMap(({ datacenter, members = [] }) =>
    members
      .filter((member) => sameAddress(member.address, address) || (!moved && member.name === name))
      .map((member) => ({ ...member, datacenter })),
  );
  const present = reported.find(({ alive }) => alive) ?? reported.find(({ failed }) => failed);
  const voting = agents.find(({ peers }) => peers.some((peer) => sameAddress(addressOf(peer), address)));
  const datacenter = present?.datacenter ?? voting?.datacenter;
  if (datacenter === undefined) return undefined;
  const at = hosts.find(({ node }) => [node.node, temporaryName(node.node)].includes(name));
  return {
    name,
    address,
    ...(container === undefined ? {} : { container }),
    datacenter,
    alive: present?.alive === true,
    server: voting !== undefined,
    moved,
    ...(moved ? { successor: name } : {}),
    ...(at?.container === undefined ? {} : { at: { ...at, container: at.container } }),
  };
}

/** Returns the agents that run under their previous name on the host of a renamed node. */
function renamedMembers(
  nodes: readonly DesiredNode[],
  facts: Facts,
  agents: readonly AgentFacts[],
): FormerMember[] {
  const names = new Set(nodes.map(({ node }) => node));
  return nodes.flatMap((node): FormerMember[] => {
    const found = facts[node.host];
    if (found?.reachable !== true || found.containers.some((one) => isOurs(one, node))) return [];
    const container = found.containers.find(
      ({ labels, command }) =>
        labels[CLUSTER_LABEL] === node.clusterId &&
        !names.has(labels[NODE_LABEL] ?? node.node) &&
        command[command.indexOf('-advertise') + 1] === node.advertise,
    );
    const name = container?.labels[NODE_LABEL];
    if (container === undefined || name === undefined) return [];
    const recorded = { name, address: node.advertise, container: container.name };
    const member = memberOf(recorded, agents, [], false) ?? {
      ...recorded,
      datacenter: node.datacenter,
      alive: false,
      server: false,
      moved: false,
    };
    return [{ ...member, successor: node.node, at: { node, facts: found, container } }];
  });
}

/**
 * Returns the document's nodes, and the recorded nodes that the document no longer has, neither by name nor by address, or has on a host
 * where it has yet to be created. Members that Raftyard never managed are not included.
 */
export function membershipOf(topology: Topology, nodes: readonly DesiredNode[], facts: Facts): Membership {
  const found = Object.values(facts).filter((entry): entry is ReachableFacts => entry.reachable);
  const believed = serverSide(topology, facts);
  const states = found.flatMap(({ host, workdir: { state } }) =>
    state?.clusterId === topology.id && believed.has(host) ? [state] : [],
  );
  const agents = found.flatMap(({ agent }) => (agent === undefined ? [] : [agent]));
  const unknown = new Set(nodes.map(({ datacenter }) => datacenter));
  for (const { datacenter, members: reported } of agents)
    if (reported !== undefined) unknown.delete(datacenter);
  const hosts = formerHosts(topology, facts).filter(usable);

  const names = new Set(nodes.map(({ node }) => node));
  const addresses = new Set(
    nodes.flatMap(({ advertise, wanAddress }) => [advertise, wanAddress].map(canonicalAddress)),
  );
  const retired = new Map(
    nodes.flatMap((node) => {
      const container = retiredContainer(node, nodes, facts);
      return container === undefined ? [] : [[node.node, container] as const];
    }),
  );
  const toCome = new Set(
    nodes.flatMap((node) => {
      const there = facts[node.host];
      const missing = there?.reachable === true && existingContainer(node, there) === undefined;
      return missing || retired.has(node.node) ? [node.node] : [];
    }),
  );
  // Names that an agent on another host may hold.
  const claimed = new Set([
    ...toCome,
    ...nodes.flatMap((node) => (temporarilyNamed(node, facts) === undefined ? [] : [node.node])),
  ]);
  const ruled = new Set<string>();
  for (const { rules } of states) for (const rule of rules) ruled.add(rule);
  const allowed = new Set([...ruled].map((rule) => canonicalAddress(sourceOfRule(rule) ?? '')));
  // `networks` may name the address of an agent that Raftyard does not manage.
  for (const network of topology.networks ?? []) allowed.delete(withoutHostPrefix(network));
  // Older Raftyard versions recorded no nodes, only the firewall rules for them.
  const byRules = agents.flatMap(({ members = [] }) =>
    members.flatMap(({ name, address }): readonly RecordedNode[] =>
      allowed.has(canonicalAddress(address)) ? [{ name, address }] : [],
    ),
  );
  const byHosts = hosts.map(
    ({ node, container }): RecordedNode => ({
      name: node.node,
      address: node.advertise,
      ...(container === undefined ? {} : { container: container.name }),
    }),
  );
  // Node names are unique in the gossip pool, so any other member with this name conflicts.
  const byNames = agents.flatMap(({ members = [] }) =>
    members.flatMap(({ name, address }): readonly RecordedNode[] =>
      claimed.has(name) ? [{ name, address }] : [],
    ),
  );
  const former = new Map<string, RecordedNode>();
  // An interrupted move may have left a server with its temporary name.
  const gossip = agents.flatMap((agent) => agent.members ?? []);
  const moving = new Map(gossip.map(({ name, address }) => [name, address]));
  const current = (node: RecordedNode): RecordedNode => {
    const name = temporaryName(node.name);
    return sameAddress(moving.get(name) ?? '', node.address) ? { ...node, name } : node;
  };
  const candidates = [...byRules, ...byNames, ...byHosts, ...states.flatMap((state) => state.nodes ?? [])];
  for (const node of candidates.map(current))
    if (!addresses.has(canonicalAddress(node.address)) && (!names.has(node.name) || claimed.has(node.name)))
      former.set(`${node.name} ${canonicalAddress(node.address)}`, node);

  const members = renamedMembers(nodes, facts, agents);
  const gone: RecordedNode[] = [];
  const isPresent = ({ name, address }: RecordedNode): boolean =>
    gossip.some((one) => one.name === name && sameAddress(one.address, address) && (one.alive || one.failed));
  const taken = new Set(
    [...former.values()].filter(isPresent).map(({ address }) => canonicalAddress(address)),
  );
  for (const node of former.values()) {
    // Gossip lists a node that has left for days. The member and the Raft peer at its address are then its successor on that host.
    if (!isPresent(node) && taken.has(canonicalAddress(node.address))) continue;
    const moved = names.has(node.name);
    const member = memberOf(node, agents, hosts, moved);
    if (member !== undefined) members.push(member);
    else if (!moved) gone.push(node);
  }
  const known = unknown.size === 0;
  const placed = new Set(nodes.map(({ host }) => host));
  const isReaddressed = (node: DesiredNode): boolean => {
    const there = facts[node.host];
    return (
      node.role === 'server' &&
      there?.reachable === true &&
      formerAddress(node, existingContainer(node, there)) !== undefined
    );
  };
  const canLeave = ({ at, alive }: FormerMember): boolean => known && (at !== undefined || !alive);
  return {
    nodes: nodes.map(({ node, advertise, container }) => ({
      name: node,
      address: advertise,
      container: container.name,
    })),
    placed,
    inspected: nodes.every(({ host }) => facts[host]?.reachable === true),
    spare: Object.keys(facts).filter((host) => !placed.has(host)),
    toCome,
    retired,
    ...(nodes.some(isReaddressed) && { readdressed: true }),
    known,
    leaving: members.filter(canLeave),
    stuck: members.filter((member) => !canLeave(member)),
    gone: known ? gone : [],
    lost: recordedGone(topology, facts),
    hosts,
  };
}

const recorded = ({ name, address, container }: RecordedNode): RecordedNode => ({
  name,
  address,
  ...(container === undefined ? {} : { container }),
});

/** Returns the nodes that hosts record during a run; a former node is dropped when nothing of it is left. */
export const recordedNodes = ({ nodes, leaving, stuck, gone }: Membership): readonly RecordedNode[] => [
  ...nodes,
  ...[...leaving, ...stuck, ...gone].map(recorded),
];

/**
 * Returns whether a server has yet to record nodes that the plan creates. With `networks`, nothing else changes on its host, and only this
 * record identifies the nodes once they are removed from the document.
 */
export function missesNewNodes({
  node,
  facts,
  membership,
}: {
  readonly node: DesiredNode;
  readonly facts: ReachableFacts;
  readonly membership: Membership;
}): boolean {
  if (node.role !== 'server' || node.firewall.byNetwork !== true) return false;
  const known = new Map(facts.workdir.state?.nodes?.map(({ name, address }) => [name, address]));
  return membership.nodes.some(
    ({ name, address }) => membership.toCome.has(name) && known.get(name) !== address,
  );
}

/** Adds the step that deletes the tokens of former nodes, on a server of the primary datacenter. */
export function addTokenRemoval(
  builder: PlanBuilder,
  works: readonly { readonly node: DesiredNode }[],
  primary: string,
  names: readonly string[],
  tokens: readonly string[],
): readonly string[] {
  const server = works.find(({ node }) => node.role === 'server' && node.datacenter === primary);
  if (server === undefined || names.length === 0) return [];
  const id = builder.add(
    server.node.host,
    { kind: 'acl-token-remove', tokens },
    {
      node: server.node.node,
      title: msg`Delete the tokens of ${names}`,
      before: msg`the document no longer needs them`,
      after: msg`these tokens no longer have any permissions`,
      commands: tokens.map((name) => `consul acl token delete -id …   # ${name}, if it exists`),
      needs: builder.steps.flatMap((step) =>
        step.action.kind === 'quorum' || step.action.kind === 'leave' ? [step.id] : [],
      ),
    },
  );
  return [id];
}

/** Returns the container that a renamed node has under its previous name, or the retired one, if this plan replaces it. */
export const previousContainer = (
  { node }: DesiredNode,
  { leaving, retired }: Membership,
): ContainerFacts | undefined =>
  retired.get(node) ?? leaving.find(({ successor, moved }) => successor === node && !moved)?.at?.container;
