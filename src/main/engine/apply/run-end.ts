/** What the run of a plan leaves on the hosts: its record, the lineage, and the files that capabilities keep beside snapshots. */
import PQueue from 'p-queue';
import { hooks } from '../../../shared/capabilities/contract/index.js';
import { statePath } from '../../../shared/desired/paths.js';
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import { changesHost, traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Plan } from '../../../shared/plan/types.js';
import type { NamedRun } from '../../../shared/run/history.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConnectionOf } from '../../host/with-host.js';
import { inTime } from '../../lib/wait.js';
import { MAIN_PARTS } from '../capabilities.js';
import type { Baseline } from '../lineage/check.js';
import type { LineageRecorder } from '../lineage/recorder.js';
import { amendState } from '../state/state-file.js';
import type { ClusterSecrets } from '../types.js';
import type { StepOutcome } from './scheduler.js';

/** The lineage and revision that a run continues. */
export interface ContinuedLineage {
  readonly baseline: Baseline;
  readonly recorder: LineageRecorder;
}

export interface EndedRun {
  readonly topology: Topology;
  readonly plan: Plan;
  readonly outcomes: readonly StepOutcome[];
  readonly aborted: boolean;
  readonly secrets: ClusterSecrets | undefined;
  readonly lineage: ContinuedLineage | undefined;
  /** The hosts whose lineage the run updates. */
  readonly recording: readonly string[];
  /** The hosts that the plan needs, but that could not be locked. */
  readonly refused: readonly string[];
  /** The hosts that preflight could not reach. */
  readonly away: readonly string[];
}

export const NOT_UP: ReadonlySet<string> = new Set(['failed', 'cancelled']);

/** Returns the names of the hosts that a plan changes. */
export const changingHosts = (plan: Plan): string[] => [
  ...new Set(plan.steps.filter(changesHost).map((step) => step.host)),
];

/** Returns the names of the hosts that a run locks: those that it changes, and then also those whose record it updates. */
export function lockedHosts(plan: Plan): string[] {
  const changing = changingHosts(plan);
  const recording = plan.steps.flatMap(({ host, action }) => (action.kind === 'record' ? [host] : []));
  return changing.length === 0 ? [] : [...new Set([...changing, ...recording])];
}

/** Returns the names of the hosts whose state file a run has removed. */
const hostsWithoutState = ({ workdir }: Topology, outcomes: readonly StepOutcome[]): ReadonlySet<string> =>
  new Set(
    outcomes.flatMap(({ step: { host, action }, state }) =>
      state === 'done' && action.kind === 'file-remove' && action.path === statePath(workdir) ? [host] : [],
    ),
  );

/** How long to wait at the end of a run for the files stored next to snapshots to be written. */
const BESIDE_MS = 15_000;

/** Returns whether a plan only brings Docker or images to hosts: the document is then not applied yet. */
function onlyPrepares({ steps }: Plan): boolean {
  const changes = steps.filter(changesHost);
  return changes.length > 0 && changes.every((step) => ['image', 'engine'].includes(traitsOf(step).changes));
}

/** Writes the final record of a run to the hosts that it changed. A host that cannot be written to does not fail the run. */
export async function storeRun(
  { topology, plan, outcomes, aborted, secrets, lineage, recording, refused, away }: EndedRun,
  run: NamedRun,
  connectionOf: ConnectionOf,
): Promise<void> {
  const recorder = lineage?.recorder;
  // Do not write as root to a directory that another user could redirect.
  const changeable = plan.issues.flatMap(({ code, host }) =>
    code === 'workdir-changeable' && host !== undefined ? [host] : [],
  );
  const reached = changingHosts(plan).filter((host) => !refused.includes(host) && !changeable.includes(host));
  const left = new Set([...refused, ...changeable, ...away]);
  const failed = outcomes.flatMap(({ step, state }) => (NOT_UP.has(state) ? [step.host] : []));
  await recorder?.end(new Set([...left, ...failed]), failed.length === 0 && !aborted);
  const cleared = plan.kind === 'destroy' ? hostsWithoutState(topology, outcomes) : undefined;
  const queue = new PQueue({ concurrency: hostsAtOnce(topology) });
  const done = outcomes.flatMap(({ step, state }) => (state === 'done' ? step : []));
  await Promise.allSettled([
    ...[...new Set([...reached, ...recording])].map((host) => {
      if (cleared?.has(host) === true) return undefined;
      const own = reached.includes(host) ? run : undefined;
      return queue.add(() =>
        recorder !== undefined && plan.kind === 'apply'
          ? recorder.write(host, connectionOf, own)
          : amendState(connectionOf(host), statePath(topology.workdir), own),
      );
    }),
    ...(plan.kind === 'apply' &&
    !aborted &&
    (plan.steps.length > 0 || lineage !== undefined) &&
    !onlyPrepares(plan)
      ? hooks(MAIN_PARTS, 'afterApply').map((afterApply) =>
          inTime(
            BESIDE_MS,
            afterApply(topology, left, connectionOf, secrets, lineage?.baseline.lineage.id, done),
          ),
        )
      : []),
  ]);
}
