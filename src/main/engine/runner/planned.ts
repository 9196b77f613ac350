/** Turns a plan definition into an operation. It locks the hosts, plans and applies, so that only a plan made under the lock is run. */

import { RaftyardError } from '../../../shared/errors.js';
import { unreviewedConfirmations } from '../../../shared/plan/confirmations.js';
import { differenceOf, issueText } from '../../../shared/plan/difference.js';
import { blockingIssues, needsName, outlineOf, sharedMachines } from '../../../shared/plan/index.js';
import { repeating } from '../../../shared/plan/issue-text.js';
import { serverHosts } from '../../../shared/plan/lineage/find.js';
import { isNewCluster } from '../../../shared/plan/request/notes.js';
import { changesHost } from '../../../shared/plan/step-kinds.js';
import type { Plan } from '../../../shared/plan/types.js';
import { doneTitles } from '../../../shared/run/history.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { eventWriter } from '../apply/events.js';
import { applyPlan } from '../apply/index.js';
import { lockedHosts } from '../apply/run-end.js';
import { LineageRecorder } from '../lineage/recorder.js';
import type { ApplyOptions, ApplySummary, ProgressEvent, Site } from '../types.js';
import type { Operation, RunSite } from './operation.js';
import type { PlanDefinition } from './plan-definition.js';
import type { PlannedRun } from './types.js';

export type RunnablePlan = Pick<PlannedRun, 'plan' | 'baseline' | 'needsConfirmation'> &
  Partial<Pick<PlannedRun, 'request' | 'facts' | 'work' | 'closes'>>;

export interface PlanRun<Planned extends RunnablePlan>
  extends Pick<Operation<never, never>, 'secrets'>,
    Pick<ApplyOptions, 'imageArchive' | 'continuePast'> {
  /** The plan that the user approved. Without it, approval was given in advance, and the hosts are inspected only once. */
  readonly agreed?: Planned;
  /** Inspects the hosts and plans. */
  plan(site: Site): Promise<Planned>;
  /** Plans what is left after a run whose plan could not read everything. */
  readonly planAgain?: ((site: Site) => Promise<Plan>) | undefined;
  /** Called before the first step. It returns false to apply nothing. */
  begin(planned: Planned, site: Site): Promise<boolean>;
}

interface Prepared<Planned> {
  readonly planned: Planned;
  readonly recorder: LineageRecorder | undefined;
}

/** Sends an event that follows the last step. */
const report = ({ history, context }: RunSite, event: ProgressEvent): void =>
  eventWriter(history.journal, context)(event);

/** Refuses a plan with blockers or conflicts. @throws RaftyardError blocked, conflict */
function refuseBlocked(plan: Plan): void {
  const [first, ...others] = blockingIssues(plan);
  if (first === undefined) return;
  const more = others.length;
  throw new RaftyardError(
    first.severity === 'conflict' ? 'conflict' : 'blocked',
    repeating(first.code, more === 0 ? first.message : msg`${first.message} (and ${more} more)`),
    { host: first.host, hint: first.hint },
  );
}

/** Returns the purpose and the main effects of a plan that needs the name of a production cluster. */
function effectsToConfirm(definition: PlanDefinition, { plan, needsConfirmation }: RunnablePlan): Message[] {
  if (!needsConfirmation || !needsName(plan)) return [];
  const outline = outlineOf(plan).map(({ text }) => text);
  return [
    definition.describe(plan).purpose,
    ...(outline.length > 0 ? outline : doneTitles(plan.steps).titles),
  ];
}

/** Returns how the plan under the lock differs from the agreed one, if it does. An ID does not depend on what a confirmation covers. */
function changeSince(agreed: RunnablePlan, planned: RunnablePlan): Message | undefined {
  if (planned.plan.id !== agreed.plan.id) return differenceOf(agreed, planned);
  const [unreviewed] = unreviewedConfirmations(agreed.plan.issues, planned.plan.issues);
  return unreviewed && issueText(unreviewed);
}

const hostsWithRecords = ({ facts = {} }: RunnablePlan): string[] =>
  Object.values(facts).flatMap((found) => (found.reachable && found.work !== undefined ? found.host : []));

/** Returns the hosts to lock before the inspection. @throws RaftyardError blocked for two agents on one machine */
function hostsToInspect(topology: Topology, agreed: Plan | undefined): readonly string[] {
  // Two entries for the same machine would share a working directory.
  const [shared] = sharedMachines(topology);
  if (shared !== undefined)
    throw new RaftyardError('blocked', shared.message, { host: shared.host, hint: shared.hint });
  // The servers' hosts have the revision, which no other run may change between the check and the last step.
  return agreed === undefined
    ? allNodes(topology).map(({ host }) => host.name)
    : [...lockedHosts(agreed), ...serverHosts(topology)];
}

