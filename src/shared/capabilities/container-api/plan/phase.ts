/** The planning phase of `api: containers` that follows the agents. The guard itself is set while a host is prepared. */

import type { PlanBuilder } from '../../../plan/builder.js';
import type { Draft } from '../../../plan/draft.js';
import { nodeWorkOf } from '../../../plan/draft.js';
import { traitsOf } from '../../../plan/step-kinds.js';
import { msg } from '../../../text/index.js';
import { addApiCheck, addGuardRemoval } from './steps.js';

/** Checks the API of agents that start or get a guard, and removes the guard from hosts whose agents no longer listen on the bridge. */
export function finishContainerApi(builder: PlanBuilder, draft: Draft): void {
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
    if (guard?.kind === 'off') addGuardRemoval(builder.lane(node), facts, settled);
    else if (address !== undefined && changed.has(node.host) && facts.workdir.state?.adopted !== true)
      addApiCheck(builder.lane(node), address, settled);
  }
  if (draft.topology.api === 'containers' && draft.rollOut.active.has('acl'))
    builder.issue({
      severity: 'warning',
      code: 'api-before-acls',
      message: msg`Until ACLs are enforced at the end of this run, every container on these hosts can use the API without a token.`,
    });
}
