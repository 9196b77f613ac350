/** Why the servers of a datacenter have no leader, or several. */

import { groupBy } from '../../group-by.js';
import { mergedMembers } from '../../live/merge.js';
import { placeOf, serverAt } from '../../live/server-place.js';
import type { LiveDatacenter } from '../../live/types.js';
import { areSplit } from '../../probes/raft.js';
import { visibleIn } from '../../reading.js';
import { msg, plural } from '../../text/index.js';
import { addressOf, quorumOf } from '../../values/index.js';
import type { Observation } from '../types.js';
import {
  type Agent,
  type Case,
  type Cause,
  type CauseRule,
  eachPool,
  hasOutage,
  isBlamed,
  isOnHost,
  observed,
  ofNodes,
  ofServers,
  openProblems,
  quoted,
  saw,
} from './case.js';

/** A server, as far as its own host or any agent's gossip tells. */
interface Server {
  readonly node: string;
  readonly place: string;
  readonly isUp: boolean;
  readonly expect: number | undefined;
  readonly agent?: Agent;
}

export const peersOf = ({ seen }: Agent): readonly string[] | undefined => visibleIn(seen.peers);

/** Returns whether a server's own Raft peers lack the address that it advertises. */
export function hasMoved(agent: Agent): boolean {
  const { settings, isServer } = agent;
  const peers = peersOf(agent) ?? [];
  if (!isServer || !settings?.advertise || peers.length === 0) return false;
  const place = placeOf({ address: settings.advertise, rpcPort: settings.ports.rpc });
  return !peers.some((peer) => serverAt(peer) === place);
}

export function serversOf(c: Case, datacenter: string): Server[] {
  const agents = c.agents.filter((agent) => agent.datacenter === datacenter);
  const inspected = agents.flatMap((agent): Server[] => {
    const { node, settings, isServer, responds } = agent;
    const place = settings && placeOf({ address: settings.advertise, rpcPort: settings.ports.rpc });
    return isServer
      ? [
          {
            node,
            agent,
            place: place ?? '',
            isUp: responds,
            expect: settings?.bootstrap ? 1 : settings?.expect,
          },
        ]
      : [];
  });
  const seen = c.evidence.datacenters.find(({ name }) => name === datacenter);
  const members = [
    ...((seen && mergedMembers(seen)) ?? []),
    ...agents.flatMap((agent) => agent.members ?? []),
  ]
    .filter(({ server, status }) => server && status !== 'left')
    .map((one) => ({
      node: one.name,
      place: placeOf(one),
      isUp: one.status === 'alive',
      expect: one.bootstrap ? 1 : (one.expect ?? 0),
    }));
  const planned = (seen?.planned ?? []).flatMap(({ name: node, role, address: place }) =>
    role === 'server' ? { node, place, isUp: false, expect: undefined } : [],
  );
  return [
    ...groupBy<Server, string>([...inspected, ...members, ...planned], ({ node }) => node).values(),
  ].map(([first, ...others]) => ({
    ...first,
    place: first.place || (others.find(({ place }) => place)?.place ?? ''),
  }));
}

/** A server that changes its log store starts empty, and leaves its data in the other one. */
const unusedStores = (servers: readonly Server[]): Observation[] =>
  servers.flatMap(({ node, agent }) =>
    agent !== undefined && (agent.data?.raftStores?.length ?? 0) > 1
      ? saw(
          agent,
          msg`${node} has both raft/raft.db and raft/wal, and the one that it does not use may hold its data`,
        )
      : [],
  );

