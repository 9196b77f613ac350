/** Adds to a plan what its steps will do to the cluster's applications. Reads nothing unless it interrupts agents or tightens ACLs. */
import { aclIssues } from '../../../../shared/plan/continuity/acl-issues.js';
import { interruptionsOf } from '../../../../shared/plan/continuity/interruptions.js';
import { departuresOf, lostServiceIssues } from '../../../../shared/plan/continuity/lost-services.js';
import { lockIssues, singleInstanceIssues } from '../../../../shared/plan/continuity/restart-issues.js';
import { tightenedNodes } from '../../../../shared/plan/continuity/tightening.js';
import { blockingIssues } from '../../../../shared/plan/index.js';
import type { Plan } from '../../../../shared/plan/types.js';
import { mapReading, visibleIn } from '../../../../shared/reading.js';
import { stopIfAborted } from '../../../lib/wait.js';
import { readDatacenter } from './datacenter.js';
import { readDenials } from './denials.js';
import type { Planning } from './types.js';

/** Returns the plan with further issues, and the same ID. @throws RaftyardError cancelled */
export async function withEffects(planning: Planning): Promise<Plan> {
  const { topology, facts, plan, context } = planning;
  const interruptions = interruptionsOf(topology, facts, plan);
  const tightened = tightenedNodes(topology, facts, plan);
  const departures = departuresOf(topology, facts, plan);
  const names = new Set([...interruptions.keys(), ...departures.keys()]);
  if (names.size + tightened.length === 0 || blockingIssues(plan).length > 0) return plan;
  const datacenters = await Promise.all(
    [...names].map(async (name) => {
      const departing = departures.get(name) ?? new Map<string, string>();
      const interrupted = new Map(interruptions.get(name));
      for (const node of departing.keys()) interrupted.set(node, 'leaves');
      const others = tightened.flatMap(({ node, datacenter }) => (datacenter === name ? node.name : []));
      const dependents = await readDatacenter(planning, name, interrupted, departing, others);
      return { name, interrupted, departing, ...dependents };
    }),
  );
  const { denied, unread } = await readDenials(planning, tightened);
  stopIfAborted(context);
  const issues = [
    ...datacenters.flatMap(({ name, interrupted, departing, services, sessions }) => [
      ...lostServiceIssues(
        name,
        departing,
        mapReading(services, ({ lost }) => lost),
      ),
      ...singleInstanceIssues(
        name,
        interrupted,
        mapReading(services, ({ singles }) => singles),
      ),
      ...lockIssues(name, interrupted, sessions),
    ]),
    ...aclIssues(
      topology,
      denied,
      datacenters.flatMap(({ sessions }) => visibleIn(sessions) ?? []),
    ),
    ...unread,
  ];
  return { ...plan, issues: [...plan.issues, ...issues] };
}
