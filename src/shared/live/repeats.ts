/** Removes events that report nothing new. Pure. */
import type { LiveEvent } from './types.js';

/** During an election, the members can briefly be read from a server that has not yet noticed a failure. */
const FLAP_MS = 2000;

const subjectOf = ({ kind, datacenter, node, service, check }: LiveEvent): string | undefined => {
  if (kind === 'check-critical' || kind === 'check-passing')
    return JSON.stringify([datacenter, node, service, check]);
  return ['node-failed', 'node-alive', 'node-joined', 'node-left'].includes(kind)
    ? `${datacenter}/${node}`
    : undefined;
};

/**
 * Returns the events without repeats, such as a critical check that a restarted watch finds again, and without a failed node that appears
 * alive for a moment.
 * @param events newest first, as is the result
 */
export function withoutRepeats(events: readonly LiveEvent[]): LiveEvent[] {
  const dropped = new Set<LiveEvent>();
  const kept = new Map<string, LiveEvent[]>();
  for (const event of events.toReversed()) {
    const subject = subjectOf(event);
    if (subject === undefined) continue;
    const earlier = kept.get(subject) ?? [];
    kept.set(subject, earlier);
    const last = earlier.at(-1);
    const isFlap =
      event.kind === 'node-failed' &&
      last?.kind === 'node-alive' &&
      Date.parse(event.at) - Date.parse(last.at) <= FLAP_MS;
    if (isFlap) dropped.add(earlier.pop() ?? last);
    if (earlier.at(-1)?.kind === event.kind) dropped.add(event);
    else earlier.push(event);
  }
  return events.filter((event) => !dropped.has(event));
}
