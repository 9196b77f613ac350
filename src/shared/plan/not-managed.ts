/** Blocks plans for a document with agents that Raftyard only watches. */
import { ADOPT_HINT, unmanagedNodes } from '../availability.js';
import { type Message, msg } from '../text/index.js';
import type { Topology } from '../topology/types.js';
import { PlanBuilder } from './builder.js';
import { sharedMachines } from './document-issues.js';

/** Returns why Raftyard does not change these nodes, and what to do about it. */
export const notManaged = (
  topology: Topology,
  nodes: readonly string[],
): { readonly message: Message; readonly hint: Message } => ({
  message: msg`Raftyard does not manage ${nodes} yet: status, logs, snapshots and restarts work, but changes do not`,
  hint:
    sharedMachines(topology).length === 0
      ? ADOPT_HINT
      : msg`Agents that share a machine cannot be adopted. Create a new cluster with one agent on each machine, and restore a snapshot there.`,
});

/** Returns a plan's whole content if a node is not managed: one blocker, and no steps. */
export function whileUnmanaged(topology: Topology): PlanBuilder | undefined {
  const nodes = unmanagedNodes(topology);
  if (nodes.length === 0) return undefined;
  const builder = new PlanBuilder();
  builder.issue({ severity: 'blocker', code: 'not-managed', ...notManaged(topology, nodes) });
  return builder;
}
