/** `raftyard abandon` closes the record of an unfinished change. Its plan says what remains, and has no steps. */

import { RaftyardError } from '../../../shared/errors.js';
import { PlanBuilder } from '../../../shared/plan/builder.js';
import { unreachableHost } from '../../../shared/plan/host/issues.js';
import type { OpenWork } from '../../../shared/plan/open-work/rules.js';
import { unfinishedText } from '../../../shared/plan/open-work/text.js';
import { finishPlan } from '../../../shared/plan/plan.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { PlanDefinition } from '../../engine/runner/plan-definition.js';

/** Returns the newest record. A recovery is left out, because closing its record would leave its servers stopped. */
const abandoned = (open: readonly OpenWork[]): OpenWork | undefined =>
  open.find(({ operation }) => operation !== 'recovery');

export const define = (topology: Topology): PlanDefinition => ({
  describe: () => ({
    operation: 'abandon',
    purpose: msg`This abandons an unfinished change of ${topology.name}.`,
  }),
  record: 'only-closes',
  checks: () => [],
  plan: ({ facts, open = [] }) => {
    const [newest] = open;
    if (newest !== undefined && abandoned(open) === undefined)
      throw new RaftyardError('blocked', unfinishedText(newest), {
        hint: msg`Abandoning a recovery changes its servers, so it has its own plan${suggest('abandon-recovery')}.`,
      });
    const builder = new PlanBuilder();
    // A host that cannot be read may have the only record.
    if (newest === undefined)
      for (const found of Object.values(facts))
        if (!found.reachable) builder.issue({ ...unreachableHost(found.host, found), hint: msg`Try again.` });
    return finishPlan('apply', topology, facts, builder);
  },
  work: (_plan, { open = [] }) => ({ scope: abandoned(open)?.operation }),
});
