/** Keeps a cluster's timeline going from the readings of the low-rate watch. */
import type { DatacenterEvidence, Evidence } from '../../../shared/live/evidence.js';
import type { LiveEvent, LiveState } from '../../../shared/live/index.js';
import { checksOf } from '../../../shared/live/sight.js';
import { buildLiveState } from '../../../shared/live/state.js';
import { mapReading } from '../../../shared/reading.js';
import { eventsBetween } from './events.js';

/** That watch does not read the catalog. Events need only the instances that have checks, which the checks name. */
const withCheckedInstances = (seen: DatacenterEvidence): DatacenterEvidence => ({
  ...seen,
  instances: mapReading(checksOf(seen), (checks) => {
    const ofServices = checks.filter(({ serviceId }) => serviceId !== '');
    return [
      ...new Map(ofServices.map((one) => [JSON.stringify([one.node, one.serviceId]), one])).values(),
    ].map(({ node, service, serviceId }) => ({
      node,
      service,
      id: serviceId,
      address: '',
      port: 0,
      tags: [],
    }));
  }),
});

const keyOf = ({ kind, datacenter, node, service, check, to }: LiveEvent): string =>
  JSON.stringify([kind, datacenter, node, service, check, to]);

export class BackgroundEvents {
  /** The last reading in which each datacenter answered. A reading without an answer knows no members, which is no change. */
  readonly #answered = new Map<string, { readonly state: LiveState; readonly evidence: Evidence }>();
  readonly #silent = new Set<string>();
  readonly #unstarted = new Set<string>();
  readonly #reported = new Set<string>();

  /** Returns the events since the previous reading. @param now milliseconds since the epoch */
  next(reading: Evidence, now: number): LiveEvent[] {
    const evidence = { ...reading, datacenters: reading.datacenters.map(withCheckedInstances) };
    const state = buildLiveState(evidence, null, now);
    const answering = state.datacenters.flatMap(({ name, staleSince }) => (staleSince === null ? name : []));
    const events: LiveEvent[] = [];
    for (const [datacenter, before] of this.#answered) {
      const change = { at: state.asOf, datacenter, from: before.state.asOf };
      if (answering.includes(datacenter)) {
        if (this.#silent.delete(datacenter)) events.push({ ...change, kind: 'fresh' });
        const all = eventsBetween(before, { state, evidence }, this.#unstarted);
        events.push(...all.filter((event) => event.datacenter === datacenter));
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
