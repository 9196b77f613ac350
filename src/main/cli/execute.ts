/** Shows a plan, asks for confirmation and applies it: common to all commands that change hosts. */

import type { RaftyardError } from '../../shared/errors.js';
import type { Plan } from '../../shared/plan/types.js';
import { isUnread } from '../../shared/plan/unread.js';
import { verdictOf } from '../../shared/run/rehearsal.js';
import { type Message, msg, stepsIn } from '../../shared/text/index.js';
import type { Topology } from '../../shared/topology/types.js';
import { refuseNewHolders, refuseOpenApi } from '../engine/index.js';
import type { ApplySummary, Interrupted, ProgressEvent } from '../engine/types.js';
import type { Change, PlannedChange } from '../operations/cluster.js';
import type { App } from './app.js';
import { type ClosingPortOptions, confirmClosingPorts, refuseClosingPorts } from './closing-ports.js';
import { declined, EXIT } from './exit.js';
import { confirmLostServices, type LostServiceOptions, refuseLostServices } from './lost-services.js';
import { type Detail, furtherIssues, issueLines, planLines, planSummary } from './print/plan.js';
import { ApplyProgress, summaryLines } from './print/progress.js';
import { confirmWireguard, type InstallOptions, refuseWireguard } from './wireguard-consent.js';

export interface ExecuteOptions extends LostServiceOptions, ClosingPortOptions, InstallOptions {
  readonly yes?: boolean;
  readonly breakLock?: boolean;
  readonly continuePast?: readonly string[];
  readonly imageArchive?: string;
  readonly verbose?: boolean;
}

/** Returns how much of a plan to show: lines are fitted to a terminal's width, but not in files and pipes. */
export function detailOf(app: App, verbose: boolean): Detail {
  const { isTTY, columns } = app.io.stdout;
  return { verbose, noted: app.noted, columns: isTTY ? Math.max(30, columns) : Number.POSITIVE_INFINITY };
}

/** Prints a plan, and how its rehearsal ended. */
export function showPlan(
  app: App,
  planned: PlannedChange,
  { verbose = false, isApplying = false }: Partial<Pick<Detail, 'verbose' | 'isApplying'>>,
): void {
  const { plan, rehearsal } = planned;
  app.onPlan(plan);
  // The checks judge a host for an apply, so they say nothing about other changes.
  const checks = planned.operation === 'apply' ? planned.checks : [];
  const detail = { ...detailOf(app, verbose), isApplying, checks };
  if (!app.json) for (const line of planLines(planned, app.style, detail)) app.out.line(line);
  else {
    // With --json, the issues are still shown on standard error, next to the question.
    const issues = [...furtherIssues(checks, plan), ...plan.issues];
    for (const line of issueLines(issues, app.errStyle)) app.err.line(line);
  }
  for (const { severity, code } of plan.issues) if (severity !== 'note') app.markTold(code);
  if (rehearsal !== undefined) app.note(verdictOf(rehearsal));
}

/** Returns whether a plan that is only shown counts as failed: it is blocked, or is empty only because something could not be read. */
export const isFailedPlan = ({ applicable, changes, plan }: PlannedChange): boolean =>
  !applicable || (changes === 0 && plan.issues.some(isUnread));

/** `--dry-run`: prints the plan of a change as `raftyard plan` does, and returns the exit code. */
export async function previewChange(
  app: App,
  topology: Topology,
  { imageArchive, verbose = false }: ExecuteOptions,
  change: Change,
  objection?: Execution['objection'],
): Promise<number> {
  const planned = await (await app.cluster()).plan(topology, change, { signal: app.signal, imageArchive });
  const error = objection?.(planned.plan);
  if (error !== undefined) throw error;
  const { changes, applicable, checks, plan } = planned;
  if (app.json) await app.largeResult<'plan'>({ changes, applicable, checks, plan });
  else showPlan(app, planned, { verbose });
  return isFailedPlan(planned) ? EXIT.failed : EXIT.good;
}

/** Exit codes by the result of a run. */
export const RESULT_CODES: Record<ApplySummary['result'], number> = {
  done: EXIT.good,
  partial: EXIT.failed,
  failed: EXIT.failed,
  cancelled: EXIT.cancelled,
};

interface Applied {
  readonly plan: Pick<Plan, 'issues'>;
  readonly summary: ApplySummary;
}

export interface Execution {
  readonly change: Change;
  /** Confirmation prompt: `Apply this plan?` */
  readonly question: Message;
  /** Consent to an API that is open to the network without ACLs; only `apply` and `upgrade` have the option for it. */
  readonly exposeApi?: boolean;
  /** Returns whether there is nothing to do for a new plan; prints the message itself. */
  readonly hasNothingToDo?: (planned: PlannedChange) => boolean;
  /** Called after the plan was shown. */
  readonly shown?: (plan: Plan, facts: PlannedChange['facts']) => void;
  /** Asks further questions before {@link question}, and returns whether the user agreed. */
  readonly agrees?: (plan: Plan) => Promise<boolean>;
  /** Called once the plan is confirmed and its hosts are locked, before the first step. */
  readonly begins?: () => Promise<void>;
  /** Also receives the run's events. */
  readonly onEvent?: (event: ProgressEvent) => void;
  /** With `--json`, the command prints one result of its own instead of the run's events. */
  readonly withoutEvents?: boolean;
  /** Returns the error for a plan that `--yes` does not cover. Only the user's answer to {@link question} lets such a plan run. */
  readonly objection?: (plan: Plan) => RaftyardError | undefined;
}

