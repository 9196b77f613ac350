/** Summarizes the outcomes of a plan's steps. */
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { groupBy } from '../../../shared/group-by.js';
import { isOmission } from '../../../shared/plan/index.js';
import { isHousekeeping } from '../../../shared/plan/sections.js';
import { changesHost } from '../../../shared/plan/step-kinds.js';
import type { Plan } from '../../../shared/plan/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { ApplySummary } from '../types.js';
import type { StepOutcome } from './scheduler.js';

function describeHosts(
  plan: Plan,
  outcomes: readonly StepOutcome[],
  extra: ReadonlyMap<string, Message>,
): Record<string, Message> {
  const hosts: Record<string, Message> = Object.fromEntries(extra);
  const lanes = groupBy(outcomes, ({ step }) => step.host);
  for (const host of new Set(plan.steps.map((step) => step.host))) {
    if (hosts[host] !== undefined) continue;
    const mine = lanes.get(host) ?? [];
    const failed = mine.filter((outcome) => outcome.state === 'failed');
    const cancelled = mine.filter(
      ({ state, step }) => state === 'cancelled' && !isHousekeeping({ steps: [step] }),
    );
    const done = mine.filter((outcome) => outcome.state === 'done' && changesHost(outcome.step));
    if (failed[0] !== undefined) hosts[host] = msg`failed at “${failed[0].step.title}”`;
    else if (cancelled[0] !== undefined) hosts[host] = msg`stopped before “${cancelled[0].step.title}”`;
    else if (done.length === 0) hosts[host] = msg`nothing to change`;
    else hosts[host] = done.length === 1 ? msg`1 change made` : msg`${done.length} changes made`;
  }
  return hosts;
}

/** @param locked the hosts that could not be locked, each with the reason */
export function summarise(
  plan: Plan,
  outcomes: readonly StepOutcome[],
  aborted: boolean,
  locked: ReadonlyMap<string, RaftyardError>,
): ApplySummary {
  const failed = outcomes
    .filter(
      (outcome) =>
        outcome.state === 'failed' || (outcome.state === 'cancelled' && outcome.error !== undefined),
    )
    .filter((outcome) => !(aborted && outcome.state === 'cancelled'))
    .map(({ step, error }) => ({
      step: step.id,
      host: step.host,
      error: error?.toEnvelope() ?? toEnvelope(new RaftyardError('internal', msg`failed`), step.host),
    }));
  const changed = outcomes.filter((outcome) => outcome.state === 'done' && changesHost(outcome.step)).length;
  const unreachable = plan.issues.filter((issue) => issue.code === 'host-unreachable');
  const bad = failed.length > 0 || locked.size > 0 || plan.issues.some(isOmission);
  const extra = new Map<string, Message>();
  for (const issue of unreachable)
    if (issue.host !== undefined) extra.set(issue.host, msg`unreachable; nothing was changed there`);
  for (const [host, error] of locked) extra.set(host, msg`not changed: ${error.text}`);
  return {
    result: aborted ? 'cancelled' : !bad ? 'done' : changed > 0 ? 'partial' : 'failed',
    changed,
    skipped: outcomes.filter((outcome) => outcome.state === 'skipped').length,
    failed: [
      ...failed,
      ...[...locked].map(([host, error]) => ({ step: 'lock', host, error: error.toEnvelope() })),
    ],
    hosts: describeHosts(plan, outcomes, extra),
  };
}
