/** Notices between two surveys that a resolver, a registrar or a labeled container has changed, and checks only its host. */

import type Docker from 'dockerode';
import { answers, PENDING } from '../../../shared/live/evidence.js';
import { redeploysIn } from '../../../shared/live/redeploys.js';
import type { Survey } from '../../../shared/live/survey.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import { containersOn } from '../../engine/observe/containers.js';
import type { HealthReadings } from '../../engine/observe/health-checks.js';
import type { Observer } from '../../engine/observe/observer.js';
import { aliveIn, newRound } from '../../engine/observe/round.js';
import type { HostConnection } from '../../host/types.js';
import { Poller } from './poller.js';
import { BACKOFF } from './server.js';

/** Each new list of containers ends this pause. */
const IDLE_MS = 60_000;
/** The checks after a change. The registrar and the catalog follow Docker with a delay, and a new container takes time to work. */
const CHECKS_AFTER_MS = [0, 3000, 15_000];
/** The window reads a host again after each notice, which inspects all of its containers. */
const NOTICE_REST_MS = 10_000;

/** Docker's list has a container's health and uptime only in words. An uptime of seconds reveals a restart between two lists. */
const statesIn = (listed: readonly Docker.ContainerInfo[]): string =>
  listed
    .map(({ Id, Names, State, Status }) => [
      Id,
      Names,
      State,
      /\(.*\)/.exec(Status),
      /^Up .*second/.test(Status),
    ])
    .join();

export class Pulses {
  readonly #listed = new Map<string, readonly Docker.ContainerInfo[]>();
  readonly #pollers = new Map<string, Poller>();
  /** The last check of each host, and when it began. */
  readonly #checked = new Map<string, { readonly at: number; readonly readings: HealthReadings }>();

  /** The containers of each host at its last notice. */
  readonly #noticed = new Map<string, { readonly at: number; readonly states: string }>();

  constructor(
    readonly observer: Observer,
    readonly onContainers?: (host: string) => void,
  ) {}

  /** Lists a host's containers for the poller of its agent, and takes the host's pulse with that list. */
  readonly list = async (connection: HostConnection): Promise<readonly Docker.ContainerInfo[]> => {
    const { name } = connection.host;
    // A pulse from an old list would count as an answer of the host.
    this.#listed.delete(name);
    const listed = await containersOn(connection);
    this.#listed.set(name, listed);
    this.#pollers.get(name)?.kick();
    this.#notice(name, statesIn(listed));
    return listed;
  };

  #notice(host: string, states: string): void {
    const last = this.#noticed.get(host);
    const at = performance.now();
    if (last !== undefined && (last.states === states || at - last.at < NOTICE_REST_MS)) return;
    this.#noticed.set(host, { at, states });
    this.onContainers?.(host);
  }

  /** Returns a survey with the checks that began at this time of the monotonic clock, or later. */
  renewed(survey: Survey, since: number): Survey {
    const hosts = new Map(survey.hosts.map((one) => [one.host, one]));
    for (const [host, { at, readings }] of this.#checked)
      if (at >= since)
        hosts.set(host, { host, savesDaily: false, health: PENDING, ...hosts.get(host), ...readings });
    return { ...survey, hosts: [...hosts.values()] };
  }

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all(this.observer.access.routes.map(({ node }) => node && this.#watch(node, signal)));
  }

  async #watch(place: NodeLocation, signal: AbortSignal): Promise<void> {
    const { observer } = this;
    const { topology } = observer.access;
    const { healthChecksOf, runHealthChecks } = await import('../../engine/observe/health-checks.js');
    const pulses = healthChecksOf(topology).flatMap(({ pulse }) => pulse ?? []);
    if (pulses.length === 0) return;
    let known: string | undefined;
    let due: readonly number[] = [];
    const poll = async (): Promise<number> => {
      const listed = this.#listed.get(place.host);
      this.#listed.delete(place.host);
      if (listed === undefined) return IDLE_MS;
      const taken = await observer.on(place.host, signal, (connection) =>
        Promise.all(pulses.map((pulse) => pulse(topology, listed, connection))),
      );
      if (taken.state !== 'complete') return IDLE_MS;
      const seen = observer.datacenter(place.datacenter);
      // A redeploy may end without a change of the list, and its event needs a reading from after its end.
      const turns = redeploysIn(seen).flatMap(({ node, service, phase }) =>
        node === place.name && phase === 'turn' ? service : [],
      );
      const sign = JSON.stringify([taken.value, turns]);
      const at = performance.now();
      if (sign !== (known ?? sign)) due = CHECKS_AFTER_MS.map((ms) => at + ms);
      known = sign;
      // The first survey comes late, and withholds its errors, so the cluster would look healthy until the second.
      const isFirst =
        !this.#checked.has(place.host) && aliveIn(seen) !== undefined && seen.servers.some(answers);
      if (!isFirst && due.every((time) => time > at)) return IDLE_MS;
      due = due.filter((time) => time > at);
      this.#checked.set(place.host, {
        at,
        readings: await runHealthChecks(newRound(observer, signal), place),
      });
      observer.update({ survey: this.renewed(observer.evidence.survey, at) });
      return IDLE_MS;
    };
    const poller = new Poller(poll, BACKOFF);
    this.#pollers.set(place.host, poller);
    await poller.run(signal);
  }
}
