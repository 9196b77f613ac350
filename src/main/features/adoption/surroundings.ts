/** Finds what an old agent takes from its host, and how its container keeps that. Changes nothing. */
import type { Loss } from '../../../shared/plan/adoption/losses.js';
import type { DocumentKeys, OldAgent } from '../../../shared/plan/adoption/types.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import type { Topology } from '../../../shared/topology/index.js';
import type { RunningAgent } from '../../cluster/discovery/discovery.js';
import type { HostConnection } from '../../host/types.js';

interface Surroundings {
  readonly nodeKeys?: DocumentKeys;
  readonly clusterKeys?: DocumentKeys;
  /** Further fields of the agent's record. */
  readonly record?: Partial<OldAgent>;
  readonly issues?: readonly PlanIssue[];
  readonly losses?: readonly Loss[];
  /** Settings and container options that are kept after all, as the plan would name them. */
  readonly kept?: readonly string[];
}

/** @throws Refusal */
export async function surroundingsOf(
  _topology: Topology,
  _inspected: { readonly connection: HostConnection; readonly agent: RunningAgent },
  _described: OldAgent,
): Promise<Surroundings> {
  return await Promise.resolve({});
}
