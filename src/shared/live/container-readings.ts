/** What the readings of the hosts' containers add to a live state. Pure. */
import { type Evidence, isPending, PENDING } from './evidence.js';
import { instanceKey } from './lookup.js';
import { containersIn } from './names/index.js';
import type { NameVerdict } from './names/types.js';
import type { LiveState } from './types.js';

/** Returns the value of {@link LiveState.unreadContainers}. */
export function unreadContainersIn(evidence: Evidence): NonNullable<LiveState['unreadContainers']> {
  if (evidence.hasRegistrars !== true) return [];
  const readings = new Map(
    evidence.survey.hosts.map(({ host, failedContainers }) => [host, failedContainers]),
  );
  return evidence.datacenters
    .flatMap(({ planned }) => planned ?? [])
    .flatMap(({ name: node, host }) => {
      const reading = readings.get(host) ?? PENDING;
      return reading.state === 'complete' ? [] : { node, isPending: isPending(reading) };
    });
}

/** Returns the value of {@link LiveState.failingInstances}. */
export function failingInstancesIn(evidence: Evidence, verdicts: readonly NameVerdict[]): number {
  const failingIn = (seen: Evidence['datacenters'][number]) => {
    const failing = verdicts
      .flatMap(({ datacenter, troubled }) => (datacenter === seen.name ? troubled : []))
      .filter(({ standing, reported }) => standing === 'failing' && reported !== undefined);
    if (failing.length === 0) return [];
    const ofContainers = new Set(
      containersIn(evidence, seen).flatMap(({ node, startedInstances = [] }) =>
        startedInstances.map(({ id }) => instanceKey({ node, id })),
      ),
    );
    return failing.filter((instance) => ofContainers.has(instanceKey(instance)));
  };
  return evidence.datacenters.flatMap(failingIn).length;
}
