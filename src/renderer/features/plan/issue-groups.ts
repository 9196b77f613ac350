/** The issues of a plan as the rows of its list. Pure. */
import type { PlanView } from '../../../shared/ipc/index.js';
import { oncePer } from '../../../shared/memo.js';
import { issuesToShow } from '../../../shared/plan/request/notes.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { causeOf, groupSimilar } from '../../../shared/text/index.js';

const ORDER: readonly PlanIssue['severity'][] = ['blocker', 'conflict', 'confirm', 'warning', 'note'];

/** Issues that are one matter on all hosts, whatever names and values they mention. So is each loss. */
const ONE_MATTER: ReadonlySet<PlanIssue['code']> = new Set(['foreign-container', 'adoption-settings']);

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
