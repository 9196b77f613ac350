/** State of a datacenter that has lost quorum: surviving servers with data, and unreachable servers. */
import { imageFamily } from '../../consul/index.js';
import type { DesiredNode } from '../../desired/types.js';
import type { Topology } from '../../topology/types.js';
import { defined } from '../../values/defined.js';
import { addressOf, canonicalAddress, endpoint, quorumOf, RPC_PORT } from '../../values/index.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../facts.js';
import { existingContainer } from '../host/compare.js';
import { hasUnusableDocker, isInspected } from '../host/containers.js';
import { isBlank } from '../server-data.js';
import { recordedGone } from './gone.js';

/** A server that still has its data. */
export interface Survivor {
  readonly node: DesiredNode;
  readonly found: ReachableFacts;
  readonly container: ContainerFacts;
  readonly mountedAt: string;
  /** Absent if unknown: it cannot be written into peers.json. */
  readonly id?: string;
  /** Last index of its Raft log; absent if its agent does not answer. */
  readonly lastIndex?: number;
}

/** A server that may return with its data. Only the user can declare it permanently lost. */
export interface MissingServer {
  /** Node name; its address if the document does not have it. */
  readonly name: string;
  readonly datacenter: string;
  /** Absent if no remaining server knows it. */
  readonly id?: string;
  /** Known to be down: Docker will not restart its container, or its data is gone. */
  readonly off?: true;
}

export interface Outage {
  readonly datacenter: string;
  readonly survivors: readonly Survivor[];
  readonly missing: readonly MissingServer[];
  /** Servers declared lost whose container could still restart automatically. */
  readonly notOff: readonly Survivor[];
  /** Servers that were not declared lost, on hosts that answer although their Docker Engine does not. */
  readonly withoutDocker: readonly { readonly node: DesiredNode; readonly found: ReachableFacts }[];
  /** Servers whose data is there without a container: `apply` recreates them. */
  readonly restartable: readonly DesiredNode[];
  /** Voters before the loss, and how many of them a leader needs. */
  readonly voters: number;
  readonly needed: number;
  /** An agent reports the voters, or an earlier recovery has recorded the missing servers. */
  readonly known: boolean;
}

/** Returns undefined if the node has no container, or no data. */
export function survivorOf(node: DesiredNode, found: ReachableFacts): Survivor | undefined {
  const container = existingContainer(node, found);
  if (container === undefined || isBlank(container, found)) return undefined;
  const id = found.agent?.nodeId ?? container.nodeId;
  const lastIndex = found.agent?.raft?.lastIndex;
  return {
    node,
    found,
    container,
    mountedAt: imageFamily(container.image).dataDir,
    ...defined({ id, lastIndex }),
  };
}

/** A voter as reported by an agent. Older agents report only the address. */
interface Voter {
  readonly id?: string;
  /** `10.0.0.1:8300` */
  readonly address?: string;
}

/** Returns the voters of the datacenter according to its remaining servers; the newest configuration has the most recent servers. */
function votersOf(survivors: readonly Survivor[]): readonly Voter[] {
  const reported = survivors
    .toSorted((a, b) => (b.lastIndex ?? 0) - (a.lastIndex ?? 0))
    .map(({ found: { agent, raftStatus } }): readonly Voter[] =>
      (agent?.raft?.voters.length ?? 0) > 0
        ? (agent?.raft?.voters ?? [])
        : (agent?.peers.map((address) => ({ address })) ?? raftStatus?.voters ?? []),
    );
  return reported.find((voters) => voters.length > 0) ?? [];
}

const isOff = ({ container }: Survivor): boolean =>
  !container.running && !container.restarting && ['', 'no'].includes(container.restart);

/**
 * Returns the surviving and missing servers of a datacenter without a leader.
 * @param nodes servers of the datacenter in the document
 * @param gone names of servers that the user declared permanently lost
 */
export function outageOf(
  topology: Topology,
  datacenter: string,
  nodes: readonly DesiredNode[],
  facts: Facts,
  gone: readonly string[],
): Outage {
  const reachable = nodes.flatMap((node) => {
    const found = facts[node.host];
    return isInspected(found) ? [{ node, found }] : [];
  });
  const withData = reachable.flatMap(({ node, found }) => survivorOf(node, found) ?? []);
  const recorded = recordedGone(topology, facts);
  // Exclude a server declared lost in an earlier recovery, even if it has become a voter again.
  const named = withData.filter(
    ({ node, id }) => gone.includes(node.node) || recorded.some((one) => one.id === id),
  );
  const survivors = withData.filter((one) => !named.includes(one));
  const restartable = reachable.flatMap(({ node, found }) =>
    existingContainer(node, found) === undefined && found.volume !== undefined ? [node] : [],
  );
  const voters = votersOf(withData);
  const voterAt = (address: string): Voter | undefined =>
    voters.find((voter) => addressOf(voter.address ?? '') === canonicalAddress(address));
  const missingOf = (name: string, id: string | undefined): MissingServer => {
    const known = id ?? recorded.findLast(({ node }) => node === name)?.id;
    return { name, datacenter, ...defined({ id: known }) };
  };
  const away = nodes.filter((node) => !isInspected(facts[node.host]) || restartable.includes(node));
  const empty = reachable.filter(
    ({ node }) =>
      !away.includes(node) &&
      !withData.some((one) => one.node === node) &&
      voterAt(node.advertise) !== undefined,
  );
  const strangers = voters.filter(
    ({ id, address = '' }) =>
      !nodes.some(({ advertise }) => canonicalAddress(advertise) === addressOf(address)) &&
      !withData.some((one) => one.id !== undefined && one.id === id),
  );
  const missing = [
    ...away.map(({ node, advertise }) => missingOf(node, voterAt(advertise)?.id)),
    ...named.map((one) => ({
      ...missingOf(one.node.node, one.id),
      ...(isOff(one) ? { off: true as const } : {}),
    })),
    ...empty.map(({ node }) => ({
      ...missingOf(node.node, voterAt(node.advertise)?.id),
      off: true as const,
    })),
    ...strangers.map(({ id, address = '' }) => missingOf(addressOf(address), id)),
  ];
  const count = voters.length === 0 ? nodes.length : voters.length;
  return {
    datacenter,
    survivors,
    missing,
    notOff: named.filter((one) => !isOff(one)),
    withoutDocker: away.flatMap((node) => {
      const found = facts[node.host];
      return found?.reachable === true && hasUnusableDocker(found) && !gone.includes(node.node)
        ? [{ node, found }]
        : [];
    }),
    restartable: restartable.filter(({ node }) => !gone.includes(node)),
    voters: count,
    needed: quorumOf(count).needed,
    known: voters.length > 0 || away.every(({ node }) => recorded.some((one) => one.node === node)),
  };
}

/** Returns the text of `peers.json`: the servers of the new Raft configuration, all of them voters. */
export const peersJson = (servers: readonly { readonly id: string; readonly address: string }[]): string =>
  JSON.stringify(servers.map(({ id, address }) => ({ id, address, non_voter: false })));

export const peersText = (survivors: readonly Survivor[]): string =>
  peersJson(
    survivors.flatMap(({ id, node }) =>
      id === undefined ? [] : [{ id, address: endpoint(canonicalAddress(node.advertise), RPC_PORT) }],
    ),
  );
