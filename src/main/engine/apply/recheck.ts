/** Finds out what a run left undone because its plan could not read everything. Runs no step: the user has not seen those. */
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { groupsOf } from '../../../shared/plan/groups.js';
import { blockingIssues, isOmission } from '../../../shared/plan/index.js';
import { changesHost, traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Plan, Step } from '../../../shared/plan/types.js';
import { isUnread } from '../../../shared/plan/unread.js';
import { msg } from '../../../shared/text/index.js';
import { pollUntil } from '../../lib/wait.js';
import type { ApplyOptions, ApplySummary } from '../types.js';

/** Agents that were just started need a moment to find their servers, and to register their services. */
const SETTLING = { everyMs: 2_000, withinMs: 10_000 };
/** An agent remembers for 30 seconds that a token was unknown: because its servers had no leader, or because Consul lacked the token. */
const AFTER_OUTAGE = { withinMs: 40_000 };

const mayEndOutage = (step: Step): boolean =>
  traitsOf(step).agent !== 'none' || ['agent-reload', 'acl-tokens'].includes(step.action.kind);

/** Returns what the next plan shows to be open, apart from the omissions that the applied one named. */
function leftOpen(applied: Plan, next: Plan): readonly RaftyardError[] {
  const named = new Set(applied.issues.map(({ code, host }) => `${code} ${host}`));
  const open = next.issues.filter(
    (issue) => isUnread(issue) || (isOmission(issue) && !named.has(`${issue.code} ${issue.host}`)),
  );
  const issues = [...new Set([...open, ...blockingIssues(next)])];
  if (issues.length > 0)
    return issues.map(({ message, hint, host }) => new RaftyardError('consul-api', message, { hint, host }));
  const titles = groupsOf(next.steps.filter(changesHost)).map(({ title }) => title);
  if (titles.length === 0) return [];
  const text = msg`the cluster can be read now, and needs changes that the plan did not show: ${titles}`;
  return [
    new RaftyardError('plan-outdated', text, { hint: msg`Plan again, review the plan, and apply it.` }),
  ];
}

/** Returns the summary of a run, with what is still unknown or undone as failures. */
export async function rechecked(
  summary: ApplySummary,
  plan: Plan,
  planAgain: ApplyOptions['planAgain'] = async () => plan,
  signal?: AbortSignal,
): Promise<ApplySummary> {
  if (!plan.issues.some(isUnread) || summary.result === 'cancelled' || summary.failed.length > 0)
    return summary;
  const open = await pollUntil(
    {
      ...SETTLING,
      ...(plan.steps.some(mayEndOutage) && AFTER_OUTAGE),
      signal,
    },
    async () => leftOpen(plan, await planAgain()),
    ({ length }) => length === 0 || summary.changed === 0 || summary.result !== 'done',
  ).catch((error: unknown) => [error]);
  if (open.length === 0) return summary;
  if (signal?.aborted === true) return { ...summary, result: 'cancelled' };
  // A plan with omissions has already said that another apply is needed.
  if (summary.result !== 'done') return { ...summary, notes: open.map((one) => toEnvelope(one).message) };
  const failed = open
    .map((one) => toEnvelope(one))
    .map((error) => ({ step: 'recheck', host: error.host ?? '', error }));
  return { ...summary, result: summary.changed > 0 ? 'partial' : 'failed', failed };
}
