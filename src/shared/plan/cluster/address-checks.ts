/** Finds the nodes that get other addresses, and tests these before any agent is stopped. */

import { sourceOfRule } from '../../shell/firewall.js';
import { commandLine } from '../../shell/quote.js';
import { msg } from '../../text/index.js';
import { insideOf, LARGE_CLUSTER } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import { type Draft, nodeWorkOf } from '../draft.js';
import type { NodeWork } from '../host/work.js';
import { isSampled, samplesOf } from '../scale.js';
import type { StepKind } from '../types.js';
import type { AddressChange, AgentPath, ClosedSources } from './address-types.js';
import { addressChanges } from './addresses.js';

/** Steps that change what a host admits. */
const ADMITTING: ReadonlySet<StepKind> = new Set([
  'firewall-open',
  'firewall-enable',
  'firewall-disable',
  'api-guard',
]);

const isServer = ({ node }: NodeWork): boolean => node.role === 'server';

function pathBetween({ node: from }: NodeWork, { node: to }: NodeWork): AgentPath {
  const isWan = from.datacenter !== to.datacenter;
  return {
    from: from.host,
    host: to.host,
    address: isWan ? to.wanAddress : to.advertise,
    gossip: isWan ? 8302 : 8301,
    server: to.role === 'server',
  };
}

/** Returns the sources that a host's firewall and its guard stop admitting at the end of the plan. */
function closedSources({ node: { host }, ending, guard }: NodeWork): ClosedSources[] {
  const sourcesOf = (rules: readonly string[] = []): string[] =>
    rules.flatMap((one) => sourceOfRule(one) ?? []);
  const last = guard?.last?.private;
  const filters: [readonly string[], readonly string[]][] = [
    [sourcesOf(ending?.rules), sourcesOf(ending?.state.rules)],
  ];
  if (last !== undefined && last.consul.length > 0)
    filters.push([guard?.first?.private?.admitted ?? [], last.admitted]);
  return filters.flatMap(([before, after]) => {
    const stays = insideOf(after);
    const closed = [...new Set(before)].filter((source) => !stays(source));
    return closed.length === 0 ? [] : { host, closed, kept: [...new Set(after)].filter(insideOf(closed)) };
  });
}

/** Returns the changes of address by node. */
function movesOf(draft: Draft): Map<NodeWork, readonly AddressChange[]> {
  const { nodes, facts } = draft;
  // An unreachable host may have a server too.
  const deployed = nodes.filter(({ role, host }) => {
    const found = facts[host];
    return role === 'server' && (found?.reachable !== true || found.containers.length > 0);
  });
  return new Map(
    nodeWorkOf(draft).flatMap((work) => {
      const { node, existing, need } = work;
      if (need !== 'replace') return [];
      const isFederated = deployed.some(({ datacenter }) => datacenter !== node.datacenter);
      const changes = addressChanges(node, existing, isFederated);
      return changes.length === 0 ? [] : [[work, changes] as const];
    }),
  );
}

/** Returns a function that names the nodes with which a node must work at its new addresses. */
function peerFinder(draft: Draft, moves: ReadonlyMap<NodeWork, readonly AddressChange[]>) {
  const works = nodeWorkOf(draft);
  const failed = new Set(
    works.flatMap(({ node, facts }) =>
      (facts.agent?.members ?? []).flatMap(({ name, alive }) => (alive ? [] : `${name}.${node.datacenter}`)),
    ),
  );
  // A member that is cut off already, and stays so, must not keep another from moving.
  const counts = (work: NodeWork): boolean =>
    moves.has(work) || !failed.has(`${work.node.node}.${work.node.datacenter}`);
  const pools = new Map(draft.datacenters.map(({ name, works: own }) => [name, own.filter(counts)]));
  const samples = new Map(
    isSampled(draft.topology) ? [...pools.values()].flatMap((own) => [...samplesOf(own, isServer)]) : [],
  );
  const servers = works.filter(isServer).filter(counts);
  return (work: NodeWork): NodeWork[] => {
    const { datacenter, wanAddress } = work.node;
    const changes = moves.get(work) ?? [];
    const lan = (isServer(work) ? undefined : samples.get(work)) ?? pools.get(datacenter) ?? [];
    const movesInWan = isServer(work) && changes.some(({ to }) => to === wanAddress);
    return [
      ...(changes.some(({ key }) => key === 'advertise') ? lan.filter((one) => one !== work) : []),
      ...(movesInWan ? servers.filter(({ node }) => node.datacenter !== datacenter) : []),
    ];
  };
}

