/** What a restart adds to the facts of preflight. */
import type { ErrorEnvelope } from '../../errors.js';
import type { HostFacts } from '../facts.js';
import type { LegacyTokens } from '../security/legacy-tokens.js';
import type { Restartable } from './types.js';

export type RestartHostFacts = HostFacts & {
  /** An error says why the host's agent cannot be restarted. */
  readonly restart?: Restartable | ErrorEnvelope;
  /** Present if the new version of the host's server drops them. */
  readonly legacyTokens?: LegacyTokens;
};

export type RestartFacts = Readonly<Record<string, RestartHostFacts>>;
