/** What an operation that runs a plan declares. The planner makes its plan, and {@link ./planned.ts} turns it into an operation. */

import type { HostCheck } from '../../../shared/plan/checks/index.js';
import type { Facts } from '../../../shared/plan/facts.js';
import type { LegacyTokens, PlanOptions } from '../../../shared/plan/index.js';
import type { Intent, OpenWork, WorkDetails } from '../../../shared/plan/open-work/rules.js';
import type { PlannedOperation } from '../../../shared/plan/operation.js';
import type { SnapshotAccess } from '../../../shared/plan/snapshot-source.js';
import type { Plan } from '../../../shared/plan/types.js';
import type { Expectation } from '../../../shared/settled/pending.js';
import type { Message } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { StepHandlers } from '../apply/context.js';
import type { SecretAccess } from '../secrets/access.js';
import type { ApplySummary, ClusterSecrets, KeptSecrets, Site } from '../types.js';
import type { Operation } from './operation.js';

/** Everything that a plan is made from, apart from the document and the request. */
export interface PlanInputs {
  readonly facts: Facts;
  readonly secrets: KeptSecrets;
  readonly snapshotAccess: SnapshotAccess;
  /** The unfinished changes that the hosts record, newest first. */
  readonly open?: readonly OpenWork[];
  readonly legacy?: LegacyTokens | undefined;
  /** What this computer knows about the clusters with the document's ID. */
  readonly known?: PlanOptions['known'];
}

export interface InspectOptions {
  /** The preflight skips the clients on other hosts than these. */
  readonly limit?: readonly string[] | undefined;
  /** The change cannot run on practice hosts unless this computer provides the images of the capabilities. */
  readonly needsImages?: boolean;
}

interface RevisionOptions {
  /** The user accepts that changes from another computer are undone. */
  readonly overwrite?: boolean | undefined;
  /** The user starts a datacenter without its data. */
  readonly startsEmpty?: boolean;
  /** The plan's title says what differs from the last revision. */
  readonly compare?: boolean;
}

export interface PlanDefinition extends Pick<Operation<Plan, never>, 'route' | 'record'> {
  /** Returns the name of a run in the history, and the sentence that introduces it in the confirmation for a production cluster. */
  describe(plan: Plan): { readonly operation: PlannedOperation; readonly purpose: Message };
  /** The effects that the user confirms before the hosts are inspected, instead of those of the plan. */
  readonly confirmation?: readonly Message[] | undefined;
  /** @param create the plan will be applied, so a missing secret store may be created */
  secrets?(access: SecretAccess, create: boolean): Promise<KeptSecrets>;
  /** The hosts to lock before they are inspected. By default, these are the servers' hosts and the hosts that the plan changes. */
  readonly locks?: readonly string[];
  /** The request has the options `archive` and `archiveKnown`, which describe the user's image archive. */
  readonly usesArchive?: boolean;
  /** Reads the facts. By default, that is the preflight alone. */
  inspect?(
    preflight: (options?: InspectOptions) => Promise<Facts>,
    site: Site,
    imageArchive: string | undefined,
  ): Promise<Facts>;
  /** Returns the results of the host checks. By default, every host is checked for an apply. */
  checks?(facts: Facts): readonly HostCheck[];
  plan(inputs: PlanInputs): Plan;
  /** Returns what the open record needs, so that another computer can finish the change. */
  work?(plan: Plan, inputs: PlanInputs): Partial<Intent> & WorkDetails;
  /** Returns whether a run that is not done closes its record all the same. */
  isFinished?(summary: ApplySummary): boolean;
  /** Present if the operation applies the document. It then records a revision, and must not undo a newer one. */
  readonly revision?: RevisionOptions | undefined;
  /**
   * Creates the secrets that the plan needs, once it is confirmed. Secrets that were created earlier, for hosts that already have their own,
   * would be mistaken for the right ones.
   */
  makeSecrets?(secrets: ClusterSecrets, plan: Plan | undefined): Promise<void>;
  /** Changes this computer's records once the plan is confirmed, also if it has no steps. */
  begin?(facts: Facts): Promise<void>;
  /** The handlers of the steps that only this operation plans. */
  readonly steps?: Partial<StepHandlers>;
  /** Plans what is left after a run whose plan could not read everything. */
  remaining?(preflight: (options?: InspectOptions) => Promise<Facts>, secrets: KeptSecrets): Promise<Plan>;
  /** Returns what to wait for after the last step. Absent if the steps verify everything that they change. */
  readonly settled?: (topology: Topology, plan: Plan, facts: Facts) => Expectation | undefined;
  /** Returns the notes that follow the summary of a run. */
  notes?(plan: Plan, secrets: KeptSecrets): readonly Message[];
}
