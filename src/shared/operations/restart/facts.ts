/** What a restart adds to the facts of preflight. */
import type { ErrorEnvelope } from '../../errors.js';
import type { HostFacts } from '../../plan/facts.js';
import type { Restartable } from '../../plan/operation-data/restart.js';
import type { LegacyTokens } from '../../plan/security/legacy-tokens.js';

export type RestartHostFacts = HostFacts & {
  /** An error says why the host's agent cannot be restarted. */
  readonly restart?: Restartable | ErrorEnvelope;
  /** Present if the new version of the host's server drops them. */
  readonly legacyTokens?: LegacyTokens;
};

export type RestartFacts = Readonly<Record<string, RestartHostFacts>>;