/** Explains why servers that know no Raft peers elect no leader. */
function bootstrapCause(
  c: Case,
  datacenter: string,
  servers: readonly Server[],
  witness: Agent,
): Cause | undefined {
  const up = servers.filter(({ isUp }) => isUp);
  const common = { datacenter, nodes: up.map(({ node }) => node), explains: ofServers(c, datacenter) };
  const evidence = [
    ...unusedStores(up),
    ...up.map(({ node, expect, agent = witness }) =>
      saw(agent, `${node}: bootstrap_expect = ${expect ?? '?'}`),
    ),
  ];
  const expected = [...new Set(up.flatMap(({ expect }) => expect || []))];
  const [wanted] = expected;
  if (up.some(({ expect }) => expect === undefined)) return undefined;
  if (expected.length > 1)
    return {
      ...common,
      code: 'bootstrap-mismatch',
      message: msg`the servers of ${datacenter} elect no leader: their bootstrap_expect differs (${expected.sort()})`,
      evidence,
    };
  // The server that has the setting may be the one that is down.
  if (wanted === undefined)
    return servers.some(({ isUp, expect }) => !isUp && expect !== 0)
      ? undefined
      : {
          ...common,
          code: 'bootstrap-missing',
          message: msg`the servers of ${datacenter} elect no leader: none has bootstrap_expect`,
          evidence,
        };
  const unnamed = c.causes.filter(({ datacenter: own }) => own === '').length;
  if (up.length + unnamed + servers.filter(({ isUp, node }) => !isUp && isBlamed(c, node)).length >= wanted)
    return undefined;
  const clients = c.agents.filter((one) => one.datacenter === datacenter && one.responds && !one.isServer);
  const skipped = clients.flatMap(({ host, seen }) =>
    (visibleIn(seen.log) ?? [])
      .filter(({ text }) => text.includes('skipping file'))
      .slice(-1)
      .map(({ at, text }) => observed(host, at, text)),
  );
  const names = clients.slice(0, 3).map(({ node }) => node);
  if (clients.length > 0 && clients.length + up.length === wanted)
    return {
      ...common,
      code: 'bootstrap-unmet',
      message: msg`${datacenter} waits for ${wanted} servers before its first election, but ${names} started in client mode`,
      nodes: [...common.nodes, ...names],
      targets: names,
      evidence: [
        ...skipped,
        ...clients.slice(0, 3).map((one) => saw(one, `${one.node}: server = false`)),
        ...evidence,
      ],
      next: msg`Set server = true for ${names}, in a file that ends with .hcl or .json, and restart.`,
    };
  return {
    ...common,
    code: 'bootstrap-unmet',
    // The other servers may have a leader without this one.
    message: plural(
      up.length,
      msg`${common.nodes} knows no Raft peers, and sees no other server of ${datacenter}: it waits for ${wanted} servers`,
      msg`${common.nodes} know no Raft peers, and see no further server of ${datacenter}: they wait for ${wanted} servers`,
    ),
    evidence,
  };
}

