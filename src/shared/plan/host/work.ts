/** Planning state of a node: the change that its container needs, and the work deferred to its turn. */

import type { DesiredNode } from '../../desired/types.js';
import type { Message } from '../../text/index.js';
import type { Lane } from '../builder.js';
import type { DnsNeed } from '../capability-data/dns.js';
import type { GuardNeed } from '../capability-data/port-guard.js';
import type { TimerNeed } from '../capability-data/scheduled-snapshots.js';
import type { AddressChange } from '../cluster/address-types.js';
import type { ContainerFacts, ReachableFacts } from '../facts.js';
import type { SecretNeed } from '../security/secrets.js';
import type { RecordedState } from '../types.js';
import type { FileNeed, FirewallNeed, HostInput } from './steps.js';

export type Need = 'none' | 'run' | 'start' | 'replace' | 'later';

/** Changes that a node's services need. */
export interface ServicesNeed {
  /** The file to write, if it contains a token. */
  readonly secret?: { readonly path: string; readonly template: string };
  /** Files of ours to remove. */
  readonly unwanted: readonly { readonly path: string; readonly sha256: string }[];
  /** IDs that Raftyard registered, and that are to be removed. */
  readonly gone: readonly string[];
  /** A running agent has to reload its files: they change, or the catalog differs from them. */
  readonly reload: boolean;
}

/** Files to write, and record, before a container is recreated or restarted. */
export interface RestartFiles {
  readonly input: HostInput;
  readonly firewall: FirewallNeed;
  readonly secrets: readonly SecretNeed[];
  readonly services: ServicesNeed;
}

export interface NodeWork {
  readonly node: DesiredNode;
  readonly facts: ReachableFacts;
  readonly existing: ContainerFacts | undefined;
  /** Old container that an interrupted recreation left. */
  readonly aside: ContainerFacts | undefined;
  readonly need: Need;
  readonly why: readonly Message[];
  /** Why it would be recreated if there were a leader; absent if nothing is left out. */
  readonly held?: readonly Message[];
  /** Steps that must succeed before its new container starts. */
  readonly after?: readonly string[];
  /** The file with its name, if that is written only just before its new container starts. */
  readonly nameFile?: FileNeed;
  /** Its new addresses, and the tests that must pass before it is stopped; absent if it keeps its addresses. */
  readonly move?: { readonly changes: readonly AddressChange[]; readonly tests: readonly string[] };
  /** Step that starts it, if an earlier phase has added one. */
  readonly started?: string;
  readonly services: ServicesNeed;
  /** Absent unless its datacenter recovers from expired or damaged certificates, or its own are damaged or awaited. */
  readonly certificates?: {
    /** A server's steps that repair them; they must succeed before quorum is checked or an agent is stopped. */
    readonly repaired?: readonly string[];
    /** Whether a client is restarted once the servers have a leader. */
    readonly restart?: 'always' | 'unless-back';
  };
  /** Files to write when its container is recreated, or restarted for the first time; absent if none wait for that. */
  readonly turn?: RestartFiles;
  /** Firewall rules of ours to close at the end, and the state recorded then; absent if nothing is removed. */
  readonly ending?: { readonly rules: readonly string[]; readonly state: RecordedState };
  /** Adds a capability's steps that must directly precede the recreation of its container. */
  readonly beforeReplace?: (lane: Lane, needs: readonly string[]) => void;
  /** Change of the timer for daily snapshots; absent if there is none. */
  readonly timer?: TimerNeed;
  /** The guard of the API and the private ports; absent if the host has none and needs none. */
  readonly guard?: GuardNeed;
  /** DNS changes, and the state recorded on the host; absent if there are none. */
  readonly names?: { readonly need: DnsNeed; readonly state: RecordedState };
}

/** Returns whether a node's agent responds, if only to reject a token. */
export const responds = ({ facts }: NodeWork): boolean =>
  facts.agent !== undefined || facts.unread?.agent?.cause === 'denied';

export interface Datacenter {
  readonly name: string;
  readonly leadership: Leadership;
  /** Nodes that can be worked on. */
  readonly works: readonly NodeWork[];
  /** Servers whose hosts are unreachable, if the check of the quorum must fail without them. */
  readonly away: readonly Pick<NodeWork, 'node'>[];
  /** See `isLarge`. */
  readonly large: boolean;
  /** Which pairs of nodes are tested when agents start. */
  readonly checks: 'all' | 'changed';
}

/**
 * `led`: an agent reports a leader. `new`: no server has bootstrapped yet, so the first start begins or continues. `leaderless`: everything
 * else, such as a cluster that is off, has lost its quorum, or whose agents do not answer.
 */
export type Leadership = 'new' | 'led' | 'leaderless';
