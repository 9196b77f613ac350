/** Finds the events of what runs beside the agents: resolvers, registrars and the containers of applications. Pure. */
import { visibleIn } from '../reading.js';
import { type Evidence, lastKnown } from './evidence.js';
import { FailureHistory, type SeenFailure } from './failure-history.js';
import { type Companion, FAILED_COMPANION } from './problems.js';
import { RedeployEvents } from './redeploy-events.js';
import type { FailedContainer, HostSurvey } from './survey.js';
import type { LiveEvent } from './types.js';

type Draft = Pick<LiveEvent, 'kind' | 'service' | 'container'>;

/** Nothing proves a crash of a labeled container that has only exited, as in a power cut. */
function eventOf(failure: SeenFailure & Partial<Pick<FailedContainer, 'kind' | 'services'>>): Draft {
  const { name, kind, state, services } = failure;
  if (services !== undefined && kind !== 'exit')
    return { kind: 'service-crashed', service: services[0] ?? name };
  return { kind: state === 'unhealthy' ? 'worker-unhealthy' : 'worker-failed', container: name };
}

/** Compares with the last successful reading, so that neither a failed read nor a new watch hides a change. */
export class HostEvents {
  readonly redeploys = new RedeployEvents();
  readonly #known = new Map<string, { readonly at: number; readonly failing: readonly string[] }>();
  readonly #failures = new FailureHistory();
  /** When the containers of each host were last read. */
  readonly #readAt = new Map<string, number>();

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

  #ofContainers({ host, failedContainers: reading, crashedWorkers = [], uninspected }: HostSurvey): Draft[] {
    if (reading?.state !== 'complete' || reading.at < (this.#readAt.get(host) ?? 0)) return [];
    this.#readAt.set(host, reading.at);
    const { news, recovered } = this.#failures.next(
      host,
      [...reading.value.filter(({ kind }) => kind !== 'unregistered'), ...crashedWorkers],
      reading.at,
      ({ id = '' }) => uninspected?.includes(id) === true,
    );
    return [
      ...news.map(eventOf),
      ...recovered.map((container): Draft => ({ kind: 'container-recovered', container })),
    ];
  }
}
