/** The issues and host checks of a plan as the rows of their lists. Pure. */
import type { PlanView } from '../../../shared/ipc/index.js';
import { suggestedBy } from '../../../shared/live/index.js';
import { oncePer } from '../../../shared/memo.js';
import type { HostCheck } from '../../../shared/plan/checks/index.js';
import { issuesToShow } from '../../../shared/plan/request/notes.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { causeOf, groupSimilar } from '../../../shared/text/index.js';

const ORDER: readonly PlanIssue['severity'][] = ['blocker', 'conflict', 'confirm', 'warning', 'note'];

/** Issues that are one matter on all hosts, whatever names and values they mention. So is each loss. */
const ONE_MATTER: ReadonlySet<PlanIssue['code']> = new Set([
  'foreign-container',
  'adoption-settings',
  'at-next-re-creation',
]);

const keyOf = (issue: PlanIssue): string =>
  causeOf({
    ...issue,
    message: ONE_MATTER.has(issue.code) ? issue.code : (issue.loss ?? issue.message),
  });

/** Returns the issues, most severe first. Those that differ only in their host share a row. */
export const issueGroups = oncePer(({ plan, request }: Pick<PlanView, 'plan' | 'request'>) =>
  groupSimilar(
    issuesToShow(plan, request).toSorted((a, b) => ORDER.indexOf(a.severity) - ORDER.indexOf(b.severity)),
    keyOf,
    1,
  ),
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
