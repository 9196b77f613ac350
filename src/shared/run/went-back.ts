/** Tells from the history whether a datacenter may have lost tokens since a snapshot, without anybody deleting them. */
import { DIRECT_ACCESS, ON_AGENT } from '../plan/operation.js';
import type { NamedRun, RestoredSnapshot } from './history.js';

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
const KEPT_APART: ReadonlySet<string> = new Set([...ON_AGENT, ...DIRECT_ACCESS, 'keys']);

/** Returns whether a host's history still has every restore and recovery since a time. */
export const reachesBackTo = (runs: readonly NamedRun[], time: number): boolean =>
  runs.some(({ operation, at }) => !KEPT_APART.has(operation) && Date.parse(at) <= time);
