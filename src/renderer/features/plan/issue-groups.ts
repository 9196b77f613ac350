/** The issues and host checks of a plan as the rows of their lists. Pure. */
import type { PlanView } from '../../../shared/ipc/index.js';
import { suggestedBy } from '../../../shared/live/index.js';
import { oncePer } from '../../../shared/memo.js';
import type { HostCheck } from '../../../shared/plan/checks/index.js';
import { groupIssues, issuesToShow } from '../../../shared/plan/request/notes.js';
import { causeOf, groupSimilar } from '../../../shared/text/index.js';

/** Returns the issues, most severe first. Those that differ only in their host share a row. */
export const issueGroups = oncePer(({ plan, request }: Pick<PlanView, 'plan' | 'request'>) =>
  groupIssues(issuesToShow(plan, request)),
);

/** Containers that can be adopted are one matter, whatever their names. */
const checkKeyOf = (check: HostCheck): string => {
  const adoptable = suggestedBy(check).some(({ action }) => action === 'adoption');
  return causeOf(adoptable ? { ...check, message: check.check } : check);
};

/** Returns the checks that need attention, blockers first. Those that differ only in their host share a row. */
export const checkGroups = (checks: readonly HostCheck[]) =>
  groupSimilar(
    ['blocker', 'warning'].flatMap((level) => checks.filter(({ severity }) => severity === level)),
    checkKeyOf,
    1,
  );
