/**
 * Decides whether the tokens that a snapshot has and the cluster lacks were deleted. That follows only if the cluster's state has grown out
 * of the snapshot's. After an empty start, a recovery or the restore of another snapshot, they may just have been lost.
 */
import type { ArchivedToken } from './archived-credentials.js';
import type { PlannedRestore } from './types.js';

/** A token as Consul lists it. */
export type PresentToken = Pick<ArchivedToken, 'accessor' | 'createdAt' | 'local'>;

/** Every cluster has the anonymous token, and Raftyard reuses accessor IDs, so the time of creation is part of a token's identity. */
export const identityOf = ({ accessor, createdAt }: PresentToken): string => `${accessor} ${createdAt}`;

/** Returns the tokens that have existed ever since the snapshot. Servers that started empty have none. */
export function survivors(
  archived: readonly PresentToken[],
  present: readonly PresentToken[],
): readonly PresentToken[] {
  const identities = new Set(present.map(identityOf));
  return archived.filter((token) => token.createdAt > 0 && identities.has(identityOf(token)));
}

/** Returns the restore that brings the deleted tokens back too. */
export function keepingDeletedTokens(planned: PlannedRestore): PlannedRestore {
  const { deletedTokens, ...others } = planned.oldCredentials;
  if (deletedTokens === undefined) return planned;
  const otherTokens = [...deletedTokens, ...(others.otherTokens ?? [])];
  return { ...planned, oldCredentials: { ...others, otherTokens } };
}
