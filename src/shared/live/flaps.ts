/** History of service check state changes, kept separate from the live state to keep that small. */
import { changedServices } from './diff.js';
import type { CheckStatus, LiveState } from './types.js';

export interface CheckChange {
  /** ISO 8601 */
  readonly at: string;
  readonly from: CheckStatus;
  readonly to: CheckStatus;
}

/** Changes by {@link checkKey}, newest first. */
export type CheckHistory = ReadonlyMap<string, readonly CheckChange[]>;

export const NO_HISTORY: CheckHistory = new Map();

/** How long a change is kept. */
export const REMEMBERED_MS = 3_600_000;
/** Maximum number of changes kept per check; one that changes more often in an hour is flapping in any case. */
const MAX_CHANGES = 120;
/** Maximum number of checks with a history; those with the oldest last change are dropped first. */
const MAX_CHECKS = 1000;

/** Returns a key that identifies a check of a service instance within the cluster. */
export const checkKey = (datacenter: string, node: string, instance: string, check: string): string =>
  JSON.stringify([datacenter, node, instance, check]);

/** Leaves out the services that are the same in `other`. */
function statesOf(liveState: LiveState, other: LiveState): Map<string, CheckStatus> {
  const states = new Map<string, CheckStatus>();
  for (const { datacenter, instances } of changedServices(liveState, other))
    for (const { node, id, checks } of instances)
      for (const check of checks) states.set(checkKey(datacenter, node, id, check.id), check.status);
  return states;
}

/**
 * Returns the history including the changes between two live states; the same object if there are none. A check that is new or was
 * temporarily absent does not count as changed. Pure.
 */
export function rememberChanges(
  history: CheckHistory,
  before: LiveState | null,
  after: LiveState,
): CheckHistory {
  if (before === null || before.cluster !== after.cluster || before.services === after.services)
    return history;
  const old = statesOf(before, after);
  if (old.size === 0) return history;
  const changed = [...statesOf(after, before)].flatMap(([key, to]) => {
    const from = old.get(key);
    return from === undefined || from === to ? [] : [{ key, change: { at: after.asOf, from, to } }];
  });
  if (changed.length === 0) return history;
  const next = new Map(history);
  for (const { key, change } of changed) {
    const kept = changesWithin(next.get(key) ?? [], Date.parse(after.asOf));
    // Deleted first, so that the map stays ordered by last change.
    next.delete(key);
    next.set(key, [change, ...kept].slice(0, MAX_CHANGES));
  }
  for (const key of next.keys()) {
    if (next.size <= MAX_CHECKS) break;
    next.delete(key);
  }
  return next;
}

/** Returns the changes of the last `ms` milliseconds, by default one hour. @param now milliseconds since the epoch */
export function changesWithin(
  changes: readonly CheckChange[],
  now: number,
  ms = REMEMBERED_MS,
): readonly CheckChange[] {
  return changes.filter(({ at }) => now - Date.parse(at) <= ms);
}
