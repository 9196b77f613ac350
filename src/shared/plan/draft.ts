/** A plan under construction: its inputs, and what the phases have computed and added so far. */

import type { DesiredNode } from '../desired/types.js';
import type { Topology } from '../topology/types.js';
import { PlanBuilder, type Written } from './builder.js';
import type { Membership } from './cluster/former-nodes.js';
import type { Facts } from './facts.js';
import type { Datacenter, NodeWork } from './host/work.js';
import type { LostDatacenter } from './lost-data/text.js';
import type { PlanOptions } from './options.js';
import type { CaProgress } from './security/ca-progress.js';
import type { RollOut } from './security/stages.js';

export interface Draft extends Written {
  readonly topology: Topology;
  /** Without the answers of returned servers that the plan removes. */
  readonly facts: Facts;
  /** As preflight found them. */
  readonly observed: Facts;
  readonly options: PlanOptions;
  readonly nodes: readonly DesiredNode[];
  /** Progress of the TLS, gossip and ACL rollout, and what this plan does about it. */
  readonly rollOut: RollOut;
  /** Progress of the replacement of the CA; absent if there is none. */
  readonly ca?: CaProgress;
  /** Current and former nodes. */
  readonly membership: Membership;
  /** The datacenters that had data, and have lost it. */
  readonly lost: readonly LostDatacenter[];
  /** Names of the datacenters that this plan sets up without data. */
  readonly emptied: ReadonlySet<string>;
  /** Datacenters with the nodes that can be worked on; empty before the hosts are prepared. */
  readonly datacenters: readonly Datacenter[];
  /** Steps before which no agent is stopped, such as those that save snapshots before an upgrade. */
  readonly saved: readonly string[];
  /** Steps that verify that the agents are running; empty before the agents are started. */
  readonly ordered: Ordered;
}

/** A part of planning: a pure function that returns the draft with its own steps and issues appended. */
export type Phase = (draft: Draft) => Draft;

/** Returns the nodes of all datacenters that can be worked on. */
export const nodeWorkOf = ({ datacenters }: Draft): readonly NodeWork[] =>
  datacenters.flatMap(({ works }) => works);

/** Creates a phase from a function that adds steps and issues and returns data for later phases. */
export const findingPhase =
  (
    add: (
      builder: PlanBuilder,
      draft: Draft,
    ) => Partial<Pick<Draft, 'datacenters' | 'membership' | 'saved' | 'ordered'>>,
  ): Phase =>
  (draft) => {
    const builder = new PlanBuilder(draft);
    const found = add(builder, draft);
    const { steps, issues, last } = builder;
    return { ...draft, ...found, steps, issues, last };
  };

/** Creates a phase from a function that adds steps and issues. */
export const phase = (add: (builder: PlanBuilder, draft: Draft) => void): Phase =>
  findingPhase((builder, draft) => {
    add(builder, draft);
    return {};
  });

export interface Ordered {
  /** Steps that verify the quorum of every datacenter. */
  readonly proven: readonly string[];
  /** The same, and the recreations of clients: later steps that stop agents wait for these. */
  readonly ended: readonly string[];
  /** Steps after which every agent has its token; undefined if no tokens are created. */
  readonly given: readonly string[] | undefined;
}
