/** Parameters and results of the cluster operations. */

import type { HostCheck } from '../../../shared/plan/checks/index.js';
import type { Facts } from '../../../shared/plan/facts.js';
import type { PlanRequest } from '../../../shared/plan/request/types.js';
import type { Plan } from '../../../shared/plan/types.js';
import type { Rehearsal } from '../../../shared/run/rehearsal.js';
import type { Message } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { TokenOptions } from '../../consul/authorised.js';
import type { ConnectionCaller } from '../access/connections.js';
import type { Baseline } from '../lineage/check.js';
import type { SecretOptions } from '../secrets/access.js';
import type { Change, KeptSecrets } from '../secrets/change.js';
import type { ProgressEvent } from '../types.js';

export interface Caller extends ConnectionCaller {
  readonly secrets: SecretOptions;
  /**
   * Shows the pending changes to a production cluster and prompts for its name; returns whether it matched. Absent: no confirmation is
   * requested.
   */
  readonly confirmName?: (name: string, effects: readonly Message[]) => Promise<boolean>;
  /**
   * Called before the preflight of a document that runs registrars or resolvers: practice hosts then get their images.
   * @throws RaftyardError image-unavailable if this computer has no source for one
   */
  readonly prepareHosts?: (topology: Topology, signal?: AbortSignal) => Promise<void>;
  /** Called when the preflight starts; returns a callback for its end. */
  readonly onPreflight?: (hosts: number) => () => void;
}

export interface PreflightResult {
  readonly facts: Facts;
  readonly checks: readonly HostCheck[];
}

/** A planned change with everything needed to apply it. */
export interface PlannedChange extends PreflightResult {
  readonly topology: Topology;
  readonly change: Change;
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
  /** Whether the plan needs confirmation: it changes hosts, or gives a host the cluster's keys for the first time. */
  readonly needsConfirmation: boolean;
  readonly imageArchive: string | undefined;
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
  readonly onEvent: (event: ProgressEvent) => void;
  /** Break a lock left by another holder. */
  readonly breakLock?: boolean;
  /** Regressions that do not stop the run: IDs of checks, IDs or names of services, `catalog` and `dns`. */
  readonly continuePast?: readonly string[] | undefined;
}

export interface AskOptions extends TokenOptions {
  readonly signal?: AbortSignal | undefined;
  /** false: do not unlock a locked vault, and query without a token. */
  readonly unlock?: boolean;
}
