/** Temporary ACL tokens, which Consul deletes when they expire. Pure. */

export interface TemporaryToken {
  /** The secret. */
  readonly token: string;
  readonly accessor: string;
  /** ISO 8601, by the leader's clock. */
  readonly expiresAt: string;
}

const DESCRIPTION = 'Raftyard: temporary token for ';

/** Returns the description of a temporary token in Consul. @param holder `user@computer` */
export const temporaryDescription = (holder: string): string => `${DESCRIPTION}${holder}`;

/** Returns whether a token in Consul's list is a temporary one that Raftyard created. */
export const isTemporary = ({ description }: { readonly description: string }): boolean =>
  description.startsWith(DESCRIPTION);
