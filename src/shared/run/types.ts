/** Progress events and summary of a run, for the command line and the window. */
import type { ErrorEnvelope } from '../errors.js';
import type { Pending } from '../settled/pending.js';
import type { Message, Text } from '../text/message.js';

export type StepState = 'waiting' | 'running' | 'done' | 'skipped' | 'failed' | 'cancelled';

export type ProgressEvent =
  | { readonly type: 'plan'; readonly plan: string; readonly steps: number }
  | {
      readonly type: 'step';
      readonly step: string;
      readonly host: string;
      readonly title: Text;
      readonly state: StepState;
      /** 0..1, if known. */
      readonly progress?: number;
      /** Short progress text, e.g. `12.4 of 38.0 MB`. */
      readonly message?: Text;
      readonly error?: ErrorEnvelope;
      /** Duration in milliseconds, for done, skipped and failed. */
      readonly ms?: number;
    }
  | { readonly type: 'output'; readonly step: string; readonly host: string; readonly text: string }
  /** All steps have ended, and the cluster has not settled yet. */
  | { readonly type: 'settling' }
  | { readonly type: 'summary'; readonly summary: ApplySummary };

export interface ApplicationFinding {
  readonly node: string;
  /** The ID of a check, service or session, or `agent`, `catalog`, `dns` or `locks`. */
  readonly id: string;
  readonly message: Text;
}

export interface ApplySummary {
  readonly result: 'done' | 'partial' | 'failed' | 'cancelled';
  /** Number of steps that changed a host. */
  readonly changed: number;
  readonly skipped: number;
  readonly failed: readonly { readonly step: string; readonly host: string; readonly error: ErrorEnvelope }[];
  /** Final state of each host, one sentence each. */
  readonly hosts: Readonly<Record<string, Message>>;
  /** Snapshots that the run saved on this computer before an upgrade or a deletion. */
  readonly snapshots?: readonly {
    readonly datacenter: string;
    readonly path: string;
    /** Taken from one server's own state, without a leader. */
    readonly stale: boolean;
    /** Taken from servers that had split off from the datacenter. */
    readonly diverged: boolean;
  }[];
  /** Accessor IDs of revoked tokens that a recovery made valid again, and that it has revoked again. */
  readonly revokedAgain?: readonly string[];
  /** Local problems that did not stop the run, and how to restore its snapshots. */
  readonly notes?: readonly Text[];
  /** What had not settled when the wait after the last step ended; absent if everything had. */
  readonly pending?: readonly Pending[];
  /** Milliseconds from the first container creation until all servers agree on a leader, by datacenter that the run bootstrapped. */
  readonly quorumMs?: Readonly<Record<string, number>>;
  /** The comparison of each changed agent's applications with their earlier state; absent if no running agent was changed. */
  readonly applications?: {
    /** Numbers of agents that were compared, and of what was seen to work on them again. */
    readonly agents: number;
    readonly services: number;
    readonly checks: number;
    readonly dnsNames: number;
    /** Milliseconds during which the run waited for that. */
    readonly waitedMs: number;
    /** What stopped the run. */
    readonly regressions: readonly ApplicationFinding[];
    /** Regressions that the plan announced, or that the user continued past. */
    readonly accepted: readonly ApplicationFinding[];
    readonly unverified: readonly ApplicationFinding[];
    /** Sessions that ended while their agent was changed. */
    readonly lostLocks: readonly ApplicationFinding[];
  };
  /** The services whose last instance the run has taken out of the cluster, with their nodes; absent if there are none. */
  readonly lostServices?: readonly {
    readonly services: readonly string[];
    readonly nodes: readonly string[];
  }[];
  /** The longest time in milliseconds for which a datacenter was seen without a leader; absent if no server was restarted. */
  readonly leaderlessMs?: number;
  /** Node name of the leader at the end of the run, by datacenter. */
  readonly leader?: Readonly<Record<string, string>>;
}