/** Explains why servers with Raft data elect no leader. */
function quorumCause(
  c: Case,
  datacenter: string,
  servers: readonly Server[],
  witness: Agent,
  peers: readonly string[],
): Cause | undefined {
  const serverOf = (peer: string): Server | undefined =>
    servers.find(({ place }) => place === serverAt(peer)) ??
    servers.find(({ agent, isUp }) => agent !== undefined && !isUp && isOnHost(agent, addressOf(peer)));
  const hasData = ({ agent }: Server): boolean => agent === undefined || peersOf(agent)?.length !== 0;
  const absent = peers.filter((peer) => !serverOf(peer)?.isUp);
  const ofAll = ofServers(c, datacenter);
  const common = {
    datacenter,
    evidence: [
      saw(witness, msg`its Raft peers are ${peers}`),
      ...quoted(witness, /requestVote|aborting election/),
    ],
    explains: (problem: Case['problems'][number]) =>
      ofAll(problem) ||
      (/^node-(failed|left|missing)$/.test(problem.code) &&
        absent.some((peer) => [serverAt(peer), serverOf(peer)?.node].includes(problem.node))),
  };
  const moved = servers.filter(({ isUp, agent }) => isUp && agent !== undefined && hasMoved(agent));
  // A server that was removed is not among its own peers either.
  if (moved.length > 0 && absent.some((peer) => serverOf(peer) === undefined))
    return {
      ...common,
      code: 'peer-address-changed',
      message: msg`Raft knows ${moved.map(({ node }) => node)} only by old addresses, so ${datacenter} elects no leader`,
      nodes: moved.map(({ node }) => node),
      targets: absent,
      evidence: [
        ...common.evidence,
        ...moved.map(({ node, place, agent = witness }) => saw(agent, msg`${node} advertises ${place}`)),
      ],
    };
  const { needed } = quorumOf(peers.length);
  const wiped = servers.filter(
    (one) => one.isUp && !hasData(one) && peers.some((peer) => serverOf(peer) === one),
  );
  if (peers.length - absent.length >= needed)
    return peers.length - absent.length - wiped.length >= needed
      ? undefined
      : {
          ...common,
          code: 'server-data-lost',
          message: msg`${wiped.map(({ node }) => node)} lost their Raft data, and the other servers of ${datacenter} are too few for a leader`,
          nodes: wiped.map(({ node }) => node),
          targets: peers.filter((peer) => wiped.some((one) => one === serverOf(peer))),
          evidence: [...unusedStores(wiped), ...common.evidence],
        };
  const isAtFault = (peer: string): boolean => isBlamed(c, serverOf(peer)?.node ?? serverAt(peer));
  const isOutOfReach = (peer: string): boolean =>
    c.causes.some(
      ({ code, node }) => code === 'host-unreachable' && node === (serverOf(peer)?.node ?? serverAt(peer)),
    );
  // An unreachable host has no repair of its own, so it counts if repairing the other servers would not restore quorum.
  const mayBeLost = absent.filter((peer) => !isAtFault(peer) || isOutOfReach(peer));
  const unexplained =
    peers.length - mayBeLost.length < needed ? mayBeLost : absent.filter((peer) => !isAtFault(peer));
  if (unexplained.length === 0) return undefined;
  const failed = unexplained.flatMap((peer) => serverOf(peer)?.node ?? []);
  const counts = msg`${peers.length - absent.length} of its ${peers.length} Raft peers are up, and it needs ${needed}`;
  if (failed.length === unexplained.length)
    return {
      ...common,
      code: 'servers-down',
      message: msg`${datacenter} has no leader, because ${failed} failed: ${counts}`,
      nodes: failed,
      targets: unexplained,
    };
  const stale = unexplained.filter((peer) => serverOf(peer) === undefined);
  return {
    ...common,
    code: 'stale-peer',
    // A server that has restarted does not list members that are down.
    ...(c.evidence.inspection.target !== 'document' && { likely: true }),
    message: msg`${datacenter} has no leader, because Raft still counts ${stale}, where no member is: ${counts}`,
    targets: stale,
  };
}

