/** The state of checks, plans and runs, and what follows from it. Pure. */

import type { ErrorEnvelope } from '../../shared/errors.js';
import type { PlanOptionsInput, PlanView } from '../../shared/ipc/index.js';
import type { HostCheck } from '../../shared/plan/checks/index.js';
import { verifiesBaseline } from '../../shared/plan/continuity/baselines.js';
import type { Facts } from '../../shared/plan/facts.js';
import type { PlannedOperation } from '../../shared/plan/operation.js';
import type { PlanIssue } from '../../shared/plan/types.js';
import type { ApplySummary } from '../../shared/run/types.js';
import { english } from '../../shared/text/index.js';
import type { StepRun } from './step-run.js';

export type RunPhase = 'idle' | 'checking' | 'planning' | 'applying';

export interface DestroyOptions {
  readonly keepData: boolean;
  /** false: save no snapshot first. */
  readonly snapshot?: boolean;
  /** Also if the document lacks changes from another computer. */
  readonly overwrite?: boolean;
}

export interface RunState {
  /** Runs after a plan is confirmed and before it is applied. If it throws, nothing is applied. */
  readonly beforeApply?: () => Promise<void>;
  readonly phase: RunPhase;
  readonly task: string | null;
  readonly cancelling: boolean;
  /** Document text that the checks and the plan are based on; they are outdated once the text changes. */
  readonly text: string | null;
  readonly checks: readonly HostCheck[] | null;
  readonly facts: Facts | null;
  readonly view: PlanView | null;
  readonly rehearsal?: PlanView['rehearsal'];
  /** Path of the file that the plan was opened from. */
  readonly savedIn: string | null;
  /** Whether the main process refused the plan because the hosts have changed. */
  readonly superseded: boolean;
  /** Whether another program has changed the document's file since the checks and the plan began. */
  readonly fileChanged: boolean;
  /** Hosts are being selected for a limit that the displayed plan does not have yet. */
  readonly limiting?: boolean;
  readonly options: PlanOptionsInput;
  /** Options of the last plan if it was for a destroy. */
  readonly destroy: DestroyOptions | null;
  /** Keys of the plan's confirmations that the user has given. */
  readonly confirmed: readonly string[];
  /** Regressions that the user has chosen to continue past. A new plan forgets them. */
  readonly continuePast: readonly string[];
  /** Steps of the current or last run, by step id. */
  readonly steps: Readonly<Record<string, StepRun>>;
  /** Task that runs these steps, or ran them last. */
  readonly stepsOf: string | null;
  readonly startedAt: number | null;
  readonly summary: ApplySummary | null;
  readonly error: ErrorEnvelope | null;
}

/** Operations whose plan is discarded when its page is left, and that always need an explicit click to run. */
const DESTRUCTIVE: ReadonlySet<PlannedOperation> = new Set([
  'destroy',
  'recovery',
  'token-reset',
  'secret-replacement',
  'restart',
]);

/** Returns whether a plan deploys a cluster of which nothing is on the hosts yet. */
export const isFirstApply = ({
  operation,
  hostPresence,
}: Pick<PlanView, 'operation' | 'hostPresence'>): boolean =>
  operation === 'apply' && hostPresence === 'absent';

/** Returns whether a plan destroys the cluster, overwrites its Raft state or revokes its tokens. */
export const isDestructive = ({ operation }: PlanView): boolean => DESTRUCTIVE.has(operation);

/** Returns the key of an issue within a plan: severity, code and host. An adoption can ask several things with one code. */
export function issueKey({ severity, code, host = '', message }: PlanIssue): string {
  // A retry keeps the confirmations, and must not take one loss for another.
  const isOneOfSeveral = code.startsWith('adoption') || code === 'service-lost';
  return `${severity}/${code}/${host}${isOneOfSeveral ? `/${english(message)}` : ''}`;
}

/** Returns the plan's confirmations that are not given yet. */
export function unconfirmed(run: RunState): readonly PlanIssue[] {
  const issues = run.view?.plan.issues ?? [];
  const given = new Set(run.confirmed);
  return issues.filter((issue) => issue.severity === 'confirm' && !given.has(issueKey(issue)));
}

/** Returns whether there is a plan that has changes or an open check, is not blocked and was not applied yet. */
export const isPending = ({ view, summary, text }: RunState): boolean =>
  summary === null &&
  view?.applicable === true &&
  (view.changes > 0 ||
    view.closesWork === true ||
    view.takesOver === true ||
    view.protectsDns === true ||
    verifiesBaseline(view.plan) ||
    (view.document ?? text) !== text);

/** Returns whether the plan saves a snapshot first; null if it needs none. */
export function snapshotChoice({ view, destroy, options }: RunState): boolean | null {
  if (view === null || view.changes === 0) return null;
  if ((destroy ?? options).snapshot === false) return false;
  const saves = view.plan.steps.some(({ action: { kind } }) => kind === 'snapshot' || kind === 'data-backup');
  return saves ? true : null;
}

/** Returns whether a pending plan still matches the document and the hosts, and nothing else is running. */
export const canApply = (run: RunState, text: string): boolean =>
  run.phase === 'idle' && isPending(run) && isCurrent(run, text) && !run.superseded && run.limiting !== true;

/** Returns whether checks and plan match the current text, and its file. */
export const isCurrent = (run: RunState, text: string): boolean => run.text === text && !run.fileChanged;
