/** Inputs and results of the use cases, shared by the command line and the app. */
import type { PlannedOperation } from '../../shared/plan/operation.js';
import type { PlanRequest } from '../../shared/plan/request/types.js';
import type { Plan } from '../../shared/plan/types.js';
import type { ProgressEvent } from '../../shared/run/types.js';
import type { HostConnector } from '../host/types.js';
import type { ClusterSecrets } from './secrets/index.js';

export type { ClusterStatus, NodeStatus } from '../../shared/live/index.js';
export type * from '../../shared/run/types.js';
export type { SecretOptions } from './secrets/access.js';
export type { ClusterSecrets } from './secrets/index.js';

export interface UseCaseContext {
  readonly connector: HostConnector;
  readonly signal?: AbortSignal;
  readonly onEvent?: (event: ProgressEvent) => void;
  /** Directory on this computer for journals, `<RAFTYARD_HOME>/journal`. */
  readonly journalDir: string;
  /** Shown as the holder of the lock on the hosts: `user@computer`. */
  readonly holder: string;
  /** Preflight skips the clients on other hosts than these. */
  readonly limit?: readonly string[] | undefined;
}

export interface ApplyOptions {
  /** `docker save` archive on this computer for `image-load` steps. */
  readonly imageArchive?: string | undefined;
  /** Required for steps that write or change secrets. */
  readonly secrets?: ClusterSecrets | undefined;
  /** Break a lock left by another holder. */
  readonly breakLock?: boolean;
  /** Regressions that do not stop the run: IDs of checks, IDs or names of services, `catalog` and `dns`. */
  readonly continuePast?: readonly string[] | undefined;
  /** The plan as the user approved it. What it says about applications may differ from the plan that was made under the lock. */
  readonly shown?: Plan | undefined;
  /** The command, shown to other users who encounter the lock. */
  readonly why?: string;
  /** The requested operation, for the history; default: the kind of the plan. */
  readonly operation?: PlannedOperation;
  /** Inspects the hosts and plans, after a run whose plan could not read everything. */
  readonly planAgain?: () => Promise<Plan>;
  /** Names the run in the history. */
  readonly request?: PlanRequest | undefined;
}

export interface Interrupted {
  readonly plan: string;
  readonly startedAt: string;
  readonly done: number;
}
