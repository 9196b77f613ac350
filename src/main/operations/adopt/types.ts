import type { SecretValues } from '../../../shared/desired/index.js';
import type { AdoptionOptions } from '../../../shared/operations/adopt/steps.js';
import type { Topology } from '../../../shared/topology/index.js';
import type { OldServer } from './revoked-tokens.js';

/** An adoption or its reversal, after the old agents were inspected. It contains secrets, and never leaves the main process. */
export interface Adoption extends Pick<AdoptionOptions, 'hosts' | 'issues'> {
  readonly undo: boolean;
  /** The user's document, with the token for the old agents. */
  readonly source: Topology;
  /** A token that the user typed, in place of the document's. */
  readonly typed: string | null;
  /** The adopted cluster, for which the plan is made. */
  readonly topology: Topology;
  /** Replaces the user's document when the run has succeeded. */
  readonly document: string;
  /** The cluster's existing keys and tokens; stored only after confirmation. */
  readonly secrets: SecretValues;
  /** For an undo: the old agents' configurations as JSON; absent if one could not be read. */
  readonly oldConfigs?: string | undefined;
  /** For an undo: the servers with ACLs that have yet to go back. */
  readonly oldServers?: readonly OldServer[];
}
