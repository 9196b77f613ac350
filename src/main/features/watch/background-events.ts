/** Keeps a cluster's timeline going from the readings of the low-rate watch. */
import { servicesOf } from '../../../shared/live/datacenter.js';
import { type Evidence, lastKnown } from '../../../shared/live/evidence.js';
import type { LiveEvent, LiveState, ObservedCheck } from '../../../shared/live/index.js';
import { eventsBetween } from './events.js';

interface Observation {
  readonly state: LiveState;
  readonly evidence: Evidence;
}

const checksIn = ({ evidence }: Observation, datacenter: string): readonly ObservedCheck[] =>
  evidence.datacenters
    .flatMap(({ name, checks }) => (name === datacenter && lastKnown(checks)) || [])
    .filter(({ serviceId }) => serviceId !== '');

/**
 * Returns the events of one datacenter. The low-rate watch does not read the catalog, so its states get their instances from the checks:
 * only those with a critical check in either reading, because no other can have an event.
 */
function eventsOf(
  datacenter: string,
  before: Observation,
  after: Observation,
  unstarted: Set<string>,
): LiveEvent[] {
  const [were, are] = [checksIn(before, datacenter), checksIn(after, datacenter)];
  const critical = [...were, ...are].filter(({ status }) => status === 'critical');
  const ids = new Set(critical.map(({ serviceId }) => serviceId));
  const withServices = ({ state, evidence }: Observation, all: readonly ObservedCheck[]): Observation => {
    const checks = all.filter(({ serviceId }) => ids.has(serviceId));
    const instances = [...new Map(checks.map((one) => [`${one.node}/${one.serviceId}`, one])).values()].map(
      ({ node, service, serviceId }) => ({ node, service, id: serviceId, address: '', port: 0, tags: [] }),
    );
    return { state: { ...state, services: servicesOf(datacenter, instances, checks) }, evidence };
  };
  return eventsBetween(withServices(before, were), withServices(after, are), unstarted).filter(
    (event) => event.datacenter === datacenter,
  );
}

const keyOf = ({ kind, datacenter, node, service, check, to }: LiveEvent): string =>
  JSON.stringify([kind, datacenter, node, service, check, to]);

export class BackgroundEvents {
  /** The last reading in which each datacenter answered. A reading without an answer knows no members, which is no change. */
  readonly #answered = new Map<string, Observation>();
  readonly #silent = new Set<string>();
  readonly #unstarted = new Set<string>();
  readonly #reported = new Set<string>();

  /** Returns the events since the previous reading. */
  next(state: LiveState, evidence: Evidence): LiveEvent[] {
    const answering = state.datacenters.flatMap(({ name, staleSince }) => (staleSince === null ? name : []));
    const events: LiveEvent[] = [];
    for (const [datacenter, before] of this.#answered) {
      const change = { at: state.asOf, datacenter, from: before.state.asOf };
      if (answering.includes(datacenter)) {
        if (this.#silent.delete(datacenter)) events.push({ ...change, kind: 'fresh' });
        events.push(...eventsOf(datacenter, before, { state, evidence }, this.#unstarted));
      } else if (!this.#silent.has(datacenter)) {
        this.#silent.add(datacenter);
        events.push({ ...change, kind: 'stale' });
      }
    }
    for (const name of answering) this.#answered.set(name, { state, evidence });
    for (const event of events) this.#reported.add(keyOf(event));
    return events;
  }

  /** Returns whether an event was reported. The live view finds it again when it resumes, with the wrong time. */
  hasReported(event: LiveEvent): boolean {
    return this.#reported.has(keyOf(event));
  }
}