/** Gossip lists a lost server as alive for a while, above all on a lone survivor. Raft's requests to it fail at once. */
function isJustLost({ causes, agents }: Case, { node, place }: Server): boolean {
  const isUnanswered = (text: string): boolean =>
    /failed to (make requestVote RPC|heartbeat to|appendEntries to)/.test(text) &&
    text.split(/[\s="{}]+/).some((word) => /:\d+$/.test(word) && serverAt(word) === place);
  return (
    causes.some((one) => one.code === 'host-unreachable' && one.node === node) &&
    agents.some(
      ({ recent }) =>
        recent.some(({ text }) => isUnanswered(text)) &&
        // If gossip suspects nobody, only the RPC port may be blocked.
        recent.some(({ text }) => /memberlist: Suspect /.test(text)),
    )
  );
}

function leaderless(c: Case, { name }: LiveDatacenter): Cause | undefined {
  const agents = c.agents.filter(({ datacenter, responds }) => datacenter === name && responds);
  const [first] = agents;
  if (first === undefined || !hasOutage(c, name) || agents.some(({ leader }) => leader)) return undefined;
  const isMisplaced = ({ node }: Agent): boolean =>
    c.causes.some((one) => one.code === 'datacenter-mismatch' && one.node === node);
  if (agents.every(isMisplaced)) return undefined;
  const servers = serversOf(c, name).map((one) => (isJustLost(c, one) ? { ...one, isUp: false } : one));
  if (!servers.some(({ isUp }) => isUp)) {
    const down = servers.flatMap(({ node }) => (isBlamed(c, node) ? [] : node));
    if (!openProblems(c).some(ofServers(c, name)) && servers.length > 0) return undefined;
    const common = {
      datacenter: name,
      explains: (problem: Case['problems'][number]) =>
        ofServers(c, name)(problem) || ofNodes(c, name, down)(problem),
    };
    if (down.length > 0)
      return {
        ...common,
        code: 'servers-down',
        message: msg`all servers of ${name} have failed: ${down}`,
        nodes: down,
        evidence: [saw(first, msg`it has no living server among its members`)],
      };
    if (
      first.members === undefined ||
      c.causes.some(({ datacenter }) => datacenter === name || datacenter === '')
    )
      return undefined;
    return {
      ...common,
      code: 'no-servers',
      message: msg`${name} has no server: all its agents are clients`,
      evidence: [saw(first, msg`it has no living server among its members`)],
    };
  }
  // A client forwards the question to a server.
  const witnesses = agents
    .filter((agent) => peersOf(agent) !== undefined)
    .sort((a, b) => (peersOf(b)?.length ?? 0) - (peersOf(a)?.length ?? 0));
  const [witness] = witnesses;
  const peers = witness && peersOf(witness);
  if (witness === undefined || peers === undefined) return undefined;
  return peers.length === 0
    ? bootstrapCause(c, name, servers, witness)
    : quorumCause(c, name, servers, witness, peers);
}

/** Needs no token: servers name their leader and peers to anyone. */
const split: CauseRule = (c) =>
  eachPool(c).map((pool) => {
    const leaders = [
      ...groupBy(
        pool.filter(({ isServer, leader }) => isServer && leader),
        ({ leader }) => leader,
      ).values(),
    ].map(([one]) => one);
    const raftOf = (agent: Agent) => ({ leader: agent.leader, peers: peersOf(agent) });
    const sides = leaders.filter((a) => leaders.some((b) => areSplit(raftOf(a), raftOf(b))));
    const datacenter = pool[0]?.datacenter ?? '';
    const reported = c.problems.find((one) => one.code === 'split-servers' && one.datacenter === datacenter);
    const nodes =
      sides.length > 0
        ? sides.map(({ node }) => node)
        : (c.datacenters.find(({ name }) => name === datacenter)?.nodes ?? []).flatMap(({ leader, name }) =>
            leader ? name : [],
          );
    if (sides.length === 0 && reported === undefined) return undefined;
    const ofSides = ofNodes(c, datacenter, pool.map(({ node }) => node).concat(nodes));
    const flagged = serversOf(c, datacenter).filter(({ expect, isUp }) => isUp && expect === 1);
    return {
      datacenter,
      code: 'split-servers',
      message:
        reported?.message ??
        msg`${datacenter} is split into ${sides.length} clusters with different data: those of ${nodes}`,
      nodes,
      evidence: [
        ...sides.map((agent) =>
          saw(
            agent,
            msg`its leader is ${agent.leader ?? ''}, and its Raft peers are ${peersOf(agent) ?? []}`,
          ),
        ),
        ...flagged.map(({ node, agent }) =>
          observed(agent?.host ?? pool[0]?.host ?? '', c.at, msg`${node} is in bootstrap mode`),
        ),
      ],
      next: reported?.hint,
      explains: (problem) => problem === reported || ofSides(problem),
    };
  });

export const SPLIT_RULES = [split];
export const RAFT_RULES: readonly CauseRule[] = [(c) => c.datacenters.map((live) => leaderless(c, live))];
