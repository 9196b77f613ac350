import { lockPath } from '../desired/lock-paths.js';
import { digestOf } from '../digest.js';
import { type Message, msg } from '../text/index.js';
import type { Topology } from '../topology/types.js';
import { PlanBuilder } from './builder.js';
import { NO_LEADER } from './cluster/leadership.js';
import type { Facts } from './facts.js';
import { draftOf } from './first-draft.js';
import { ADOPTED_STAYS } from './host/issues.js';
import { documentDigestOf, planId } from './identity.js';
import type { IssueCode } from './issue-codes.js';
import { whileUnmanaged } from './not-managed.js';
import type { PlanOptions } from './options.js';
import { APPLY } from './phases.js';
import { factsDigest } from './relevant.js';
import { isLarge } from './scale.js';
import { changesHost } from './step-kinds.js';
import { changesOnlyServices, waitingForReached, withoutStoppedDocker } from './stopped-docker.js';
import type { Plan, PlanIssue } from './types.js';
import { isUnread } from './unread.js';

/**
 * Plans the steps from the hosts' current state to the state in the document. Pure: the same document and the same facts give the same plan
 * with the same ID. Blockers and conflicts are issues of the plan, never thrown.
 */
export function planApply(topology: Topology, facts: Facts, options: PlanOptions = {}): Plan {
  const blocked = whileUnmanaged(topology);
  if (blocked !== undefined) return finishPlan('apply', topology, facts, blocked);
  const planOn = (found: Facts): PlanBuilder =>
    new PlanBuilder(
      Object.values(APPLY).reduce((before, phase) => phase(before), draftOf(topology, found, options)),
    );
  const whole = planOn(facts);
  const occupied = onlyOtherClusters(whole);
  if (occupied !== undefined) return finishPlan('apply', topology, facts, occupied);
  const others = withoutStoppedDocker(topology, facts, blockingIssues(whole));
  const partial = others && waitingForReached(topology, others, planOn(others));
  const isSafe =
    partial !== null &&
    changesOnlyServices(partial.steps, facts) &&
    blockingIssues(partial).length === 0 &&
    partial.issues.filter(isOmission).every(({ code }) => code === 'host-unreachable');
  return finishPlan('apply', topology, facts, isSafe ? partial : whole);
}

/** Returns a plan's whole content if hosts belong to another cluster. Its other issues would take that cluster's files and secrets for ours. */
function onlyOtherClusters({ issues }: PlanBuilder): PlanBuilder | undefined {
  const conflicts = issues.filter(({ code }) => code === 'other-cluster');
  if (conflicts.length === 0) return undefined;
  const builder = new PlanBuilder();
  for (const conflict of conflicts) builder.issue(conflict);
  return builder;
}

/** Completes a plan with its digests and its ID. */
export function finishPlan(kind: Plan['kind'], topology: Topology, facts: Facts, builder: PlanBuilder): Plan {
  if (builder.steps.some(changesHost))
    builder.issue({
      severity: 'note',
      code: 'lock',
      message: msg`During the run, the lock ${lockPath(topology.id)} prevents other changes on each changed host; it is removed at the end.`,
    });
  const body = {
    version: 1 as const,
    kind,
    clusterId: topology.id,
    clusterName: topology.name,
    documentDigest: documentDigestOf(topology),
    ...(isLarge(topology)
      ? {
          factsDigest: digestOf(
            Object.entries(facts)
              .map(([host, found]) => factsDigest({ [host]: found }))
              .sort(),
          ),
          large: true as const,
        }
      : { factsDigest: factsDigest(facts) }),
    issues: builder.issues,
    steps: builder.steps,
  };
  return { ...body, id: planId(body) };
}

/** Returns a plan with one more issue, which comes first. */
export function withIssue(plan: Plan, issue: PlanIssue): Plan {
  const body = { ...plan, issues: [issue, ...plan.issues] };
  return { ...body, id: planId(body) };
}

/** Returns the number of steps that change a host; 0 if the hosts already match the document. */
export function changeCount(plan: Pick<Plan, 'steps'>): number {
  return plan.steps.filter(changesHost).length;
}

/** Returns the issues that prevent a plan from being applied. */
export const blockingIssues = (plan: Pick<Plan, 'issues'>): readonly PlanIssue[] =>
  plan.issues.filter(({ severity }) => severity === 'blocker' || severity === 'conflict');

/** Returns whether an issue reports something that the plan leaves out: once applied, the hosts still differ from the document. */
export const isOmission = ({ code }: Pick<PlanIssue, 'code'>): boolean => LEFT_OUT.has(code);

const LEFT_OUT: ReadonlySet<IssueCode> = new Set<IssueCode>([
  'host-unreachable',
  NO_LEADER,
  'restarts-wait',
  'leave-waits',
  'keyring-waits',
  'ca-waits',
  'exposure-waits',
  'private-waits',
]);

/**
 * Returns whether the hosts match the document: no changes, no blocker or conflict, and nothing skipped, such as a host. An adopted
 * container with another image does not match, nor does a resolver that containers still use. Apply leaves both as they are, so they are
 * not its failure.
 */
export const isConverged = (plan: Pick<Plan, 'steps' | 'issues'>): boolean =>
  changeCount(plan) === 0 &&
  blockingIssues(plan).length === 0 &&
  !plan.issues.some(
    (issue) =>
      isOmission(issue) ||
      isUnread(issue) ||
      [ADOPTED_STAYS, 'resolver-kept', 'engine-restart-deferred', 'limited', 'work-unfinished'].includes(
        issue.code,
      ),
  );

/** Returns the message for a plan without changes whose hosts do not match the document. */
export function nothingPlanned({ issues }: Pick<Plan, 'issues'>): Message {
  if (issues.some(({ code }) => code === 'host-unreachable'))
    return msg`0 changes; unreachable hosts were not checked.`;
  if (issues.some(isUnread)) return msg`Changes may be needed: not everything could be read.`;
  if (issues.some(({ code }) => code === 'work-unfinished'))
    return msg`0 changes; an earlier change is still recorded as unfinished.`;
  return isConverged({ steps: [], issues: issues.filter(({ code }) => code !== 'limited') }) &&
    issues.some(({ code }) => code === 'limited')
    ? msg`0 changes; hosts outside the limit were not checked.`
    : msg`0 changes, but the hosts do not match the document: see the issues above.`;
}
