/** Inputs and results of the use cases, shared by the command line and the app. */

import type { WorkDetails } from '../../shared/plan/open-work/rules.js';
import type { Operation } from '../../shared/plan/operation.js';
import type { Plan } from '../../shared/plan/types.js';
import type { NamedRun } from '../../shared/run/history.js';
import type { ProgressEvent } from '../../shared/run/types.js';
import type { Topology } from '../../shared/topology/types.js';
import type { HostConnector } from '../host/types.js';
import type { ClusterSecrets, KeptSecrets } from './secrets/index.js';
import type { Journal } from './state/journal.js';

export type { ClusterStatus, NodeStatus } from '../../shared/live/index.js';
export type * from '../../shared/run/types.js';
export type { SecretOptions } from './secrets/access.js';
export type { ClusterSecrets, KeptSecrets } from './secrets/index.js';
export type { Interrupted } from './state/journal.js';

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
  /** Regressions that do not stop the run: IDs of checks, IDs or names of services, `catalog` and `dns`. */
  readonly continuePast?: readonly string[] | undefined;
  /** The plan as the user approved it. What it says about applications may differ from the plan that was made under the lock. */
  readonly shown?: Plan | undefined;
  /** Inspects the hosts and plans, after a run whose plan could not read everything. */
  readonly planAgain?: (() => Promise<Plan>) | undefined;
}

/** The cluster that an operation works on, with its connections and secrets. */
export interface Site {
  readonly topology: Topology;
  readonly context: UseCaseContext & { readonly signal: AbortSignal };
  readonly secrets: KeptSecrets;
}

/** What a running operation can tell the runner about its record. */
export interface RunHistory {
  readonly journal: Journal;
  /** The record up to now. */
  readonly run: NamedRun;
  /**
   * Marks the moment before the first change, for an operation whose record starts later. An operation that locks hosts must wait for it,
   * because it writes the open record. Only the first call counts.
   */
  start(details?: WorkDetails): Promise<void>;
  /** Declares that the run has changed nothing, so that its failure leaves no open record. */
  unchanged(): void;
  /** Records that only an apply is left of an operation. */
  complete(operation: Operation): Promise<void>;
  /** Changes the description of the run, or the hosts that store its record. */
  update(
    progress: Partial<Pick<NamedRun, 'what' | 'titles' | 'mainStep' | 'agents'>> & {
      readonly hosts?: readonly string[];
    },
  ): void;
  /** Replaces the writing of the final record to the hosts, for a run that writes more to their state files at the same time. */
  storeWith(store: (run: NamedRun) => Promise<void>): void;
}
