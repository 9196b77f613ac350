/** Finds the events of what runs beside the agents: resolvers, registrars and the containers of applications. Pure. */
import { visibleIn } from '../reading.js';
import { defined } from '../values/defined.js';
import { type Evidence, lastKnown } from './evidence.js';
import { type Failure, hasFailedAgain, isRelapse } from './new-failures.js';
import { type Companion, FAILED_COMPANION } from './problems.js';
import { RedeployEvents } from './redeploy-events.js';
import type { FailedContainer, HostSurvey } from './survey.js';
import type { CrashedWorker, LiveEvent } from './types.js';

type Draft = Pick<LiveEvent, 'kind' | 'service' | 'container'>;

interface FailingContainer extends Failure {
  readonly event: Draft;
}

/** Returns a host's containers that are red or amber, by name. */
function failingOn(labeled: readonly FailedContainer[], workers: readonly CrashedWorker[] = []) {
  const failing = new Map<string, FailingContainer>();
  for (const { name, kind, services, endedAt, restarting } of labeled) {
    if (kind === 'unregistered') continue;
    // Nothing proves a crash of a container that has only exited, as in a power cut.
    const event: Draft =
      kind === 'exit'
        ? { kind: 'worker-failed', container: name }
        : { kind: 'service-crashed', service: services[0] ?? name };
    failing.set(name, {
      ...defined({ endedAt, restarting }),
      ...(kind === 'restarted' && { running: kind }),
      event,
    });
  }
  for (const worker of workers) {
    const kind = worker.running === 'unhealthy' ? 'worker-unhealthy' : 'worker-failed';
    failing.set(worker.name, { ...worker, event: { kind, container: worker.name } });
  }
  return failing;
}

/** A failure as it was when it became known. */
interface KnownFailure extends Failure {
  readonly hasEvent: boolean;
}

/** Compares with the last successful reading, so that neither a failed read nor a new watch hides a change. */
export class HostEvents {
  readonly redeploys = new RedeployEvents();
  readonly #known = new Map<string, { readonly at: number; readonly failing: readonly string[] }>();
  readonly #failures = new Map<
    string,
    { readonly at: number; readonly byName: ReadonlyMap<string, KnownFailure> }
  >();

  /** Returns the events since the last call. What is read for the first time has not changed. */
  next(evidence: Evidence, at: string): LiveEvent[] {
    return [...this.#outages(evidence, at), ...this.redeploys.next(evidence, Date.now())];
  }

  #outages({ datacenters, hosts, survey }: Evidence, at: string): LiveEvent[] {
    const surveys = new Map(survey.hosts.map((one) => [one.host, one]));
    // A host that is still being set up has no outage.
    for (const { name, container } of hosts)
      if (lastKnown(container)?.state === 'missing') surveys.delete(name);
    return datacenters.flatMap(({ name: datacenter, planned }) =>
      (planned ?? []).flatMap(({ name: node, host }) => {
        const seen = surveys.get(host);
        if (seen === undefined) return [];
        return [
          ...this.#ofCompanion('resolver', host, seen.standalone),
          // Only a host with a registrar has a reading of its containers.
          ...this.#ofCompanion('registrar', host, seen.failedContainers && seen.capabilities),
          ...this.#ofContainers(seen),
        ].map((draft) => ({ at, datacenter, node, ...draft }));
      }),
    );
  }

  /** Records what fails, and returns what failed before; undefined for a first reading, or an outdated one of a watch that was paused. */
  #replace(key: string, at: number, failing: readonly string[]): readonly string[] | undefined {
    const before = this.#known.get(key);
    if (before !== undefined && at < before.at) return undefined;
    this.#known.set(key, { at, failing });
    return before?.failing;
  }

  #ofCompanion(companion: Companion, host: string, readings: HostSurvey['capabilities'] = []): Draft[] {
    const fails = readings.some((one) =>
      visibleIn(one)?.some(({ code }) => FAILED_COMPANION[code] === companion),
    );
    if (!fails && (readings.length === 0 || readings.some(({ state }) => state !== 'complete'))) return [];
    const at = Math.max(...readings.map((one) => one.at));
    const failed = this.#replace(`${companion} ${host}`, at, fails ? [companion] : [])?.includes(companion);
    return failed === !fails ? [{ kind: `${companion}-${fails ? 'failed' : 'working'}` }] : [];
  }

  #ofContainers({ host, failedContainers: reading, crashedWorkers }: HostSurvey): Draft[] {
    const before = this.#failures.get(host);
    if (reading?.state !== 'complete' || reading.at < (before?.at ?? 0)) return [];
    const events: Draft[] = [];
    const byName = new Map<string, KnownFailure>();
    for (const [name, now] of failingOn(reading.value, crashedWorkers)) {
      const known = before?.byName.get(name);
      const hasChanged = known === undefined || (known.hasEvent ? isRelapse : hasFailedAgain)(known, now);
      const hasEvent = hasChanged && before !== undefined;
      if (hasEvent) events.push(now.event);
      byName.set(name, hasChanged ? { ...now, hasEvent } : known);
    }
    this.#failures.set(host, { at: reading.at, byName });
    const recovered = [...(before?.byName.keys() ?? [])].filter((name) => !byName.has(name));
    return [...events, ...recovered.map((container): Draft => ({ kind: 'container-recovered', container }))];
  }
}
