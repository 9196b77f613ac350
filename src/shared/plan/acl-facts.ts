/** Preflight facts about a cluster's ACLs. Contains no secrets. */

import type { Registrations } from './capability-data/applications.js';
import type { ExposedAccess } from './security/exposed-access.js';

interface FoundToken {
  /** The secret store has the same secret. */
  readonly stored: boolean;
  readonly policies: readonly string[];
  /** Roles and identities that users added, such as `role-name=ops`; absent if there are none. */
  readonly links?: readonly string[];
}

/** Raftyard's tokens and policies in Consul. */
export interface TokenFacts {
  /** By name. */
  readonly tokens: Readonly<Record<string, FoundToken>>;
  /** Rules by policy name. */
  readonly rules: Readonly<Record<string, string>>;
  /** Accessor IDs of earlier management tokens that are still valid. */
  readonly earlier: readonly string[];
  /** The anonymous token has the policy that DNS needs. */
  readonly dns: boolean;
  /** A reset or a restore from this computer was interrupted: where secrets differ, the store has the right ones. */
  readonly storeAhead: boolean;
}

export interface AclFacts {
  /** The queried server. */
  readonly node: string;
  readonly container: string;
  /** `no-token`: the store has no management token. `rejected`: Consul does not know it. */
  readonly found: TokenFacts | 'no-token' | 'rejected';
  /** Only if the token is rejected: the ACLs are as Consul creates them. */
  readonly tokenless?: true;
  /** Collected only if an application loses a service, or has two tokens. */
  readonly registrations?: Registrations;
  /** Collected only while all secrets are being replaced. */
  readonly exposed?: ExposedAccess;
  /** Nodes whose agents no longer use their replaced tokens, which are still valid; absent if there are none. */
  readonly settled?: readonly string[];
}
