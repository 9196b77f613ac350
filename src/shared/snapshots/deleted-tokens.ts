/**
 * Decides whether the tokens that a snapshot has and the cluster lacks were deleted. That follows only if the cluster's state has grown out
 * of the snapshot's. After an empty start, a recovery or the restore of another snapshot, they may just have been lost.
 */
import { DIRECT_ACCESS, ON_AGENT } from '../plan/operation.js';
import type { NamedRun, RestoredSnapshot } from '../run/history.js';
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

/** A restore of the same snapshot loses none of its tokens, and neither does one in another datacenter. */
function mayLoseTokens({ operation, restored }: NamedRun, snapshot: RestoredSnapshot): boolean {
  if (operation === 'recovery') return true;
  if (operation !== 'restore') return false;
  if (restored === undefined) return true;
  const isSameSnapshot = restored.index === snapshot.index && restored.term === snapshot.term;
  return restored.datacenter === snapshot.datacenter && !isSameSnapshot;
}

/** Returns whether a run may have taken the datacenter back since the snapshot. @param takenAt in milliseconds since the epoch */
export const wentBackSince = (
  runs: readonly NamedRun[],
  snapshot: RestoredSnapshot,
  takenAt: number,
): boolean =>
  runs.some((run) => Date.parse(run.end?.at ?? run.at) >= takenAt && mayLoseTokens(run, snapshot));

/** A host counts these apart from restores and recoveries when it drops its oldest runs. */
const KEPT_APART: ReadonlySet<string | undefined> = new Set([...ON_AGENT, ...DIRECT_ACCESS, 'keys']);

/** Returns whether a host's history still has every restore and recovery since a time. */
export const reachesBackTo = (runs: readonly NamedRun[], time: number): boolean =>
  runs.some(({ operation, at }) => !KEPT_APART.has(operation) && Date.parse(at) <= time);

/** Returns the restore that brings the deleted tokens back too. */
export function keepingDeletedTokens(planned: PlannedRestore): PlannedRestore {
  const { deletedTokens, ...others } = planned.oldCredentials;
  if (deletedTokens === undefined) return planned;
  const otherTokens = [...deletedTokens, ...(others.otherTokens ?? [])];
  return { ...planned, oldCredentials: { ...others, otherTokens } };
}
