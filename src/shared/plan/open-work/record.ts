/** The record that hosts keep of a change that has begun and not ended. */
import type { PastRun } from '../host-state.js';
import { OPERATIONS } from '../operation.js';

/** The two halves of an application's token rotation are applies in the history, but no other apply finishes them. */
export const WORK_KINDS = [...OPERATIONS, 'token-rotation', 'token-revocation'] as const;
export type WorkKind = (typeof WORK_KINDS)[number];

/** What another computer needs to finish a change. Every user of the hosts can read it, so it must contain no secret. */
export interface WorkDetails {
  /** The part of the cluster that it changes, such as a datacenter; absent for the whole cluster. */
  readonly scope?: string | undefined;
  /** The arguments of the command that finishes it, after the document. */
  readonly arguments?: readonly string[] | undefined;
  /** JSON that only the operation reads. */
  readonly values?: unknown;
}

/** `locked`: another computer holds the lock, and may still be running. `running`: this computer is running it. */
export const WORK_STATES = ['stopped', 'locked', 'running', 'closed'] as const;

export interface OpenWork extends WorkDetails, Pick<PastRun, 'run' | 'who' | 'at'> {
  /** `unknown` for a record that is damaged, or that a later version of Raftyard wrote. */
  readonly operation: WorkKind | 'unknown';
  /** The hosts that the record was written to. */
  readonly hosts: readonly string[];
  /** The operation's own part is done, and any apply does the rest. */
  readonly onlyApplyLeft?: boolean | undefined;
  /** The host without a server that alone has this record, which is therefore `unknown`. Never stored. */
  readonly onlyOn?: string | undefined;
  readonly state: (typeof WORK_STATES)[number];
}
