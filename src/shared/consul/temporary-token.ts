/** Temporary ACL tokens, which Consul deletes when they expire. Pure. */
import { type Message, msg } from '../text/index.js';

export interface TemporaryToken {
  /** The secret. */
  readonly token: string;
  readonly accessor: string;
  /** ISO 8601, by the leader's clock. */
  readonly expiresAt: string;
}

/** Lifetimes in milliseconds. Consul accepts one minute to 24 hours. */
export const TOKEN_TTL = { defaultMs: 3_600_000, minMs: 60_000, maxMs: 86_400_000 } as const;

const DESCRIPTION = 'Raftyard: temporary token for ';

/** Returns the description of a temporary token in Consul. @param holder `user@computer` */
export const temporaryDescription = (holder: string): string => `${DESCRIPTION}${holder}`;

/** Returns whether a token in Consul's list is a temporary one that Raftyard created. */
export const isTemporary = ({ description }: { readonly description: string }): boolean =>
  description.startsWith(DESCRIPTION);

/** Returns the warning that the user confirms before a management token is shown. */
export const tokenWarning = (cluster: string): Message =>
  msg`Until it expires, this token can read, change and delete everything in ${cluster}, including other tokens.`;
