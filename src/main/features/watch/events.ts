/** Finds the events between two readings of a cluster. */
import { type DatacenterEvidence, type Evidence, lastKnown } from '../../../shared/live/evidence.js';
import { diffLive, type EventMemory, type LiveEvent, type LiveState } from '../../../shared/live/index.js';
import { checksOf, membersOf } from '../../../shared/live/sight.js';
import { gapOf, type Reading } from '../../../shared/reading.js';

/** Returns how much of a datacenter is in view. What only comes into view, or leaves it, has not changed. */
function sightOf(seen: DatacenterEvidence | undefined, ofChecks: boolean): string {
  if (seen === undefined) return '';
  const lists: Reading<unknown>[] = ofChecks ? [checksOf(seen), seen.instances] : [];
  // The document's nodes are always in view.
  if (seen.planned === null) lists.push(membersOf(seen));
  return lists.map((list) => [lastKnown(list) === undefined, gapOf(list)?.cause === 'filtered']).join();
}

const FROM_CHECKS: ReadonlySet<LiveEvent['kind']> = new Set([
  'check-critical',
  'maintenance-on',
  'maintenance-off',
]);

/** Returns the events, without those of a list that is in view in only one of the readings. @param memory see {@link diffLive} */
export function eventsBetween(
  before: { readonly state: LiveState | null; readonly evidence: Evidence | undefined },
  after: { readonly state: LiveState; readonly evidence: Evidence },
  memory: EventMemory,
): LiveEvent[] {
  return diffLive(before.state, after.state, memory).filter(({ kind, datacenter }) => {
    // A recovery follows a failure that was seen.
    if (kind === 'check-passing') return true;
    const [old, now] = [before, after].map(({ evidence }) =>
      sightOf(
        evidence?.datacenters.find(({ name }) => name === datacenter),
        FROM_CHECKS.has(kind),
      ),
    );
    return old === now;
  });
}
