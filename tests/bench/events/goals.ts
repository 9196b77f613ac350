/** Judges measurements. */
import type { Event } from './events.js';
import type { Measured, Phase } from './measure.js';

/** The events that must heal no later than with Swarm. Each runs for several rounds. */
export const RACES = ['container-killed', 'host-lost'];

export const hasRecovered = ({ during, after = during }: Measured): boolean => after.seconds !== null;

/** Adds up the failures of all hosts but one. */
export const total = (counts: Phase['requests'], except?: string): number =>
  Object.entries(counts).reduce((sum, [host, count]) => (host === except ? sum : sum + count), 0);

/** Returns the missed goals that do not depend on the machine's speed. */
export function wrongOutcomes({ named }: Event, measured: Measured): string[] {
  const isNamed = named === undefined || measured.problems.some((problem) => named.test(problem));
  return [
    ...(hasRecovered(measured) ? [] : ['it did not heal']),
    ...(measured.wronglyHealthy ? ['status said healthy while lookups kept failing'] : []),
    ...(isNamed ? [] : ['status did not name it']),
  ];
}

export function missedGoals(event: Event, measured: Measured): string[] {
  const { withinSeconds = Number.POSITIVE_INFINITY, isLossless, restarts } = event;
  const { during, after = during } = measured;
  const hasLost = [during, after].some(
    ({ requests, external }) => total(requests, restarts) + total(external, restarts) > 0,
  );
  return [
    ...wrongOutcomes(event, measured),
    ...((during.seconds ?? 0) > withinSeconds ? [`it took more than ${withinSeconds} s to heal`] : []),
    ...(isLossless && hasLost ? ['requests or lookups failed'] : []),
  ];
}

/** Returns whether even our fastest round healed later than Swarm's slowest. */
export function isSlower(ours: readonly Measured[], swarm: readonly Measured[]): boolean {
  const times = (rounds: readonly Measured[]) =>
    rounds.map(({ during }) => during.seconds ?? Number.POSITIVE_INFINITY);
  return ours.length > 0 && swarm.length > 0 && Math.min(...times(ours)) > Math.max(...times(swarm));
}