/**
 * Changes a cluster: inspects its hosts, shows the plan, asks for confirmation unless it was given beforehand, applies the plan and prints
 * the summary.
 *
 * @returns null if there was nothing to do
 * @throws RaftyardError usage, plan-outdated, lock-held, blocked, conflict, cancelled; the objection
 */
export async function runChange(
  app: App,
  topology: Topology,
  options: ExecuteOptions,
  { change, question, exposeApi = false, ...execution }: Execution,
): Promise<Applied | null> {
  const cluster = await app.cluster();
  const { signal } = app;
  const { imageArchive } = options;
  const run = new Run(app, () => cluster.interrupted(topology), options.verbose === true);
  const running = {
    signal,
    onEvent: (event: ProgressEvent): void => {
      execution.onEvent?.(event);
      if (!app.json || execution.withoutEvents !== true) run.onEvent(event);
    },
    breakLock: options.breakLock === true,
    continuePast: options.continuePast,
  };
  const show = (planned: PlannedChange): boolean => {
    if (!planned.closes?.length && execution.hasNothingToDo?.(planned) === true) return false;
    showPlan(app, planned, { verbose: options.verbose === true, isApplying: true });
    execution.shown?.(planned.plan, planned.facts);
    const objection = execution.objection?.(planned.plan);
    const willAsk = options.yes !== true && planned.needsConfirmation;
    if (objection !== undefined) {
      if (!willAsk) throw objection;
      app.note(msg`${objection.text}; this is the new plan.`);
    }
    if (planned.applicable) refuseOpenApi(topology, planned.plan, exposeApi);
    return true;
  };
  if (options.yes === true) {
    const review = async (planned: PlannedChange): Promise<boolean> => {
      if (!show(planned)) return false;
      if (planned.applicable) refuseLostServices(planned.plan, options);
      if (planned.applicable) refuseClosingPorts(planned.plan, options);
      if (planned.applicable) refuseWireguard(planned.plan, options);
      if (app.options.allowSecretReferences !== true) refuseNewHolders(planned.plan);
      if (planned.applicable) await execution.begins?.();
      run.begin(planned);
      return true;
    };
    return await run.end(cluster.planAndApply(topology, change, { ...running, imageArchive, review }));
  }
  const planned = await cluster.plan(topology, change, { signal, imageArchive, apply: true });
  const { plan } = planned;
  if (!show(planned)) return null;
  // Do not ask about a plan that cannot be applied or changes nothing.
  if (planned.needsConfirmation) {
    if (app.json) app.err.line(msg`${planned.request.title} · ${planSummary(planned)}`);
    const isAgreed =
      (await confirmLostServices(app, plan, options)) &&
      (await confirmClosingPorts(app, plan, options)) &&
      (await confirmWireguard(app, plan, options)) &&
      (await execution.agrees?.(plan)) !== false &&
      (await app.confirm(question));
    if (!isAgreed) throw execution.objection?.(plan) ?? declined();
  }
  const onBegin = async (): Promise<void> => {
    if (planned.applicable) await execution.begins?.();
    run.begin(planned);
  };
  return await run.end(cluster.apply(planned, { ...running, onBegin }));
}

/** Like {@link runChange}, and returns the exit code. With `--dry-run`, only shows the plan. */
export async function changeCluster(
  app: App,
  topology: Topology,
  options: ExecuteOptions,
  execution: Execution,
): Promise<number> {
  if (app.dryRun) return await previewChange(app, topology, options, execution.change, execution.objection);
  const applied = await runChange(app, topology, options, execution);
  return applied === null ? EXIT.good : RESULT_CODES[applied.summary.result];
}

/** Output of a run: progress as text, or one JSON event per line. */
class Run {
  #progress: ApplyProgress | undefined;
  #title: Message | undefined;
  #plan: Pick<Plan, 'issues' | 'steps'> = { issues: [], steps: [] };

  constructor(
    readonly app: App,
    readonly interrupted: () => Interrupted | null,
    readonly verbose: boolean,
  ) {}

  readonly onEvent = (event: ProgressEvent): void => {
    if (this.app.json) this.app.event(event);
    else this.#progress?.on(event);
  };

  begin({ plan, request }: PlannedChange): void {
    if (!this.verbose) this.#title = request.title;
    this.#plan = plan;
    const open = this.interrupted();
    if (open !== null) {
      const steps = stepsIn(open.done);
      this.app.notify(
        msg`The run started at ${open.startedAt} was interrupted after ${steps}; its changes are kept.`,
      );
    }
    const { json, err, errStyle } = this.app;
    if (!json) this.#progress = new ApplyProgress(err, errStyle, plan, this.verbose);
  }

  /** Waits for the summary and prints it; null: there was nothing to run. */
  async end(applying: Promise<ApplySummary | null>): Promise<Applied | null> {
    const summary = await applying.finally(() => this.#progress?.end());
    if (summary === null) return null;
    if (!this.app.json)
      for (const line of summaryLines(summary, this.#plan.steps, this.app.style, this.#title))
        this.app.out.line(line);
    return { plan: this.#plan, summary };
  }
}
