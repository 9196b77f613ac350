/** What an operation declares. The runner does everything else: see {@link ./run.ts}. */

import type { RaftyardError } from '../../../shared/errors.js';
import type { Intent, OpenWork, WorkDetails } from '../../../shared/plan/open-work/rules.js';
import type { Operation as OperationName } from '../../../shared/plan/operation.js';
import type { NamedRun } from '../../../shared/run/history.js';
import type { Expectation, Pending } from '../../../shared/settled/pending.js';
import type { Message } from '../../../shared/text/index.js';
import type { HostConnector } from '../../host/types.js';
import type { SecretAccess } from '../secrets/access.js';
import type { HostsOf } from '../secrets/registry-login.js';
import type { KeptSecrets, RunHistory, Site } from '../types.js';

/** How a run has ended: it has done its work, it has failed before any change, or it has left the work half done. */
export type WorkEnd = 'finished' | 'unchanged' | 'unfinished';

/**
 * `only-closes`: the run has no record of its own, and fails unless it closes those of others. `erased`: its success leaves no closed record,
 * even for a moment, because no later run would delete it.
 */
export type RecordUse = 'only-closes' | 'erased';

/** The hosts that no other run may change while an operation runs. */
export interface Locks {
  /** The command, as other users see it when they encounter the lock. */
  readonly why: string;
  /** The operation fails unless it can lock these hosts. */
  readonly hosts?: readonly string[];
  /** These hosts are skipped if they are down, because no other run can change them either. */
  readonly unlessDown?: readonly string[];
  /** These hosts are skipped if the login fails for any reason, because the operation must work while they are broken. */
  readonly ifReachable?: readonly string[];
  /**
   * These hosts are locked when `prepare` first connects to them, so that each is dialed once. If one cannot be locked although no other run
   * holds its lock, the operation decides what that means: see {@link RunSite.unlocked}.
   */
  readonly whenInspected?: readonly string[];
  /** A user who cannot become root cannot take locks. With this option, such a user only has to wait for the locks of others. */
  readonly withoutRoot?: boolean;
}

/** How the history describes a run. */
export interface HistoryEntry extends Partial<Pick<NamedRun, 'kind' | 'plan' | 'restored'>> {
  readonly operation: OperationName;
  /** Every user of the hosts can read the title, so it must contain no secret and no free text. */
  readonly title?: Message;
  /** The hosts that store the record, in addition to this computer. */
  readonly hosts: readonly string[];
  /** The run is recorded only once it calls {@link RunHistory.start}, because it may end before it changes anything. */
  readonly startsLater?: boolean;
}

export interface RunSite extends Site {
  readonly history: RunHistory;
  /** The unfinished changes that the locked hosts record, newest first. */
  readonly open: readonly OpenWork[];
  /** Returns why a record could not be written or closed. */
  recordFailure(): Message | undefined;
  /** The hosts that could not be locked, each with the reason. */
  readonly unlocked: ReadonlyMap<string, RaftyardError>;
}

export type Outcome = Pick<NonNullable<NamedRun['end']>, 'result' | 'changed'> &
  Pick<NamedRun, 'request' | 'deployment'> & {
    /** What becomes of the open record. By default, only a run that is done closes it. */
    readonly work?: WorkEnd;
  };

/** One change to a cluster. The runner uses the members in the order in which they are listed here. */
export interface Operation<Prepared, Result> {
  /**
   * The effects that the user confirms by typing the name of a production cluster; nothing is asked if there are none. A list is confirmed
   * before anything else happens, and the result of a function after `prepare`.
   */
  readonly confirmation?: readonly Message[] | ((prepared: Prepared) => readonly Message[]);
  /** Unlocks the secrets that the operation needs. */
  secrets?(access: SecretAccess): Promise<KeptSecrets>;
  /** Reaches the hosts with the logins of another document, through a connector of the operation's own. */
  readonly route?: { readonly from: HostsOf; connector(direct: HostConnector): HostConnector } | undefined;
  readonly locks?: Locks | undefined;
  /** Makes the plan or the review while the hosts are locked. It changes nothing. */
  prepare(site: Site): Promise<Prepared>;
  /** The last step before the change. It returns a result to end the operation without one. */
  begin?(prepared: Prepared, site: Site): Promise<{ readonly ended: Result } | undefined>;
  /** The hosts to lock that only `prepare` could determine. They are treated like {@link Locks.whenInspected}. */
  moreLocks?(prepared: Prepared): readonly string[];
  /** Returns undefined for a run that is not part of the history. */
  history?(prepared: Prepared): HistoryEntry | undefined;
  /**
   * Describes the open record of a run that locks hosts. By default, it has the operation of the history entry. The table in
   * `shared/plan/open-work/rules.ts` declares which records each operation finishes or refuses.
   */
  work?(prepared: Prepared): Intent & WorkDetails;
  readonly record?: RecordUse | undefined;
  /**
   * Returns the runs whose records `prepare` has promised to close. Such an operation has already refused the records that forbid the change,
   * and its result reports {@link RunSite.recordFailure}.
   */
  closes?(prepared: Prepared): readonly string[];
  /** The conditions to wait for after `run`. A small operation declares none. */
  settled?(prepared: Prepared, site: RunSite): Expectation | undefined;
  run(prepared: Prepared, site: RunSite): Promise<Result>;
  /** Describes a result for the history. By default, a run that returns is done and has made one change. */
  outcome?(result: Result, prepared: Prepared): Outcome;
  /** Completes the result once it is recorded. `pending` lists the conditions that were not met in time. */
  finish?(
    result: Result,
    pending: readonly Pending[],
    prepared: Prepared,
    site: RunSite,
  ): Result | Promise<Result>;
}
