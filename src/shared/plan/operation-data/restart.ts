/** The request, facts, step and issue codes of a restart. None of them contains a secret. */
import type { Message } from '../../text/message.js';

export interface RestartRequest {
  /** Absent: every node. */
  readonly node?: string | undefined;
  /** Restart this node even if the cluster would lose quorum. */
  readonly anyway?: boolean | undefined;
  /** Also restart the agents that an unfinished restart of all has done. */
  readonly fromStart?: boolean | undefined;
  /** false: save no snapshot before a version changes. */
  readonly snapshot?: boolean | undefined;
  /** Milliseconds to wait until quorum allows the restart; default: as long as an apply. */
  readonly quorumWaitMs?: number | undefined;
}

/** What a restart of one agent does. Its step runs only if this is still true. */
export interface RestartTarget {
  readonly form: 'unit' | 'container';
  readonly name: string;
  /** Running units that systemd stops or restarts with it. */
  readonly dependents: readonly string[];
  /** Consul version that will start; absent for a managed agent, whose image decides it. */
  readonly version?: string | undefined;
}

export interface Restartable {
  readonly target: RestartTarget;
  readonly running: boolean;
  /** Consul version that runs or last ran; absent for a managed agent, or if it is unknown. */
  readonly current?: string | undefined;
  /** An unfinished restart of all agents has done it, with the same version and configuration. */
  readonly done?: boolean;
  /** Why its configuration was not fully validated. */
  readonly unchecked?: Message | undefined;
  /** IDs of the services and checks that its files no longer define. */
  readonly removed?: { readonly services: readonly string[]; readonly checks: readonly string[] } | undefined;
}

export interface RestartAction extends Pick<RestartRequest, 'anyway' | 'quorumWaitMs'> {
  readonly kind: 'agent-restart';
  readonly target: RestartTarget;
  /** No other agent follows, so the other servers need not all be healthy afterwards. */
  readonly alone: boolean;
}

/** Ends a restart of all agents, so that the next one starts from the beginning. */
export interface RestartMarksAction {
  readonly kind: 'restart-marks-remove';
  readonly hosts: readonly string[];
}

export type RestartIssueCode =
  | 'restart-anyway'
  | 'restart-dependents'
  | 'restart-refused'
  | 'restart-removes'
  | 'restart-resumes'
  | 'restart-unchecked'
  | 'restart-version';
