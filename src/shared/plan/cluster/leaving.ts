/** Makes nodes leave the cluster that the document no longer has, or has on another host. */
import { commandLine } from '../../shell/quote.js';
import { type Message, msg } from '../../text/index.js';
import { addressOf, canonicalAddress, endpoint } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Facts } from '../facts.js';
import { removeNode } from '../host/removal.js';
import type { NodeWork } from '../host/work.js';
import type { FormerMember, Membership } from './former-nodes.js';
import { leaveCommands } from './stepping-down.js';

const removePeer = (address: string): string =>
  commandLine([
    'consul',
    'operator',
    'raft',
    'remove-peer',
    `-address=${endpoint(canonicalAddress(address), 8300)}`,
  ]);

/** @param host where its agent runs; undefined if it is dead and out of reach */
function titleOf(member: string, host: string | undefined, address: string, moved: boolean): Message {
  if (host === undefined)
    return moved
      ? msg`Replace ${member}: remove its dead agent (${address}) from the cluster`
      : msg`Remove ${member} (${address}) from the cluster`;
  return moved ? msg`Move ${member}: let its agent on ${host} leave` : msg`Let ${member} leave the cluster`;
}

/** Adds the step that makes a member leave, on its host, or through a server if it is dead. */
export function addLeave(
  builder: PlanBuilder,
  { name: member, address, datacenter, server, at, moved }: FormerMember,
  works: readonly NodeWork[],
  needs: readonly string[],
): string[] {
  const action = { kind: 'leave' as const, datacenter, member, address, server };
  const words = {
    title: titleOf(member, at?.node.host, address, moved),
    before: at === undefined ? msg`dead, and still a member` : msg`a member, at ${address}`,
    after: server ? msg`neither in the gossip pool nor in Raft` : msg`not in the gossip pool`,
    risk: 'medium' as const,
    note: server
      ? msg`One server at a time, and only while the others hold quorum without it.`
      : moved
        ? msg`Its name is free for the new agent then.`
        : msg``,
    needs,
  };
  if (at !== undefined) {
    const { id, name } = at.container;
    const commands = leaveCommands(name);
    return [builder.lane(at.node).add({ ...action, container: { id, name } }, { ...words, commands })];
  }
  const servers = works.filter(({ node, facts }) => node.role === 'server' && facts.agent !== undefined);
  const through = servers.find(({ node }) => node.datacenter === datacenter) ?? servers[0];
  if (through === undefined) return [];
  const commands = [commandLine(['consul', 'force-leave', member]), ...(server ? [removePeer(address)] : [])];
  return [builder.add(through.node.host, action, { ...words, commands })];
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

/**
 * Adds the steps for members whose name the document has on another host: its new agent cannot join before.
 * @param needs steps that must succeed before any of them leaves
 */
export function addMoves(
  builder: PlanBuilder,
  { leaving }: Membership,
  works: readonly NodeWork[],
  facts: Facts,
  needs: readonly string[],
): readonly NodeWork[] {
  const after = new Map<string, readonly string[]>();
  for (const member of inOrder(leaving, facts)) {
    const work = works.find(({ node, need }) => node.node === member.name && need === 'run');
    if (!member.moved || work === undefined) continue;
    // Everything is ready on the new host by then: the cluster has one server less for as short as possible.
    const ready = builder.lane(work.node).last;
    after.set(
      member.name,
      addLeave(builder, member, works, [...needs, ...(ready === undefined ? [] : [ready])]),
    );
  }
  return works.map((work) => {
    const left = after.get(work.node.node);
    return left === undefined ? work : { ...work, after: left };
  });
}

/**
 * Adds the steps that make all other former members leave, one server after the other, and that remove what hosts without a node still
 * have.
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
    if (member.moved) continue;
    const added = addLeave(builder, member, works, [...settled, ...(member.server ? turn : [])]);
    if (member.server) turn = added;
    ids.push(...added);
  }
  for (const { node, facts: found } of hosts) removeNode(node, found, { keepData, needs: settled }, builder);
  return ids;
}
