/** Agents that join while others move into or out of the tunnel. A new host cannot reach the addresses that those give up. */

import type { DesiredNode } from '../../desired/types.js';
import { msg, nameList } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import { type Draft, nodeWorkOf } from '../draft.js';
import type { ReachableFacts } from '../facts.js';
import type { NodeWork } from '../host/work.js';
import { runsServer } from '../server-data.js';
import type { Step } from '../types.js';
import { formerAddress } from './addresses.js';

export const hasOrGetsTunnel = (node: DesiredNode, facts: ReachableFacts): boolean =>
  node.tunnel !== undefined || facts.tunnel?.installed !== undefined;

const moves = ({ node, facts, existing, need }: NodeWork): boolean =>
  need === 'replace' && formerAddress(node, existing) !== undefined && hasOrGetsTunnel(node, facts);

const wasServer = ({ existing }: NodeWork): boolean => existing !== undefined && runsServer(existing);

/** Returns the agents of a datacenter that are new, unlike one that has lost only its container. */
function joinersIn(works: readonly NodeWork[]): NodeWork[] {
  const agents = works.flatMap(({ facts }) => facts.agent ?? []);
  const members = new Set(agents.flatMap((agent) => (agent.members ?? []).map(({ name }) => name)));
  const containers = works.filter(wasServer).length;
  const lacksVoter = agents.some(({ peers }) => peers.length > containers);
  const isNew = ({ node }: NodeWork): boolean =>
    !members.has(node.node) || (node.role === 'server' && !lacksVoter);
  return works.filter((work) => work.need === 'run' && isNew(work));
}

/** Returns the servers of a datacenter that start only after the others have moved. */
export const lateServersIn = (works: readonly NodeWork[]): NodeWork[] =>
  works.some(moves) ? joinersIn(works).filter(({ node }) => node.role === 'server') : [];

const isServerMove = ({ action }: Step): boolean =>
  action.kind === 'container-replace' && action.from !== undefined;

/** Returns the nodes that a plan has ordered by {@link lateServersIn}. */
export function lateNodesIn(steps: readonly Step[]): string[] {
  const ids = steps.filter(isServerMove).map(({ id }) => id);
  const isLate = ({ action, needs }: Step): boolean =>
    action.kind === 'container-run' && needs.some((id) => ids.includes(id));
  return steps.filter(isLate).flatMap(({ node }) => node ?? []);
}

/** Returns a test for the steps that stop a moving server and start it again. */
export function isOfServerMove(steps: readonly Step[]): (step: Step) => boolean {
  const moving = new Set(steps.filter(isServerMove).map(({ node }) => node));
  return (step) =>
    isServerMove(step) ||
    (moving.has(step.node) && (step.action.kind === 'leave' || step.turn !== undefined));
}

/** That order suffices only if servers alone move, in one datacenter that none leaves. */
export function tunnelMoveIssues(builder: PlanBuilder, draft: Draft): void {
  const movers = nodeWorkOf(draft).filter(moves);
  const joiners = draft.datacenters.flatMap(({ works }) => joinersIn(works));
  const areOnlyServers = movers.every((work) => wasServer(work) && work.node.role === 'server');
  const canBeOrdered =
    areOnlyServers && draft.datacenters.length === 1 && draft.membership.leaving.length === 0;
  if (movers.length === 0 || joiners.length === 0 || canBeOrdered) return;
  builder.issue({
    severity: 'blocker',
    code: 'tunnel-move-first',
    message: msg`These hosts cannot join while this cluster changes its tunnel: ${nameList(joiners.map(({ node }) => node.host))}`,
    hint: msg`Apply the change of the tunnel by itself, and the changes of the nodes afterwards.`,
  });
}
