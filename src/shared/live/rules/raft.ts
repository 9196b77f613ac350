/** Rules on the leader and the voters. */
import type { Gap } from '../../reading.js';
import { asNode, msg, suggest } from '../../text/index.js';
import { isWorking } from '../datacenter.js';
import { answers, type Evidence, failureOf, PENDING } from '../evidence.js';
import { bestReading, leaderIn } from '../merge.js';
import { problem } from '../problems.js';
import { membersOf } from '../sight.js';
import type { LiveProblem } from '../types.js';
import { type DatacenterScope, eachDatacenter, rule, wholeCluster } from './rule.js';

const unknownState = (datacenter: string, of: string, { reason, hint }: Gap) =>
  problem('stale', { datacenter }, msg`the state of ${of} is unknown: ${reason}`, hint);

/** Returns the leader if it responds and reports itself as leader. */
export const confirmedLeader = ({ seen, live }: DatacenterScope): string | undefined =>
  seen.servers.find((view) => view.node === live.leader && leaderIn(view) !== '')?.node;

/** Returns the missing voters of a datacenter that has lost quorum, and the remedies, least invasive first. */
function quorumLoss(
  { live: { name, leader, quorum, raft, nodes }, place }: DatacenterScope,
  { offers }: Evidence,
): LiveProblem | undefined {
  if (leader !== null || quorum === null || quorum.alive >= quorum.needed) return undefined;
  const { alive, voters, needed } = quorum;
  const missing = (raft ?? []).flatMap(({ voter, node }) =>
    voter && !isWorking(nodes.find((one) => one.name === node)) ? node : [],
  );
  return problem(
    'quorum-lost',
    place,
    msg`${name} has lost quorum: ${alive} of ${voters} voters are alive, and Consul needs ${needed} for a leader. Missing: ${asNode(missing)}`,
    offers.agents
      ? msg`Start their hosts, and apply the document to start stopped agents${suggest('apply')}. If you cannot reach them, first check on their hosts that they do not run: they may have a leader of their own. Only if they are permanently lost: recover the remaining servers with their data${suggest('recover')}, or restore a snapshot into a new cluster.`
      : msg`Start these servers.`,
  );
}

export const RAFT_RULES = [
  rule({
    subject: msg`the leader`,
    codes: ['stale'],
    over: wholeCluster,
    needs: () => ({}),
    check: (_, __, cluster) => {
      const { name, address, datacenters } = cluster.evidence;
      if (address?.agent.state === 'unavailable' && !datacenters[0]?.servers.some(answers))
        return [unknownState(datacenters[0]?.name ?? '', name, address.agent.gap)];
      return eachDatacenter(cluster).map(({ seen, live, place }) => {
        if (live.staleSince === null) return undefined;
        const failure = seen.planned === null ? failureOf(seen.servers[0]?.leader ?? PENDING) : undefined;
        return failure === undefined
          ? problem('stale', place, msg`no server of ${live.name} responds, so its leader is unknown`)
          : unknownState(live.name, live.name, failure);
      });
    },
  }),
  rule({
    subject: msg`the leader`,
    codes: ['quorum-lost', 'leader-disputed', 'no-leader'],
    over: eachDatacenter,
    needs: ({ seen }) => ({ leader: bestReading(seen, ({ leader }) => leader) }),
    check: (_, scope, { evidence }) => {
      const { seen, live, place } = scope;
      const loss = quorumLoss(scope, evidence);
      if (loss !== undefined) return [loss];
      const reported = new Set(seen.servers.filter(answers).map(leaderIn));
      // A server that reports no leader does not dispute a confirmed one; it has a problem of its own.
      if (confirmedLeader(scope) !== undefined) reported.delete('');
      if (reported.size > 1 || live.nodes.filter(({ leader }) => leader).length > 1)
        return [
          problem(
            'leader-disputed',
            place,
            msg`the responding servers of ${live.name} do not agree on a leader`,
          ),
        ];
      return [
        live.leader === null &&
          problem('no-leader', place, msg`${live.name} has no leader: Consul rejects writes`),
      ];
    },
  }),
  rule({
    subject: msg`voters`,
    codes: ['quorum-at-risk', 'not-a-voter'],
    essential: (datacenter) => msg`the voters of ${datacenter} cannot be read`,
    over: eachDatacenter,
    needs: ({ seen, current }) => ({ raft: current(bestReading(seen, ({ raft }) => raft)) }),
    check: (_, { seen, live: { name, leader, quorum, nodes }, place }) => [
      leader !== null &&
        quorum?.tolerates === 0 &&
        quorum.voters > 1 &&
        // Two hosts cannot have a third server, so there is nothing to repair.
        Math.max(nodes.length, quorum.voters) > 2 &&
        problem('quorum-at-risk', place, msg`${name}: losing one more server stops writes`),
      ...nodes
        .filter(
          ({ inTopology, status, role, voter }) =>
            inTopology && status === 'alive' && role === 'server' && voter === false,
        )
        .map(({ name: node }) => ({
          ...problem(
            'not-a-voter',
            { ...place, node },
            msg`${asNode(node)} is not a voter`,
            msg`New servers become voters after about ten seconds.`,
          ),
          // Unless a document says that it should vote, it may be a read replica.
          ...(seen.planned === null ? { severity: 'warning' as const } : {}),
        })),
    ],
  }),
  rule({
    subject: msg`voters`,
    codes: ['node-missing'],
    over: eachDatacenter,
    needs: ({ seen, current }) => ({
      raft: current(bestReading(seen, ({ raft }) => raft)),
      members: membersOf(seen),
    }),
    check: (_, { seen, live: { raft, nodes }, place }) =>
      (raft ?? []).map(
        ({ node }) =>
          !seen.planned?.some(({ name }) => name === node) &&
          !nodes.some(({ name, status }) => name === node && status !== 'left') &&
          problem(
            'node-missing',
            { ...place, node },
            msg`${asNode(node)} is in the Raft configuration, but is not a member of the cluster`,
          ),
      ),
  }),
  rule({
    subject: msg`autopilot`,
    codes: ['autopilot-unhealthy', 'quorum-at-risk'],
    over: eachDatacenter,
    needs: ({ seen, current }) => ({ unhealthy: current(seen.autopilot) }),
    check: ({ unhealthy }, { place }) => {
      const names = unhealthy.flatMap(({ name, lasts, cutOff }) => (cutOff && !lasts ? [] : name));
      return [
        names.length > 0 &&
          problem(
            'autopilot-unhealthy',
            place,
            msg`autopilot reports ${place.datacenter} as unhealthy: ${asNode(names)}`,
            msg`A server that lags behind the leader can give outdated answers, so DNS may still list instances that have stopped.`,
          ),
      ];
    },
  }),
  rule({
    subject: msg`autopilot`,
    codes: ['not-joined'],
    over: eachDatacenter,
    needs: ({ seen, current }) => ({ unhealthy: current(seen.autopilot) }),
    check: ({ unhealthy }, { live, place }) =>
      unhealthy.map(
        ({ name: node, cutOff }) =>
          cutOff &&
          // The rules on members judge a server that has failed, or that was asked itself.
          live.nodes.some(
            ({ name, status, voter, reachable }) =>
              name === node && status === 'alive' && voter && reachable === null,
          ) &&
          problem(
            'not-joined',
            { ...place, node },
            msg`${asNode(node)} is a voter, but has had no contact with the leader for at least two minutes`,
            msg`Its answers are outdated, or fail. Check its log, its certificate, and port 8300/tcp between the servers.`,
          ),
      ),
  }),
];
