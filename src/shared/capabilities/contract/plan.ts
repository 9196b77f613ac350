/** What a capability contributes to planning. */

import type { DiscoveredSettings } from '../../desired/discovered.js';
import type { AclToken, DesiredNode } from '../../desired/types.js';
import type { Lane, PlanBuilder } from '../../plan/builder.js';
import type { Subject } from '../../plan/checks/types.js';
import type { Membership } from '../../plan/cluster/former-nodes.js';
import type { Draft } from '../../plan/draft.js';
import type { Facts, ReachableFacts } from '../../plan/facts.js';
import type { CapabilityState } from '../../plan/host/steps.js';
import type { NodeWork } from '../../plan/host/work.js';
import type { Planned, Purpose } from '../../plan/request/types.js';
import type { PlanSecrets } from '../../plan/security/secrets.js';
import type { QueriedServer } from '../../plan/security/seen.js';
import type { PlanIssue, RecordedState } from '../../plan/types.js';
import type { Topology } from '../../topology/types.js';

export interface OnHost {
  readonly node: DesiredNode;
  readonly facts: ReachableFacts;
}

export interface PlannedHost extends OnHost {
  /** Its container was not created by Raftyard, and stays as it is. */
  readonly adopted: boolean;
  /** The facts of all hosts. */
  readonly all: Facts;
  readonly membership: Membership;
}

/** A capability's share of preparing a host. */
export interface HostChanges {
  /** Whether the host state must be recorded first. */
  readonly changes: boolean;
  /** Adds the steps that precede the start of the agent. */
  readonly addSteps: ((lane: Lane) => void) | null;
  /** Returns the work that is left for its phase. @param state computes the host state that this plan records */
  readonly deferred: (
    state: () => RecordedState,
  ) => Pick<NodeWork, 'beforeReplace' | 'guard' | 'names' | 'timer'>;
}

export interface HostConditions {
  readonly secrets: PlanSecrets | undefined;
  /** The plan starts or stops the firewall, which may flush other rules. */
  readonly flushesFirewall: boolean;
}

/** Adds core's steps for tokens. Both functions return the steps to wait for. */
export interface TokenSteps {
  make(needs: readonly string[]): readonly string[];
  revoke(node: string, token: string): readonly string[];
}

/** Plans a capability's overlapping tokens. */
export interface TokenPlanning {
  /** Returns the previous tokens that stay valid through this plan. */
  stillValid(topology: Topology, secrets: PlanSecrets | undefined, facts: Facts): readonly AclToken[];
  /** Adds the steps that precede the writing of tokens, and returns those that it must wait for. */
  beforeWrites(builder: PlanBuilder, draft: Draft, server: QueriedServer | undefined): readonly string[];
  /** Adds the steps that revoke unused tokens, and returns the tokens' names. */
  afterWrites(builder: PlanBuilder, draft: Draft, server: QueriedServer): readonly string[];
}

export interface RemovalOptions {
  readonly keepData: boolean;
  /** Steps that must succeed before the agent is removed. */
  readonly needs: readonly string[];
  /** The command that repeats the removal; default `apply`. */
  readonly command?: 'apply' | 'keep-data' | 'destroy' | 'destroy-keep-data';
}

type Remove<Result = void> = (lane: Lane, facts: ReachableFacts, options: RemovalOptions) => Result;

export interface PlanPart {
  /** Returns the host's facts that the agent's configuration depends on. */
  readonly discover: ((topology: Topology, facts: ReachableFacts) => Partial<DiscoveredSettings>) | null;
  /** Adds its rows to a host's preflight results. */
  readonly hostChecks: ((subject: Subject) => void) | null;
  /** Returns its issues on a host; a blocker stops all work there. @param agentStays the agent runs and is not recreated */
  readonly hostIssues: ((host: PlannedHost, agentStays: boolean) => readonly PlanIssue[]) | null;
  /** Returns the paths that it would write, and that hold someone else's files. */
  readonly foreignFiles: ((host: OnHost) => readonly string[]) | null;
  /** Returns the rules that core opens, records and closes with the agent's own. */
  readonly firewallRules: ((host: OnHost) => readonly string[]) | null;
  /** Returns its keys of the host state, as recorded before the plan's changes or after them. */
  readonly hostState: ((host: OnHost, moment: 'before' | 'after') => CapabilityState) | null;
  /** Compares a host with the desired state. */
  readonly prepareHost: ((host: PlannedHost, conditions: HostConditions) => HostChanges) | null;
  /** Adds its steps that let new addresses reach the existing agents, and returns all such steps. No agent starts or stops before them. */
  readonly admitAddresses: ((builder: PlanBuilder, draft: Draft) => readonly string[]) | null;
  /**
   * Adds its steps that follow the preparation of the hosts, and returns those that must succeed before an agent is stopped. It runs for the
   * new hosts before the moves, and for the others after them.
   */
  readonly beforeAgents: ((builder: PlanBuilder, draft: Draft) => readonly string[]) | null;
  /** Adds its steps at its position in `APPLY`, including removal if the document turns it off. `tokens` is null without a leader. */
  readonly phase: (builder: PlanBuilder, draft: Draft, tokens: TokenSteps | null) => void;
  /** Describes its steps for the plan's heading, if the name of its setting is not enough. */
  readonly purposes: ((planned: Planned) => readonly Purpose[]) | null;
  /** Rotates and revokes the tokens that it issues to users. */
  readonly overlappingTokens: TokenPlanning | null;
  /** Adds the steps that need the agent of a leaving node to be still a member. */
  readonly beforeNodeLeaves: Remove | null;
  /** Adds the steps of a destroy that need a leader, and returns their IDs. No agent is removed before them. */
  readonly beforeDestroy:
    | ((builder: PlanBuilder, hosts: readonly OnHost[], keepData: boolean) => readonly string[])
    | null;
  /** Removes its containers from a host, before the agent's. Called even if the host state is missing. */
  readonly removeContainers: Remove | null;
  /**
   * Removes its files and settings from a host, after the agent. Called only if the host state can be trusted.
   * @returns its keys of the host state, if it leaves something for a later run
   */
  readonly removeFromHost: Remove | Remove<CapabilityState> | null;
  /** Removes the settings that a twin cannot reproduce. */
  readonly forTwin: ((topology: Topology) => Topology) | null;
  /** Adapts the twin's first document to what the real hosts run now. */
  readonly twinBefore:
    | ((topology: Topology, running: readonly { readonly host: ReachableFacts }[]) => Topology)
    | null;
  /** Adapts its references to hosts once the twin's nodes are chosen. */
  readonly onTwinHosts: ((topology: Topology) => Topology) | null;
}
