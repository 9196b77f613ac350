/** Describes a planned change in the user's terms. */
import { changeCount } from '../../../shared/plan/index.js';
import { requestOf } from '../../../shared/plan/request/index.js';
import type { PlanRequest } from '../../../shared/plan/request/types.js';
import { readTopology } from '../../../shared/topology/index.js';
import { plannedOperation } from './naming.js';
import type { PlannedChange } from './types.js';

export function plannedRequest(
  planned: Pick<PlannedChange, 'topology' | 'facts' | 'plan' | 'change' | 'baseline'>,
): PlanRequest {
  const { change, plan, baseline } = planned;
  // Reading a large document is slow.
  const previous = change.kind === 'apply' && changeCount(plan) > 0 ? baseline?.previous : undefined;
  const applied = previous && readTopology(previous.document).topology;
  return requestOf({ ...planned, applied }, plannedOperation(planned));
}
