/** A plan in the user's terms. It is derived from the plan, and is part of neither its ID nor its JSON. */
import type { Message, Text } from '../../text/index.js';
import type { Role, Topology } from '../../topology/types.js';
import type { Facts } from '../facts.js';
import type { IssueCode } from '../issue-codes.js';
import type { Plan, Step } from '../types.js';

export interface PlanRequest {
  /** One sentence: `Connect orders on docker04`. Names the first few purposes. */
  readonly title: Message;
  /** The purposes that the title only counts. */
  readonly more: readonly Message[];
  /** How many nodes, services, applications and settings change. A first deployment, or an operation such as a destroy, counts as one. */
  readonly count: number;
  /** The line below the title: `1 change · restarts nothing`. */
  readonly scope: Message;
  /** Applications that get access or a new token, so that their containers must be created with it. */
  readonly connected: readonly string[];
  /** Codes of the warnings that the title states, because the user asked for what they announce. */
  readonly stated?: readonly IssueCode[];
  /** All nodes; absent unless one is added, removed or moved, or changes its role. */
  readonly nodes?: { readonly before: readonly PlannedNode[]; readonly after: readonly PlannedNode[] };
}

export interface PlannedNode {
  readonly name: string;
  readonly datacenter: string;
  readonly role: Role;
  readonly change?: 'added' | 'removed' | 'changed';
  /** The host or address of a node that moves, or the role that it gets. */
  readonly note?: Text;
}

export interface Planned {
  readonly topology: Topology;
  readonly facts: Facts;
  readonly plan: Plan;
  /** The document of the cluster's latest revision, if it is known. */
  readonly applied?: Topology | undefined;
}

export interface Purpose {
  readonly text: Message;
  /** How many changes it stands for. Default: 1. */
  readonly count?: number;
  /** Steps that need no other description. */
  readonly steps?: readonly Step[];
  /** The code of the warnings that its text states. */
  readonly states?: IssueCode;
  readonly application?: { readonly name: string; readonly connects: boolean };
}
