/** Servers that were declared lost in a recovery and have returned with their old data. */

import { desiredNodes } from '../../desired/index.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../desired/labels.js';
import type { DesiredNode } from '../../desired/types.js';
import { msg, suggest } from '../../text/index.js';
import { placedHosts } from '../../topology/index.js';
import type { Topology } from '../../topology/types.js';
import { addressOf, sameAddress } from '../../values/index.js';
import { lastSteps, type PlanBuilder } from '../builder.js';
import type { AgentFacts, Facts } from '../facts.js';
import { changeableBlockers } from '../host/issues.js';
import { addVolumeRemoval } from '../host/removal.js';
import { dataVolumeOf } from '../server-data.js';
import type { PlanIssue } from '../types.js';
import { disruptionsOf } from './disruption.js';
import { formerHosts } from './former-hosts.js';
import { hasReturned, type Returned, returnedServers, WIPE_HINT } from './gone.js';
import { lastDataOf } from './last-data.js';
import { addLeave } from './leaving.js';
import { reportPeerLists } from './peer-lists.js';
import { reportSplits, splitsOf } from './split.js';
import { addRemoval } from './steps.js';

/** Returns the hosts of the returned servers whose datacenter has no working leader. */
const disruptingHosts = (topology: Topology, facts: Facts): ReadonlySet<string> =>
  new Set(disruptionsOf(topology, facts).flatMap(({ returned }) => returned.map(({ host }) => host)));

const lastDataHosts = (topology: Topology, facts: Facts): ReadonlySet<string> =>
  new Set(lastDataOf(topology, facts).flatMap(({ returned }) => returned.map(({ host }) => host)));

/**
 * Reports the returned servers, and any second set of servers, in an apply. One on a host without a node is removed like any former node;
 * a returned server on a node's host blocks the plan, which would mistake it for that node. So does one that disrupts its datacenter,
 * or may have its last data.
 */
export function reportReturned(builder: PlanBuilder, topology: Topology, facts: Facts): void {
  const placed = placedHosts(topology);
  const disrupting = disruptingHosts(topology, facts);
  const last = lastDataHosts(topology, facts);
  reportPeerLists(builder, topology, facts);
  reportSplits(builder, splitsOf(topology.id, facts, placed));
  for (const { gone, facts: found, container } of returnedServers(topology, facts)) {
    const { host } = found;
    const removed = builder.steps.some(
      (step) =>
        step.host === host && step.action.kind === 'container-remove' && step.action.id === container.id,
    );
    const issue = { host, message: hasReturned(gone) };
    const blocks = placed.has(host) || disrupting.has(host) || last.has(host);
    if (removed && !blocks)
      builder.issue({
        ...issue,
        severity: 'confirm',
        code: 'returned-removed',
        hint: msg`Apply the document to stop it and remove it from ${host}${suggest('apply')}.`,
      });
    else
      builder.issue({
        ...issue,
        severity: blocks ? 'blocker' : 'warning',
        code: 'returned',
        hint: WIPE_HINT,
      });
  }
}

/** Returns the named volume that Raftyard created for a returned server; undefined if it has none. */
function volumeOf(
  { facts: { volume }, container }: Omit<Returned, 'gone'>,
  clusterId: string,
): string | undefined {
  const mounted = dataVolumeOf(container);
  if (volume !== undefined && volume.name === mounted)
    return volume.labels[CLUSTER_LABEL] === clusterId ? mounted : undefined;
  // Preflight reads only the volume of the node that the host has now.
  return mounted === `raftyard-${clusterId.slice(0, 8)}-${container.labels[NODE_LABEL]}`
    ? mounted
    : undefined;
}

/**
 * Adds the steps that delete the container and the data of a server.
 * @param node the server, on the host where it is
 * @param leavesFrom datacenter that may have re-added it; undefined: it is only stopped, because its name may belong to another agent now
 * @returns the last step's ID
 */
