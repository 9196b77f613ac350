/** The planning phase of the guard that follows the agents. The guard itself is set while a host is prepared. */

import type { PlanBuilder } from '../../../plan/builder.js';
import type { Draft } from '../../../plan/draft.js';
import { nodeWorkOf } from '../../../plan/draft.js';
import { traitsOf } from '../../../plan/step-kinds.js';
import { msg } from '../../../text/index.js';
import { addNarrowing } from './narrowing.js';
import { addApiCheck, addGuardRemoval } from './steps.js';

/**
 * Checks the API of agents that start or get a guard, and gives each host the guard that the document asks for.
 * @param isLed every datacenter has a leader, or is new
 */
export function finishPortGuard(builder: PlanBuilder, draft: Draft, isLed: boolean): void {
  const settled = builder.before('closing');
  const changed = new Set(
    draft.steps.flatMap((step) =>
      traitsOf(step).startsAgent || step.action.kind === 'api-guard' ? step.host : [],
    ),
  );
  for (const { node, facts, guard, held } of nodeWorkOf(draft)) {
    // Without a leader, the agent keeps its former addresses.
    if (held !== undefined) continue;
    const address = node.containerApi === undefined ? undefined : facts.containerApi?.bridge?.address;
    if (guard !== undefined && guard.last === undefined) addGuardRemoval(builder.lane(node), facts, settled);
    else if (address !== undefined && changed.has(node.host) && facts.workdir.state?.adopted !== true)
      addApiCheck(builder.lane(node), address, settled);
  }
  addNarrowing(builder, draft, settled, isLed);
  if (draft.topology.api === 'containers' && draft.rollOut.active.has('acl'))
    builder.issue({
      severity: 'warning',
      code: 'api-before-acls',
      message: msg`Until ACLs are enforced at the end of this run, every container on these hosts can use the API without a token.`,
    });
}
