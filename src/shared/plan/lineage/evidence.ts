/** A datacenter starts without data only if there is evidence that it does not exist. An unreachable host is not an empty one. */

import type { DesiredNode } from '../../desired/types.js';
import { type Message, msg, nameList, suggest } from '../../text/index.js';
import { isKnownAs } from '../../topology/tunnel.js';
import type { Host } from '../../topology/types.js';
import { hasAddress } from '../cluster/addresses.js';
import type { Draft } from '../draft.js';
import { hasUnusableDocker } from '../host/containers.js';
import { isEmptyHost } from '../server-data.js';
import { isSkipped } from '../skipped.js';
import type { PlanIssue } from '../types.js';
import {
  addressesIn,
  continuedLineage,
  currentLineages,
  hostsOfCluster,
  isAnotherCluster,
  latest,
  lineageOnHosts,
  sharesHost,
} from './find.js';

/** Returns the addresses at which any record has servers of a datacenter. @param own its nodes */
function formerAddresses({ topology, facts, options }: Draft, own: readonly DesiredNode[], name: string) {
  const onHosts = lineageOnHosts(topology, facts);
  const known = options.known ?? { lineages: [] };
  const records = [...currentLineages(known), ...(known.unrecorded === undefined ? [] : [known.unrecorded])];
  const continued = onHosts && continuedLineage(topology, facts, known);
  const relevant =
    continued === undefined ? records.filter((one) => !isAnotherCluster(one, topology)) : [continued];
  // Earlier versions recorded only the names and addresses of all nodes.
  const servers = new Set(own.flatMap(({ node, role }) => (role === 'server' ? [node] : [])));
  const moved = (onHosts === undefined ? hostsOfCluster(topology, facts) : [])
    .filter(({ agent }) => (agent?.leader ?? '') !== '')
    .flatMap(({ workdir }) => workdir.state?.nodes ?? [])
    .flatMap((node) => (servers.has(node.name) ? [node.address] : []));
  return [...new Set([...relevant.flatMap((record) => addressesIn(record, name)), ...moved])];
}

/** Returns the addresses to which a datacenter moved, according to hosts that it left. A later record of this computer outranks them. */
function movedTo({ topology, facts, options }: Draft, name: string): readonly string[] {
  if (lineageOnHosts(topology, facts) !== undefined) return [];
  const left = Object.values(facts).flatMap((found) => (found.reachable && found.movedTo) || []);
  const last = latest([...(options.known?.lineages ?? []), ...left]);
  return last !== undefined && left.includes(last) ? addressesIn(last, name) : [];
}

/** Returns the listed hosts that were not inspected, and on which an unrecorded server of a datacenter could run. */
function unseenHosts({ topology, facts, membership }: Draft, own: readonly DesiredNode[]): readonly Host[] {
  const ownHosts = new Set(own.map(({ host }) => host));
  const jumps = new Set(topology.hosts.flatMap(({ ssh }) => ssh.jump));
  const isFirst = hostsOfCluster(topology, facts).length === 0;
  return topology.hosts.filter(({ name }) => {
    if (facts[name]?.reachable === true) return false;
    // A jump host often has no shell.
    if (!membership.placed.has(name)) return !jumps.has(name);
    return ownHosts.has(name) || (isFirst && !isSkipped(facts, name));
  });
}

const wayOn = (name: string): Message =>
  msg`Make these hosts reachable, and keep them under \`hosts\` until their data has moved. If they are gone for good, start ${name} without data${suggest('start-empty', name)} and restore a snapshot.`;

/**
 * Returns the blocker for a datacenter whose servers would start without data, although it may exist elsewhere.
 * @param own its nodes, of which no server has data
 */
