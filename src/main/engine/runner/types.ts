/** The parameters and results of planning and running an operation. */

import type { HostCheck } from '../../../shared/plan/checks/index.js';
import type { Facts } from '../../../shared/plan/facts.js';
import type { Intent, WorkDetails } from '../../../shared/plan/open-work/rules.js';
import type { PlannedOperation } from '../../../shared/plan/operation.js';
import type { PlanRequest } from '../../../shared/plan/request/types.js';
import type { Plan } from '../../../shared/plan/types.js';
import type { Rehearsal } from '../../../shared/run/rehearsal.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { Baseline } from '../lineage/check.js';
import type { KeptSecrets, ProgressEvent } from '../types.js';

export interface PreflightResult {
  readonly facts: Facts;
  readonly checks: readonly HostCheck[];
}

/** A planned change with everything needed to apply it. */
export interface PlannedRun extends PreflightResult {
  readonly topology: Topology;
  /** The name of the run in the history. */
  readonly operation: PlannedOperation;
  readonly plan: Plan;
  readonly request: PlanRequest;
  /** Number of steps that change a host. */
  readonly changes: number;
  /** Whether nothing blocks the plan. */
  readonly applicable: boolean;
  /** Duration of the last run of this kind from this computer; absent if there was none. */
  readonly lastMs?: number;
  /** The last rehearsal of this exact plan. */
  readonly rehearsal?: Rehearsal;
  /** Whether the plan needs confirmation: it changes hosts, closes a record, or gives a host the cluster's keys for the first time. */
  readonly needsConfirmation: boolean;
  readonly imageArchive: string | undefined;
  readonly work?: (Partial<Intent> & WorkDetails) | undefined;
  /** The runs whose open records its success closes. */
  readonly closes?: readonly string[];
  readonly secrets: KeptSecrets;
  /** Absent for a change that does not apply the document, or that cannot tell which lineage it changes. */
  readonly baseline?: Baseline | undefined;
}

export interface ChangeOptions {
  readonly signal: AbortSignal;
  /** `docker save` archive on this computer, from which hosts get the image. */
  readonly imageArchive?: string | undefined;
}

export interface RunOptions {
  readonly signal: AbortSignal;
  readonly onEvent?: ((event: ProgressEvent) => void) | undefined;
  /** Break a lock left by another holder. */
  readonly breakLock?: boolean | undefined;
  /** Regressions that do not stop the run: IDs of checks, IDs or names of services, `catalog` and `dns`. */
  readonly continuePast?: readonly string[] | undefined;
}
