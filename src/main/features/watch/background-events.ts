/** Keeps a cluster's timeline going from the readings of the low-rate watch. */
import { servicesOf } from '../../../shared/live/datacenter.js';
import { type Evidence, lastKnown } from '../../../shared/live/evidence.js';
import {
  checkKey,
  type EventMemory,
  type LiveEvent,
  type LiveState,
  type ObservedCheck,
} from '../../../shared/live/index.js';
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
 * only those with a check that is critical in either reading or has failed before, because no other can have an event.
 */
function eventsOf(
  datacenter: string,
  before: Observation,
  after: Observation,
  memory: EventMemory,
): LiveEvent[] {
  const [were, are] = [checksIn(before, datacenter), checksIn(after, datacenter)];
  const critical = [...were, ...are].filter(
    ({ status, node, serviceId, id }) =>
      status === 'critical' || memory.has(checkKey(datacenter, node, serviceId, id)),
  );
  const ids = new Set(critical.map(({ serviceId }) => serviceId));
  const withServices = ({ state, evidence }: Observation, all: readonly ObservedCheck[]): Observation => {
    const checks = all.filter(({ serviceId }) => ids.has(serviceId));
    const instances = [...new Map(checks.map((one) => [`${one.node}/${one.serviceId}`, one])).values()].map(
      ({ node, service, serviceId }) => ({ node, service, id: serviceId, address: '', port: 0, tags: [] }),
    );
    return { state: { ...state, services: servicesOf(datacenter, instances, checks) }, evidence };
  };
  return eventsBetween(withServices(before, were), withServices(after, are), memory).filter(
    (event) => event.datacenter === datacenter,
  );
}

export class BackgroundEvents {
  /** The last reading in which each datacenter answered. A reading without an answer knows no members, which is no change. */
  readonly #answered = new Map<string, Observation>();
  readonly #silent = new Set<string>();
  readonly #memory: EventMemory = new Map();

  /** Returns the events since the previous reading. */
  next(state: LiveState, evidence: Evidence): LiveEvent[] {
    const answering = state.datacenters.flatMap(({ name, staleSince }) => (staleSince === null ? name : []));
    const events: LiveEvent[] = [];
    for (const [datacenter, before] of this.#answered) {
      const change = { at: state.asOf, datacenter, from: before.state.asOf };
      if (answering.includes(datacenter)) {
        if (this.#silent.delete(datacenter)) events.push({ ...change, kind: 'fresh' });
        events.push(...eventsOf(datacenter, before, { state, evidence }, this.#memory));
      } else if (!this.#silent.has(datacenter)) {
        this.#silent.add(datacenter);
        events.push({ ...change, kind: 'stale' });
      }
    }
    for (const name of answering) this.#answered.set(name, { state, evidence });
    return events;
  }
}

/** Returns what an event changes the state of, such as one container, or a datacenter's leader. */
function subjectOf({ kind, datacenter, node, service, check, to }: LiveEvent): string {
  const [topic] = kind.replace('fresh', 'stale').split('-');
  if (topic === 'leader') return JSON.stringify([topic, datacenter]);
  return JSON.stringify([topic, datacenter, node, service, check, topic === 'wan' && to]);
}

/** The events of the low-rate watch. The live view finds them again when it resumes, with the wrong time, as its readings come in. */
export class ReportedEvents {
  readonly #last = new Map<string, LiveEvent>();

  add(events: readonly LiveEvent[]): void {
    for (const event of events) this.#last.set(subjectOf(event), event);
  }

  /** Returns the live view's events without those. Only its first event on each subject can be one of them. */
  without(events: readonly LiveEvent[]): LiveEvent[] {
    return events.filter((event) => {
      const last = this.#last.get(subjectOf(event));
      this.#last.delete(subjectOf(event));
      return last?.kind !== event.kind || last.node !== event.node || last.to !== event.to;
    });
  }
}
