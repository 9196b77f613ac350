/** Selects the notes that concern a request. JSON and the plan's ID have all of them. */
import type { Plan, PlanIssue } from '../types.js';
import type { PlanRequest } from './types.js';

/** Returns whether a request deploys a new cluster. */
export const isNewCluster = ({ nodes }: PlanRequest): boolean => nodes?.before.length === 0;

/** Returns the issues worth reading. Every run takes the lock, and a version's support matters only when the plan chooses that version. */
export function issuesToShow({ issues }: Plan, request: PlanRequest): readonly PlanIssue[] {
  const choosesVersion =
    isNewCluster(request) || issues.some(({ code }) => code === 'upgrade' || code === 'upgrade-unknown');
  return issues.filter(
    ({ code }) =>
      code !== 'lock' && (choosesVersion || (code !== 'version-support' && code !== 'version-untried')),
  );
}
