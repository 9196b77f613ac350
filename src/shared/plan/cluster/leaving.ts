import { hooks } from '../../capabilities/contract/index.js';
import { commandLine } from '../../shell/quote.js';
import { type Message, msg } from '../../text/index.js';
import { addressOf, canonicalAddress, endpoint, RPC_PORT } from '../../values/index.js';
import type { Lane, PlanBuilder } from '../builder.js';
import { PLAN_PARTS } from '../capabilities.js';
import type { Facts } from '../facts.js';
import { addVolumeRemoval, removeNode } from '../host/removal.js';
import type { NodeWork } from '../host/work.js';
import { dataVolumeOf, hasAnonymousData } from '../server-data.js';
import type { FormerMember, Membership } from './former-nodes.js';
import { leaveCommands } from './stepping-down.js';
import { addQuorum, addRemoval, addStarts } from './steps.js';

const removePeer = (address: string): string =>
  commandLine([
    'consul',
    'operator',
    'raft',
    'remove-peer',
    `-address=${endpoint(canonicalAddress(address), RPC_PORT)}`,
  ]);

/** @param host where its agent runs; undefined if it is dead and unreachable */
function titleOf(member: string, host: string | undefined, address: string, moved: boolean): Message {
  if (host === undefined)
    return moved
      ? msg`Replace ${member}: remove its failed agent (${address}) from the cluster`
      : msg`Remove ${member} (${address}) from the cluster`;
  return moved
    ? msg`Move ${member}: remove its agent on ${host} from the cluster`
    : msg`Remove ${member} from the cluster`;
}

/**
 * Adds the step that makes a member leave, on its host, or through a server if it is dead.
 * @param others former servers that are still voters then
 */
export function addLeave(
  builder: PlanBuilder,
  { name: member, address, datacenter, server, at, moved }: FormerMember,
  works: readonly NodeWork[],
  needs: readonly string[],
  others: readonly FormerMember[] = [],
): string[] {
  const peers = others.flatMap(({ name, address: at, at: place }) =>
    place === undefined
      ? []
      : [{ name, address: at, host: place.node.host, container: place.container.name }],
  );
  const action = {
    kind: 'leave' as const,
    datacenter,
    member,
    address,
    server,
    ...(peers.length === 0 ? {} : { peers }),
  };
  const words = {
    title: titleOf(member, at?.node.host, address, moved),
    before: at === undefined ? msg`failed, but still a member` : msg`a member, at ${address}`,
    after: server ? msg`neither in the gossip pool nor in Raft` : msg`not in the gossip pool`,
    risk: 'medium' as const,
    note: server
      ? msg`One server at a time, and only while the others keep quorum without it.`
      : moved
        ? msg`This frees its name for the new agent.`
        : msg``,
    needs,
  };
  if (at !== undefined) {
    const { id, name } = at.container;
    const commands = leaveCommands(name);
    return [builder.lane(at.node).add({ ...action, container: { id, name } }, { ...words, commands })];
  }
  const servers = works.filter(({ node, facts }) => node.role === 'server' && facts.agent !== undefined);
  const own = servers.find(({ node }) => node.datacenter === datacenter);
  const through = own?.node.host ?? peers[0]?.host ?? (servers[0] ?? works[0])?.node.host;
  if (through === undefined) return [];
  const commands = [commandLine(['consul', 'force-leave', member]), ...(server ? [removePeer(address)] : [])];
  return [builder.add(through, action, { ...words, commands })];
}

/** Sorts members by the order in which they leave: clients, dead servers, followers, the leader. */
function inOrder(members: readonly FormerMember[], facts: Facts): FormerMember[] {
  const leaders = new Set(
    Object.values(facts).map((found) =>
      found.reachable ? canonicalAddress(addressOf(found.agent?.leader ?? '')) : '',
    ),
  );
  const rank = ({ server, alive, address }: FormerMember): number =>
    !server ? 0 : !alive ? 1 : leaders.has(canonicalAddress(address)) ? 3 : 2;
  return [...members].sort((a, b) => rank(a) - rank(b));
}

/** Adds the steps that remove the container and the data that a renamed node had under its previous name. */
function addPreviousRemoval(lane: Lane, { at, server }: FormerMember, keepData: boolean): void {
  if (at === undefined) return;
  addRemoval(lane, at.container, {
    risk: 'medium',
    note: server
      ? msg`The server rejoins under its new name and replicates the data from the others.`
      : msg`Services that applications registered through this agent must be registered again.`,
  });
  const volume = dataVolumeOf(at.container);
  if (volume !== undefined && !hasAnonymousData(at.container) && !keepData)
    addVolumeRemoval(lane, at.facts, volume, server ? 'server' : 'client');
}

/**
 * Adds the leave steps for members whose name or host a new agent takes over, since it cannot join before they have left. Servers leave one
 * at a time, each after the previous one's successor has become a voter.
 * @param needs steps that must succeed before any of them leaves
 */
export function addMoves(
  builder: PlanBuilder,
  { leaving, opened = [] }: Membership,
  works: readonly NodeWork[],
  facts: Facts,
  { needs, keepData }: { readonly needs: readonly string[]; readonly keepData: boolean },
): readonly NodeWork[] {
  const changed = new Map<string, NodeWork>(
    works.map((work) => [work.node.node, { ...work, after: opened }]),
  );
  const moves = inOrder(leaving, facts).flatMap((member) => {
    const work = changed.get(member.successor ?? '');
    return work?.need === 'run' ? [{ member, work }] : [];
  });
  let voters = leaving.filter(({ server, alive }) => server && alive);
  let turn: readonly string[] = [];
  for (const [index, { member, work }] of moves.entries()) {
    const lane = builder.lane(work.node);
    voters = voters.filter((one) => one !== member);
    const others = voters.filter(({ datacenter }) => datacenter === member.datacenter);
    // Prepare the new host first, to minimize the time that the cluster is one server short.
    const ready = [...needs, ...opened, ...turn, ...(lane.last === undefined ? [] : [lane.last])];
    const next = { ...work, after: addLeave(builder, member, works, ready, others) };
    if (!member.moved) addPreviousRemoval(lane, member, keepData);
    const waits = member.server && work.node.role === 'server' && index < moves.length - 1;
    const [started] = waits ? addStarts(builder, [next]).values() : [];
    if (started !== undefined) turn = [addQuorum(builder, [next], [started])];
    changed.set(work.node.node, started === undefined ? next : { ...next, started });
  }
  return [...changed.values()];
}

/**
 * Adds the steps that make all other former members leave, one server at a time, and that clean up hosts without a node.
 * @returns IDs of the steps that make agents leave
 */
export function addLeaving(
  builder: PlanBuilder,
  { leaving, hosts }: Membership,
  works: readonly NodeWork[],
  facts: Facts,
  { keepData }: { readonly keepData: boolean },
): readonly string[] {
  const settled = builder.before('leaving');
  const ids: string[] = [];
  let turn: readonly string[] = [];
  for (const member of inOrder(leaving, facts)) {
    if (member.successor !== undefined) continue;
    const needs = [...settled, ...(member.server ? turn : [])];
    if (member.at !== undefined)
      for (const add of hooks(PLAN_PARTS, 'beforeNodeLeaves'))
        add(builder.lane(member.at.node), member.at.facts, { keepData, needs });
    const added = addLeave(builder, member, works, needs);
    if (member.server) turn = added;
    ids.push(...added);
  }
  for (const { node, facts: found } of hosts)
    removeNode(node, found, { keepData, needs: [...settled, ...turn] }, builder);
  return ids;
}
