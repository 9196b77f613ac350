/** Locks the hosts, plans and applies: only a plan made under the lock is run. */

import { RaftyardError } from '../../../shared/errors.js';
import { sharedMachines } from '../../../shared/plan/index.js';
import { serverHosts } from '../../../shared/plan/lineage/find.js';
import type { Plan } from '../../../shared/plan/types.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { applyPlan, lockedHosts } from '../apply/index.js';
import type { Baseline } from '../lineage/check.js';
import type { ApplyOptions, ApplySummary, UseCaseContext } from '../types.js';
import { HostLocks } from './locks.js';

export interface LockedRun extends ApplyOptions {
  /** Runs preflight with the given context, and plans. */
  readonly plan: (
    context: UseCaseContext,
  ) => Promise<
    Pick<ApplyOptions, 'request'> & { readonly plan: Plan; readonly baseline?: Baseline | undefined }
  >;
  /**
   * The plan that was shown and approved; planning under the lock must produce the same plan. Undefined if approval was given in advance:
   * the hosts are then inspected only once.
   */
  readonly agreed?: Plan;
  /** The hosts to lock, for a run that needs no revision and no working directory. */
  readonly hosts?: readonly string[] | undefined;
  /** Called with the plan before its first step; returns false to apply nothing. */
  readonly begin: (plan: Plan) => Promise<boolean>;
}

/**
 * Locks the hosts, runs preflight and applies the resulting plan. Locks the servers' hosts and those that the agreed plan changes, or without one every host
 * with a node; each host is locked before it is inspected. A host that cannot be reached or locked does not fail the others. The locks are
 * always released.
 *
 * @returns null if `begin` returns false
 * @throws RaftyardError blocked for two agents on one machine; lock-held; plan-outdated if the new plan differs from the agreed one; blocked, conflict
 */
export function applyUnderLock(
  topology: Topology,
  context: UseCaseContext,
  run: LockedRun & { readonly begin: (plan: Plan) => Promise<true> },
): Promise<ApplySummary>;
export function applyUnderLock(
  topology: Topology,
  context: UseCaseContext,
  run: LockedRun,
): Promise<ApplySummary | null>;
export async function applyUnderLock(
  topology: Topology,
  context: UseCaseContext,
  { plan: make, agreed, begin, hosts: only, ...options }: LockedRun,
): Promise<ApplySummary | null> {
  // Two entries for the same machine would share a working directory.
  const [shared] = sharedMachines(topology);
  if (shared !== undefined && only === undefined)
    throw new RaftyardError('blocked', shared.message, { host: shared.host, hint: shared.hint });
  const locks = new HostLocks(topology, context, options);
  // The servers' hosts have the revision: no other run may change it between the check and the last step.
  const hosts =
    agreed === undefined
      ? allNodes(topology).map(({ host }) => host.name)
      : [...lockedHosts(agreed), ...serverHosts(topology)];
  try {
    const { plan, baseline, request } = await make(locks.first(only ?? hosts));
    locks.refuseHeld();
    context.signal?.throwIfAborted();
    if (agreed !== undefined && plan.id !== agreed.id)
      throw new RaftyardError('plan-outdated', msg`the hosts have changed since the plan was created`, {
        hint: msg`Plan again, review the plan, and apply it.`,
      });
    if (!(await begin(plan))) return null;
    return await applyPlan(topology, plan, context, { ...options, locks, baseline, request, shown: agreed });
  } finally {
    await locks.release();
  }
}
