/** Repairs the servers that returned ones have disrupted. */
import { lastSteps, type PlanBuilder } from '../../plan/builder.js';
import type { Disruption } from '../../plan/cluster/disruption.js';
import { addWipe, confirmWipe } from '../../plan/cluster/returned.js';
import { addQuorum } from '../../plan/cluster/steps.js';
import { desiredOn } from '../../plan/discovered.js';
import type { Facts } from '../../plan/facts.js';
import { isInspected } from '../../plan/host/containers.js';
import { type FoundServer, serversOn } from '../../plan/server-data.js';
import { commandLine } from '../../shell/quote.js';
import { msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { quorumOf } from '../../values/index.js';

function placesOf(topology: Topology, all: Facts, servers: readonly FoundServer[]) {
  return desiredOn(topology, all).flatMap((node) => {
    const container = servers.find(({ host }) => host === node.host)?.container;
    const facts = all[node.host];
    return container !== undefined && isInspected(facts) ? { node, container, facts } : [];
  });
}

/** Returns the servers with mixed data that can get intact data from another one. */
const replaceable = ({ current, mixed }: Disruption): readonly FoundServer[] =>
  current.some((one) => (one.agent?.peers.length ?? 0) > 0 && !mixed.includes(one)) ? mixed : [];

/** Wipes the servers with mixed data. That comes first, because under a new leader they look intact. */
export function addMixedWipes(
  builder: PlanBuilder,
  topology: Topology,
  facts: Facts,
  disruption: Disruption,
): void {
  const wipes = replaceable(disruption).length > 0;
  for (const { node, ...found } of placesOf(topology, facts, disruption.mixed)) {
    const issue = {
      code: 'returned-mixed',
      host: node.host,
      message: msg`A lost server may have overwritten part of the data of ${node.node}`,
      hint: wipes
        ? msg`Its container and its data are deleted, and an apply creates it again. Services that applications registered through its agent must be registered again.`
        : msg`No responding server has intact data. Afterwards, restore a snapshot from before the lost servers returned.`,
    } as const;
    if (!wipes) builder.issue({ ...issue, severity: 'confirm' });
    else if (confirmWipe(builder, node, found, issue)) addWipe(builder, node, found, undefined, []);
  }
}

/** Restarts the reverted servers that remain, after the plan's earlier steps, and waits for a leader if enough servers run. */
export function addReelection(
  builder: PlanBuilder,
  topology: Topology,
  facts: Facts,
  disruption: Disruption,
): void {
  const { current, reverted } = disruption;
  const remaining = (servers: readonly FoundServer[]) =>
    placesOf(
      topology,
      facts,
      servers.filter((one) => !replaceable(disruption).includes(one)),
    );
  const needs = lastSteps(builder);
  for (const { node, container } of remaining(reverted))
    builder.lane(node).add(
      { kind: 'container-restart', name: container.name, leaderless: true },
      {
        title: msg`Restart ${container.name}`,
        before: msg`may have loaded the old data of a lost server`,
        after: msg`reads its data from its own disk`,
        risk: 'medium',
        commands: [commandLine(['docker', 'restart', container.name])],
        needs,
      },
    );
  const running = remaining(current).filter(({ container }) => container.running);
  // The voters can include servers that an interrupted run has already wiped.
  const voters = current.find((one) => one.agent && !reverted.includes(one))?.agent?.peers ?? current;
  if (running.length > 0 && running.length >= quorumOf(voters.length).needed)
    addQuorum(builder, running, lastSteps(builder));
}

/** Reports the servers that may follow a returned leader besides their own. After the wipe, nothing shows that they did. */
export function reportUnwatched(builder: PlanBuilder, topology: Topology, facts: Facts): void {
  for (const { host, node } of serversOn(topology, facts)) {
    const found = facts[host];
    const gap = found?.reachable ? found.unread?.secondLeader : undefined;
    if (gap !== undefined)
      builder.issue({
        severity: 'warning',
        code: 'not-checked',
        host,
        message: msg`Could not check whether ${node} also follows a returned leader, which may have overwritten part of its data: ${gap.reason}`,
        hint: msg`Plan again before you continue, because this cannot be checked after the returned servers are wiped.`,
      });
  }
}
