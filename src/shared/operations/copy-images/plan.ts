/** Plans image distribution only, so that every host has the image before the first agent is stopped. */

import { PlanBuilder } from '../../plan/builder.js';
import { desiredOn } from '../../plan/discovered.js';
import type { Facts } from '../../plan/facts.js';
import { addImage, archiveBlocker, imageBlocker, pullWarning } from '../../plan/host/image.js';
import { changeableBlockers, unreachableHost } from '../../plan/host/issues.js';
import { whileUnmanaged } from '../../plan/not-managed.js';
import type { PlanOptions } from '../../plan/options.js';
import { finishPlan } from '../../plan/plan.js';
import type { Plan } from '../../plan/types.js';
import { msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';

/**
 * Plans to pull or load the document's image on every host with a node. An unreachable client is skipped; an unreachable server blocks the
 * plan, because the others would move to a version that it could not upgrade to.
 */
export function planImages(
  topology: Topology,
  facts: Facts,
  { archive = false, archiveKnown }: Pick<PlanOptions, 'archive' | 'archiveKnown'> = {},
): Plan {
  const blocked = whileUnmanaged(topology);
  if (blocked !== undefined) return finishPlan('apply', topology, facts, blocked);
  const builder = new PlanBuilder();
  const nodes = desiredOn(topology, facts);
  for (const node of nodes) {
    const { host } = node;
    const found = facts[host];
    if (found?.reachable !== true && node.role === 'client') {
      builder.issue(unreachableHost(host, found));
      continue;
    }
    if (found?.reachable !== true || found.docker === undefined) {
      const why = found?.reachable === true ? found.dockerProblem?.message : found?.error.message;
      builder.issue({
        severity: 'blocker',
        code: 'image-nowhere',
        host,
        message: msg`${host} cannot get the image: ${why ?? msg`no host information`}`,
        hint: msg`Every host must have the image before the first agent is stopped. Restore the host, or remove its node from the document.`,
      });
      continue;
    }
    for (const issue of changeableBlockers(node, found)) builder.issue(issue);
    const blocker = imageBlocker(node, found, archive);
    if (blocker !== null) builder.issue(blocker);
    else addImage(builder.lane(node), { facts: found, node, archive });
  }
  for (const issue of [pullWarning(nodes, facts, archive), archiveBlocker(nodes, facts, archiveKnown)])
    if (issue !== null) builder.issue(issue);
  return finishPlan('apply', topology, facts, builder);
}
