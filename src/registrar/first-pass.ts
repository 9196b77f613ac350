/**
 * Decides which checks run at a short interval. Consul first runs a check at a random time within its interval, and after a failure
 * waits a whole interval, so a new instance would stay out of DNS long after it is ready. The registrar therefore registers it with a
 * short interval, and again with its own once it has passed. Consul keeps the status of a check that is registered again.
 */
import { containerOfService, labelCheckId } from '../shared/capabilities/registrar/labels/ownership.js';
import type {
  CheckDefinition,
  InspectedContainer,
  ServiceDefinition,
} from '../shared/capabilities/registrar/labels/types.js';
import { durationMs } from '../shared/values/duration.js';
import type { AgentState } from './agent.js';

/** The shortest interval that Consul accepts. */
export const SHORT_INTERVAL_MS = 1000;
/** As an interval or a TTL, ten years keep the agent from acting. */
export const NEVER = '87600h';
/** An instance that has not passed after this long gets its own interval. */
const LONGEST_WAIT_MS = 5 * 60_000;

/** Returns whether Consul runs a check less often than it could. */
const isSlow = ({ Interval = '' }: CheckDefinition): boolean =>
  (durationMs(Interval) ?? 0) > SHORT_INTERVAL_MS;

const startsSlowly = ({ Checks }: ServiceDefinition): boolean =>
  Checks.some((check) => isSlow(check) && (check.Status ?? 'critical') === 'critical');

/** Such a check would keep the result from before a restart of its container through several failures. */
const toleratesFailures = ({ Checks }: ServiceDefinition): boolean =>
  Checks.some(({ FailuresBeforeCritical = 1 }) => FailuresBeforeCritical > 1);

export const withShortInterval = (service: ServiceDefinition): ServiceDefinition => ({
  ...service,
  Checks: service.Checks.map((check) =>
    check.Interval === undefined || check.Interval === NEVER
      ? check
      : { ...check, Interval: `${SHORT_INTERVAL_MS}ms` },
  ),
});

/** Returns a service that enters DNS only after its check has run, whatever its initial status. */
export const startingCritical = (service: ServiceDefinition): ServiceDefinition => ({
  ...service,
  Checks: service.Checks.map((check) =>
    check.CheckID === labelCheckId(service.ID) ? { ...check, Status: 'critical' } : check,
  ),
});

/** What is known about a service since its container last started. */
interface Run {
  /** The container's ID and start time. */
  readonly key: string;
  /** When the short interval ends, in milliseconds since 1970. */
  shortUntil: number;
  wasHealthy: boolean;
  /** The agent's check still has a result from before the container restarted. */
  isOutdated: boolean;
}

export interface FirstPassState {
  /** IDs of the services that need the short interval. */
  readonly waiting: ReadonlySet<string>;
  /** IDs of the services whose container restarted before they could be deregistered. */
  readonly outdated: ReadonlySet<string>;
}

export class FirstPasses {
  #runs = new Map<string, Run>();
  #mayHaveRestarted = false;

  /** Call when the agent may have restarted. It then loads every check as critical. */
  reconnected(): void {
    this.#mayHaveRestarted = true;
  }

  /** Records that the agent no longer has a service, or any result of its check. */
  deregistered(id: string): void {
    const run = this.#runs.get(id);
    if (run !== undefined) run.isOutdated = false;
  }

  /** @param now milliseconds since 1970 */
  update(
    wanted: readonly ServiceDefinition[],
    running: readonly InspectedContainer[],
    agent: AgentState,
    now: number,
  ): FirstPassState {
    const starts = new Map(running.map(({ Id, State }) => [Id, State?.StartedAt ?? '']));
    const holders = new Map(agent.services.map(({ ID, Meta }) => [ID, containerOfService(Meta)]));
    const checks = new Map(agent.checks.map((check) => [check.CheckID, check]));
    const runs = new Map<string, Run>();
    for (const service of wanted.filter((one) => one.Checks.some(isSlow) || toleratesFailures(one))) {
      const { ID, Meta } = service;
      const container = containerOfService(Meta) ?? '';
      const startedAt = starts.get(container) ?? '';
      const key = `${container} ${startedAt}`;
      const check = holders.get(ID) === container ? checks.get(labelCheckId(ID)) : undefined;
      const last = this.#runs.get(ID);
      // A registrar that has just started counts from the container's start, so that its own restarts do not extend the wait.
      const since = last === undefined && check !== undefined ? Date.parse(startedAt) : now;
      const run =
        last?.key === key
          ? last
          : {
              key,
              shortUntil: startsSlowly(service) ? since + LONGEST_WAIT_MS : 0,
              wasHealthy: false,
              isOutdated: last !== undefined,
            };
      if (this.#mayHaveRestarted && run.wasHealthy) run.shortUntil = now + LONGEST_WAIT_MS;
      if (check === undefined) {
        // A healthy service is missing if the agent lost its data. One that Consul removed for being critical gets no new wait.
        if (run.wasHealthy) run.shortUntil = now + LONGEST_WAIT_MS;
        run.isOutdated = false;
      }
      run.wasHealthy = check !== undefined && !run.isOutdated && check.Status !== 'critical';
      // Before 1.6.0, Consul limits a check's timeout to its interval, which would fail a slow check. Those versions report no type.
      const limitsTimeout = check !== undefined && check.Type === undefined;
      if (run.wasHealthy || limitsTimeout || !service.Checks.some(isSlow)) run.shortUntil = 0;
      runs.set(ID, run);
    }
    this.#runs = runs;
    this.#mayHaveRestarted = false;
    const idsOf = (isIncluded: (run: Run) => boolean): Set<string> =>
      new Set([...runs].flatMap(([id, run]) => (isIncluded(run) ? id : [])));
    return { waiting: idsOf((run) => now < run.shortUntil), outdated: idsOf((run) => run.isOutdated) };
  }
}