/**
 * Adds a test of each new address, after the firewalls and guards have admitted it.
 * @returns the datacenters with the changes of their nodes; no agent is stopped before all tests have passed
 */
export function addAddressChecks(builder: PlanBuilder, draft: Draft): Pick<Draft, 'datacenters' | 'saved'> {
  const moves = movesOf(draft);
  if (moves.size === 0) return { datacenters: draft.datacenters, saved: draft.saved };
  const peersOf = peerFinder(draft, moves);
  const peers = new Map([...moves.keys()].map((work) => [work, new Set(peersOf(work))]));
  const closedOn = new Map(nodeWorkOf(draft).map((work) => [work.node.host, closedSources(work)]));
  // Its failure names the cause better.
  const tunnelTests = builder.steps.flatMap(({ id, action }) => (action.kind === 'tunnel-check' ? id : []));
  const tests = [...peers].flatMap(([work, others]) => {
    const { node, host } = work.node;
    // The test of a peer that moves too has the way to that peer.
    const paths = [...others].flatMap((peer) => [
      pathBetween(peer, work),
      ...(peers.get(peer)?.has(work) === true ? [] : [pathBetween(work, peer)]),
    ]);
    if (paths.length === 0) return [];
    const addresses = [...new Set(paths.flatMap((path) => (path.host === host ? path.address : [])))];
    const closing = [...new Set(paths.map((path) => path.host))].flatMap((one) => closedOn.get(one) ?? []);
    return builder.add(
      host,
      { kind: 'address-check', addresses, paths, closing },
      {
        node,
        title: msg`Test the new address of ${node}`,
        before: msg`untested`,
        after: msg`TCP and UDP work in both directions at ${addresses}`,
        risk: 'none',
        note: msg`No agent is stopped unless this test passes.`,
        commands: [
          ...new Set(paths.map(({ address, gossip }) => commandLine(['nc', '-z', address, `${gossip}`]))),
        ],
        needs: [
          ...tunnelTests,
          ...[work, ...others].flatMap((one) =>
            builder
              .stepsOn(one.node.host)
              .flatMap(({ id, action }) => (ADMITTING.has(action.kind) ? id : [])),
          ),
        ],
      },
    );
  });
  const withMove = (work: NodeWork): NodeWork => {
    const changes = moves.get(work);
    return changes === undefined ? work : { ...work, move: { changes, tests } };
  };
  return {
    datacenters: draft.datacenters.map((one) => ({ ...one, works: one.works.map(withMove) })),
    saved: [...draft.saved, ...tests],
  };
}

/**
 * Adds the step in which a datacenter's only server finds its clients again after a change of its WAN address. It has forgotten them by
 * leaving, and they join only at their start. Gossip spreads the news from those that it reaches.
 */
export function addJoinOfClients(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  needs: readonly string[],
): string[] {
  const [server, ...others] = works.filter(isServer);
  const addresses = works
    .flatMap((work) => (isServer(work) ? [] : work.node.advertise))
    .slice(0, LARGE_CLUSTER);
  const isWanOnly = server?.move?.changes.every(({ key }) => key === 'advertiseWan') === true;
  if (!isWanOnly || others.length > 0 || addresses.length === 0) return [];
  const { host, node, container } = server.node;
  return [
    builder.add(
      host,
      { kind: 'join', addresses, again: true },
      {
        node,
        title: msg`Join the cluster as soon as the agent responds`,
        before: msg`agents not joined`,
        after: msg`one LAN gossip pool: ${addresses}`,
        risk: 'none',
        commands: [commandLine(['docker', 'exec', container.name, 'consul', 'join', ...addresses])],
        needs,
      },
    ),
  ];
}