/**
 * Returns the operation that runs a plan. Its result is null if `begin` returns false. It fails with plan-outdated if the plan under the lock
 * differs from the agreed one, and with blocked or conflict if the plan has such issues.
 * @param command is shown to other users who encounter the lock
 */
export function planOperation<Planned extends RunnablePlan>(
  topology: Topology,
  command: string,
  definition: PlanDefinition,
  { agreed, imageArchive, continuePast, ...run }: PlanRun<Planned>,
): Operation<Prepared<Planned>, ApplySummary | null> {
  // A plan that changes no host is run as it was shown, without a second inspection.
  const asShown = agreed?.needsConfirmation === false ? agreed : undefined;
  const whenInspected = asShown ? [] : (definition.locks ?? hostsToInspect(topology, agreed?.plan));
  return {
    confirmation:
      definition.confirmation ??
      (agreed
        ? effectsToConfirm(definition, agreed)
        : ({ planned }) => effectsToConfirm(definition, planned)),
    secrets: async (access) => await run.secrets?.(access),
    route: definition.route,
    locks: { why: `${command} ${topology.name}`, whenInspected },
    prepare: async (site) => {
      const planned = asShown ?? (await run.plan(site));
      const { plan, baseline } = planned;
      const secrets = site.secrets ?? undefined;
      return {
        planned,
        recorder: baseline && new LineageRecorder(topology, plan, baseline, site.context, secrets),
      };
    },
    begin: async ({ planned }, site) => {
      const change = agreed && changeSince(agreed, planned);
      if (change !== undefined)
        throw new RaftyardError(
          'plan-outdated',
          msg`the hosts have changed since the plan was created: ${change}`,
          {
            hint: msg`Plan again, review the plan, and apply it.`,
          },
        );
      const isShown = (closed: string): boolean => agreed?.closes?.includes(closed) !== false;
      if (planned.closes?.every(isShown) === false)
        throw new RaftyardError(
          'plan-outdated',
          msg`another change was interrupted since the plan was created`,
          {
            hint: msg`Plan again, review the plan, and apply it.`,
          },
        );
      if (!(await run.begin(planned, site))) return { ended: null };
      refuseBlocked(planned.plan);
      return undefined;
    },
    moreLocks: ({ planned, recorder }) => [
      ...lockedHosts(planned.plan),
      ...(recorder?.hosts ?? []),
      ...hostsWithRecords(planned),
    ],
    settled: ({ planned: { plan, facts } }, site) => {
      const expectation = facts && definition.settled?.(topology, plan, facts);
      return expectation && { ...expectation, onWait: () => report(site, { type: 'settling' }) };
    },
    history: ({ planned: { plan, closes = [] } }) =>
      plan.steps.some(changesHost) || closes.length > 0
        ? {
            operation: definition.describe(plan).operation,
            kind: plan.kind,
            plan: plan.id,
            hosts: [],
            startsLater: true,
          }
        : undefined,
    work: ({ planned }) => ({ operation: definition.describe(planned.plan).operation, ...planned.work }),
    record: definition.record,
    closes: ({ planned }) => planned.closes ?? [],
    run: ({ planned, recorder }, site) => {
      const { context, secrets, history, unlocked } = site;
      const { planAgain } = run;
      // The plan's run waits for the record together with its other bookkeeping.
      void history.start();
      return applyPlan(topology, planned.plan, context, {
        imageArchive,
        continuePast,
        secrets: secrets ?? undefined,
        shown: agreed?.plan,
        planAgain: planAgain && (() => planAgain(site)),
        steps: definition.steps,
        lineage: planned.baseline && recorder && { baseline: planned.baseline, recorder },
        history,
        unlocked,
      });
    },
    // Only a run that is done has achieved its request, and is named after it.
    outcome: (summary, { planned: { request } }) => {
      const { result = 'done', changed = 0 } = summary ?? {};
      return {
        result,
        changed,
        ...(summary && definition.isFinished?.(summary) && { work: 'finished' }),
        ...(result === 'done' &&
          changed > 0 &&
          request && { request: request.title, ...(isNewCluster(request) && { deployment: true }) }),
      };
    },
    finish: (summary, pending, { planned, recorder }, site) => {
      if (summary === null) return summary;
      const { journal } = site.history;
      const notes = [
        ...(summary.notes ?? []),
        ...(definition.notes?.(planned.plan, site.secrets) ?? []),
        ...[journal.failure?.text ?? recorder?.failure ?? [], site.recordFailure() ?? []].flat(),
      ];
      const whole = {
        ...summary,
        ...(notes.length > 0 && { notes }),
        ...(pending.length > 0 && { pending }),
      };
      report(site, { type: 'summary', summary: whole });
      return whole;
    },
  };
}
