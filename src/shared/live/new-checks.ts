/** Keeps a new health check from raising an alert before its first run. Pure. */
import { mapReading, visibleIn } from '../reading.js';
import { namesInstance } from '../values/mutes.js';
import type { Evidence } from './evidence.js';
import { serviceKey } from './names/key.js';
import type { ObservedCheck } from './observations.js';
import type { LiveCheck, LiveProblem } from './types.js';

/** An agent first runs a check at a random time within its interval. One that has not run after this time is reported. */
const FIRST_RUN_MS = 60_000;

/** Consul registers a check as critical, without output. One that has run can look the same, but its entry in the catalog has changed. */
export const looksUnstarted = (check: Pick<LiveCheck, 'status' | 'output' | 'hasChanged'>): boolean =>
  check.status === 'critical' && check.output === '' && !check.hasChanged;

const keyOf = ({ node, id }: ObservedCheck): string => `${node}\n${id}`;

export class NewChecks {
  /** For each datacenter that was read: when each of its checks stops counting as new. */
  readonly #until = new Map<string, ReadonlyMap<string, number>>();
  #waiting = false;

  /** Whether the last evidence had a check that has yet to run. */
  get waiting(): boolean {
    return this.#waiting;
  }

  /**
   * Returns the evidence without the checks that have appeared since an earlier one, and have not run yet.
   * @param now milliseconds on a monotonic clock
   * @param reported a service among these problems that is down, or has too few instances, keeps its checks, so that a new instance does not seem to end its outage
   */
  without(evidence: Evidence, now: number, reported: readonly LiveProblem[] = []): Evidence {
    this.#waiting = false;
    const down = new Set(
      reported.filter(({ code }) => code === 'name-down' || code === 'too-few-instances').map(serviceKey),
    );
    const datacenters = evidence.datacenters.map((seen) => {
      const [checks, before] = [visibleIn(seen.checks), this.#until.get(seen.name)];
      if (checks === undefined) return seen;
      const endOf = (check: ObservedCheck): number =>
        before !== undefined && looksUnstarted(check) ? (before.get(keyOf(check)) ?? now + FIRST_RUN_MS) : 0;
      this.#until.set(seen.name, new Map(checks.map((check) => [keyOf(check), endOf(check)])));
      // Without its check, a muted instance would seem to have recovered when its agent restarts.
      const isMuted = ({ service, node, serviceId: id }: ObservedCheck) =>
        evidence.mutes?.some((mute) => namesInstance(mute, { datacenter: seen.name, service }, { node, id }));
      const started = checks.filter(
        (check) =>
          endOf(check) <= now || down.has(serviceKey({ ...check, datacenter: seen.name })) || isMuted(check),
      );
      this.#waiting ||= started.length < checks.length;
      return { ...seen, checks: mapReading(seen.checks, () => started) };
    });
    return { ...evidence, datacenters };
  }
}
