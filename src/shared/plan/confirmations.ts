/**
 * Decides whether a plan asks for more than the user has confirmed. Pure.
 *
 * A confirmation with a `scope` may cover less than it did, as after an interrupted run, but nothing else. Without one it must read exactly
 * as it did, so a kind that declares none can only refuse a plan. The same holds if a release saved it without a scope.
 */
import { groupBy } from '../group-by.js';
import { english, isMessage } from '../text/index.js';
import { issueKey } from './identity.js';
import type { PlanIssue } from './types.js';

/** An issue that the user saw. If it was read from a file, its message is in English, and it may be damaged. */
type Reviewed = Omit<PlanIssue, 'message' | 'hint' | 'scope'> & {
  readonly message?: unknown;
  readonly scope?: unknown;
};

/** @param reviewed have the same code and subject as the confirmation */
function isCovered({ scope, message }: PlanIssue, reviewed: readonly Reviewed[]): boolean {
  if (reviewed.length === 0) return false;
  const confirmed = new Set(reviewed.flatMap((one) => (Array.isArray(one.scope) ? one.scope : [])));
  if (scope?.every((item) => confirmed.has(item)) === true) return true;
  const shownTexts = reviewed
    .filter((one) => scope === undefined || one.scope === undefined)
    .map((one) => (isMessage(one.message) ? english(one.message) : one.message));
  return shownTexts.includes(english(message));
}

/** Returns the confirmations among the current issues that are new, or cover more than the reviewed ones did. */
export function unreviewedConfirmations(
  reviewed: readonly Reviewed[],
  current: readonly PlanIssue[],
): PlanIssue[] {
  const byKey = groupBy(reviewed, issueKey);
  return current.filter(
    (issue) => issue.severity === 'confirm' && !isCovered(issue, byKey.get(issueKey(issue)) ?? []),
  );
}