export function addWipe(
  builder: PlanBuilder,
  node: DesiredNode,
  returned: Omit<Returned, 'gone'>,
  leavesFrom: string | undefined,
  needs: readonly string[],
): readonly string[] {
  const { facts, container } = returned;
  const { node: name, advertise: address } = node;
  const lane = builder.lane(node);
  if (leavesFrom !== undefined) {
    const at = { node, facts, container };
    const member = { name, address, datacenter: leavesFrom, server: true, alive: true, moved: false, at };
    addLeave(builder, member, [], needs);
  }
  addRemoval(lane, container, {
    risk: 'high',
    note: msg`Its anonymous volumes are deleted with it.`,
    needs: leavesFrom === undefined ? needs : [],
  });
  const volume = volumeOf(returned, node.clusterId);
  if (volume !== undefined) addVolumeRemoval(lane, facts, volume, 'server');
  return lane.last === undefined ? [] : [lane.last];
}

/**
 * Asks to confirm a wipe, or blocks it if Raftyard did not create the container.
 * @param node undefined if the cluster has never had a node on that host
 * @returns whether the container is Raftyard's
 */
export function confirmWipe(
  builder: PlanBuilder,
  node: DesiredNode | undefined,
  { facts, container }: Omit<Returned, 'gone'>,
  issue: Pick<PlanIssue, 'code' | 'message' | 'hint'>,
): node is DesiredNode {
  const { host } = facts;
  if (node === undefined || container.labels[CLUSTER_LABEL] !== node.clusterId) {
    const hint = msg`Raftyard did not create ${container.name}: stop it, and delete raft, serf and node-id in its data directory yourself.`;
    builder.issue({ ...issue, severity: 'blocker', host, hint });
    return false;
  }
  builder.issue({ ...issue, severity: 'confirm', host });
  for (const blocker of changeableBlockers(node, facts)) builder.issue(blocker);
  return true;
}

const counts = ({ peers, members = [] }: AgentFacts, address: string): boolean =>
  peers.some((peer) => sameAddress(addressOf(peer), address)) ||
  members.some((member) => member.alive && sameAddress(member.address, address));

/**
 * Adds the steps that wipe all returned servers, on any host of the document, after the plan's earlier steps.
 * Those that the cluster may have re-added leave one at a time. Those that may have the last data are kept.
 * @param mayHaveRejoined false if the recovered servers have not formed their cluster yet
 * @returns whether there are any
 */
export function addWipes(
  builder: PlanBuilder,
  topology: Topology,
  facts: Facts,
  mayHaveRejoined = true,
): boolean {
  const returned = returnedServers(topology, facts);
  const nodes = desiredNodes(topology);
  const former = formerHosts(topology, facts).map(({ node }) => node);
  const led = nodes.flatMap(({ host }) => {
    const found = facts[host];
    const agent = found?.reachable === true ? found.agent : undefined;
    return agent === undefined || agent.leader === '' || returned.some((one) => one.facts === found)
      ? []
      : [agent];
  });
  const disrupting = disruptingHosts(topology, facts);
  const earlier = lastSteps(builder);
  const last = lastDataHosts(topology, facts);
  const wiped = returned.filter((one) => !last.has(one.facts.host));
  let turn = earlier;
  for (const one of wiped) {
    const { gone, container } = one;
    const { host } = one.facts;
    const placed = nodes.find((node) => node.host === host);
    const there = placed ?? former.find((node) => node.host === host);
    const node = there && { ...there, node: container.labels[NODE_LABEL] ?? there.node };
    const hint = msg`Its container and its data are deleted.`;
    if (!confirmWipe(builder, node, one, { code: 'returned', message: hasReturned(gone), hint })) continue;
    // With its name and address still in the document, it can rejoin at any moment.
    const expected = placed?.node === node.node ? placed.datacenter : undefined;
    const cluster = led.find((agent) => agent.datacenter === expected || counts(agent, node.advertise));
    const leavesFrom = mayHaveRejoined && !disrupting.has(host) ? cluster?.datacenter : undefined;
    if (leavesFrom === undefined) addWipe(builder, node, one, undefined, earlier);
    else turn = addWipe(builder, node, one, leavesFrom, turn);
  }
  return wiped.length > 0;
}
