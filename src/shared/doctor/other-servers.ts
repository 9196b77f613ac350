/**
 * Decides whether advice that bootstraps, removes a peer or moves data has evidence from the other servers. One server cannot tell a new
 * cluster from one that it has not joined, or lost servers from servers that it cannot reach.
 */
import { runnableHint } from '../availability.js';
import { visibleIn } from '../reading.js';
import { ifManaged, type Message, msg } from '../text/index.js';
import { addressOf, sameAddress } from '../values/index.js';
import type { FindingCode } from './codes.js';
import { offersFor } from './managed-advice.js';
import { type Agent, type Case, type Cause, isOnHost } from './rules/case.js';
import { peersOf, serversOf } from './rules/raft.js';

type Hazard = 'bootstrap' | 'peers' | 'data';

const HAZARDS: Readonly<Partial<Record<FindingCode, Hazard>>> = {
  'no-servers': 'bootstrap',
  'bootstrap-missing': 'bootstrap',
  'bootstrap-mismatch': 'bootstrap',
  'bootstrap-unmet': 'bootstrap',
  'peer-address-changed': 'peers',
  'server-data-lost': 'peers',
  'servers-down': 'peers',
  'stale-peer': 'peers',
  'node-renamed': 'peers',
  'data-corrupt': 'data',
  'offline-too-long': 'data',
  'node-id-duplicate': 'data',
};

const LIST_PEERS = 'consul operator raft list-peers -stale';

const WITH_CHECK: Readonly<Record<Hazard, (next: Message) => Message>> = {
  bootstrap: (next) =>
    ifManaged(
      msg`First check whether another server has data: diagnose the hosts of all servers, or run ${LIST_PEERS} on each. If one has, keep it in the document, and start it first. ${next}`,
      msg`First check whether another server has data: diagnose the hosts of all servers, or run ${LIST_PEERS} on each. If one has, join it with retry_join, and do not lower bootstrap_expect, which can start a second, empty cluster. If none has, continue. ${next}`,
    ),
  peers: (next) =>
    msg`First check the other servers: diagnose their hosts, or run ${LIST_PEERS} on each. If they run, they may have a leader, and removing them would split the cluster. ${next}`,
  data: (next) =>
    msg`First check that the other servers have a leader: diagnose their hosts, or run ${LIST_PEERS} on one of them. If they have none, this server may have the only copy of the data. ${next}`,
};

/**
 * Returns whether a data directory is known to have no Raft data. A running server reports the peers in the log store that it has opened, but
 * the other store may hold the data of an earlier configuration. A client opens neither.
 */
function isEmpty(agent: Agent): boolean {
  const stores = agent.data?.raftStores;
  if (stores === undefined) return false;
  return stores.length === 0 || (agent.isServer && stores.length === 1 && peersOf(agent)?.length === 0);
}

/** Returns whether every server that any member list, join address or host name points to was read, and has no data. */
function isNewCluster(c: Case, datacenter: string, agents: readonly Agent[]): boolean {
  const servers = serversOf(c, datacenter);
  const expected = servers.flatMap(({ expect }) => expect || []);
  const { target, hosts } = c.evidence.inspection;
  const isRead = (address: string): boolean =>
    agents.some(
      (agent) =>
        isOnHost(agent, address) ||
        sameAddress(address, agent.settings?.advertise ?? '') ||
        [agent.host, agent.node, agent.runtime?.container].includes(address),
    );
  return (
    // Without a document, only bootstrap_expect says how many servers there are.
    (target === 'document' ||
      (servers.length > 1 && (expected.length === 0 || Math.min(...expected) <= agents.length))) &&
    hosts.every(({ facts }) => facts.state === 'complete') &&
    servers.every(({ agent }) => agent !== undefined) &&
    agents.every((agent) => isEmpty(agent) && agent.settings?.join.map(addressOf).every(isRead))
  );
}

/** Returns whether the host of every Raft peer was read, and no server there runs without answering or may have unused data. */
function arePeersRead(c: Case, agents: readonly Agent[]): boolean {
  const servers = agents.filter(({ isServer, runtime }) => isServer && runtime !== undefined);
  const peers = [...new Set(agents.flatMap((agent) => peersOf(agent) ?? []))];
  const addresses = c.evidence.inspection.hosts.flatMap(({ facts }) => visibleIn(facts)?.addresses ?? []);
  const isRead = (peer: string): boolean => addresses.some((one) => sameAddress(one, addressOf(peer)));
  return (
    peers.length > 0 &&
    // Servers that have moved are on none of the listed addresses.
    (peers.every(isRead) || servers.length >= peers.length) &&
    servers.every((one) => one.runtime?.state !== 'running' || peersOf(one)?.length || isEmpty(one))
  );
}

function isConfirmed(c: Case, hazard: Hazard, { code, datacenter, node, targets = [] }: Cause): boolean {
  const agents = c.agents.filter((agent) => agent.datacenter === datacenter);
  if (hazard === 'bootstrap') return isNewCluster(c, datacenter, agents);
  // A leader has the support of most servers.
  if (hazard === 'peers')
    return (
      c.datacenters.some((one) => one.name === datacenter && one.leader !== null) || arePeersRead(c, agents)
    );
  const isReplaceable = code === 'data-corrupt' && !targets.some((file) => /^(raft|node-id)/.test(file));
  const isClient = agents.some((agent) => agent.node === node && agent.settings?.server === false);
  const isAlone = c.evidence.inspection.target === 'document' && serversOf(c, datacenter).length === 1;
  return isReplaceable || isClient || isAlone || agents.some((agent) => agent.node !== node && agent.leader);
}

/** Returns a next step that begins with how to check the other servers; undefined if it needs no such check. */
export function withCheckOfOthers(c: Case, cause: Cause, next: Message): Message | undefined {
  const hazard = HAZARDS[cause.code];
  return hazard === undefined || isConfirmed(c, hazard, cause)
    ? undefined
    : runnableHint(WITH_CHECK[hazard](next), offersFor(c.evidence));
}