export function emptyStartBlocker(draft: Draft, own: readonly DesiredNode[], name: string): PlanIssue | null {
  const { topology, facts, options } = draft;
  if (!own.some(({ role, host }) => role === 'server' && facts[host]?.reachable === true)) return null;
  // A server's host without a usable Docker has a blocker of its own, and may well have the data.
  if (own.some(({ role, host }) => role === 'server' && hasUnusableDocker(facts[host]))) return null;
  const skipped = own.flatMap(({ host }) => (isSkipped(facts, host) ? [host] : []));
  if (skipped.length > 0)
    return {
      severity: 'blocker',
      code: 'limit-refused',
      message: msg`All servers of ${name} are new and would start an empty cluster, but the limit leaves out hosts that may have its data: ${nameList(skipped)}`,
      hint: msg`Apply without a limit.`,
    };
  if (options.startEmpty?.includes(name) === true) return null;
  const blocker = { severity: 'blocker', code: 'old-servers-unavailable' } as const;
  const unlessEmpty = (address: string): string[] => {
    const hasIt = ({ name: own }: Host): boolean => {
      const found = facts[own];
      return found?.reachable === true && hasAddress(found, address);
    };
    // A server may have advertised another address of the same host.
    const host = topology.hosts.find((one) => isKnownAs(one, address)) ?? topology.hosts.find(hasIt);
    if (host === undefined) return [address];
    return isEmptyHost(facts[host.name], topology.id) ? [] : [host.name];
  };
  const former = formerAddresses(draft, own, name).flatMap(unlessEmpty);
  const unusable = former.filter((host) => hasUnusableDocker(facts[host]));
  if (former.length > 0)
    return {
      ...blocker,
      message: msg`The new servers of ${name} would start without its data: it ran on ${nameList(former)}, and Raftyard cannot confirm that the data is gone`,
      hint:
        hostsOfCluster(topology, facts).length > 0 || topology.hosts.some((one) => former.includes(one.name))
          ? wayOn(name)
          : msg`${wayOn(name)} If this document is a copy for another cluster, give it its own ID${suggest('new-id')}.`,
      ...(unusable.length === 0
        ? {}
        : { hint: msg`Repair Docker on ${nameList(unusable)}, then plan again.` }),
    };
  const moved = movedTo(draft, name).flatMap(unlessEmpty);
  if (moved.length > 0)
    return {
      ...blocker,
      message: msg`${name} was moved from these hosts to ${nameList(moved)}, so this document would start a second, empty cluster`,
      hint: msg`Use the current document. If the cluster no longer exists, start ${name} without data${suggest('start-empty', name)}.`,
    };
  // The hosts record every datacenter that ran. An unfinished first apply has checked all hosts before.
  if (lineageOnHosts(topology, facts) !== undefined || options.known?.unfinished !== undefined) return null;
  if (options.known?.unread !== undefined)
    return {
      ...blocker,
      message: msg`${name} would start as a new, empty datacenter, but it may have run before: ${options.known.unread}`,
      hint: msg`If it runs on other hosts, add them to the document. Otherwise, start it without data${suggest('start-empty', name)}.`,
    };
  const unseen = unseenHosts(draft, own).map((host) => host.name);
  if (unseen.length === 0) return null;
  return {
    ...blocker,
    message: msg`${name} would start as a new, empty datacenter, but it may already run on hosts that cannot be reached: ${nameList(unseen)}`,
    hint: msg`Make these hosts reachable. If they never had a server of ${name}, or are gone for good, start it without data${suggest('start-empty', name)}.`,
  };
}

/**
 * Returns the warning for a cluster that this computer knows as deployed, although none of the document's hosts has anything of it. The
 * hosts cannot tell whether they were wiped, or whether another computer moved the cluster and removed them.
 */
export function secondClusterWarning({ topology, facts, options, nodes }: Draft): PlanIssue | null {
  // A server's host that cannot be read has a blocker of its own, and may well have the cluster.
  const isUnread = (host: string): boolean =>
    facts[host]?.reachable !== true || hasUnusableDocker(facts[host]);
  if (nodes.some(({ role, host }) => role === 'server' && isUnread(host))) return null;
  const { known, startEmpty = [] } = options;
  if (known === undefined || startEmpty.length > 0 || hostsOfCluster(topology, facts).length > 0) return null;
  const ran = currentLineages(known).some((one) => one.id !== known.unfinished && sharesHost(one, topology));
  const ranUnrecorded =
    known.deployed === true && (known.unrecorded === undefined || sharesHost(known.unrecorded, topology));
  if (!ran && !ranUnrecorded) return null;
  return {
    severity: 'warning',
    code: 'cluster-missing',
    message: msg`${topology.name} was deployed on these hosts, and this computer did not destroy it, but the hosts no longer have it. If someone moved it to other hosts, this plan starts a second, empty cluster`,
    hint: msg`Check that this is the current document. Continue only if the cluster was destroyed or its hosts were reinstalled.`,
  };
}
