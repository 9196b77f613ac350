/** Reads the host and the catalog for a redeploy, and repeats that until it can decide. */
import { registeredContainers } from '../../shared/capabilities/registrar/labels/ownership.js';
import { hostOf, type RegistrarSettings } from '../../shared/capabilities/registrar/labels/settings.js';
import type { AgentApi } from '../agent.js';
import { Alarm } from '../alarm.js';
import type { Containers, ContainerView } from '../containers.js';
import { messageOf } from '../http.js';
import { Mapper } from '../mapper.js';
import { type Instance, instancesOf, isSameName } from './instances.js';
import type { Sightings } from './last-instance.js';
import type { Survey } from './survey.js';

const POLL_MS = 200;
const INSPECTIONS_MS = 200;

/** Ends a run with exit code 1. Each line is a sentence for the user. */
export class Failure extends Error {
  readonly lines: readonly string[];

  constructor(...lines: string[]) {
    super(lines.join(' '));
    this.lines = lines;
  }
}

/** The parts of the registrar that a reader uses. */
export interface Sources {
  readonly sightings: Sightings;
  settings(): RegistrarSettings;
  agent(): AgentApi;
  /** @throws if Docker does not answer, or is stopping */
  containers(): Containers;
}

export interface Reading {
  readonly surveys: readonly Survey[];
  readonly view: ContainerView;
  /** Also those of other services. */
  readonly instances: readonly Instance[];
}

export class Reader {
  #mapper: Mapper | undefined;

  constructor(
    private readonly host: Sources,
    private readonly services: readonly string[],
  ) {}

  /** @throws an error that says which part does not answer */
  async read(): Promise<Reading> {
    const [settings, api, containers] = [this.host.settings(), this.host.agent(), this.host.containers()];
    const ask = <T>(request: Promise<T>): Promise<T> =>
      request.catch((error: unknown) => {
        throw new Error(`The Consul agent on ${hostOf(settings, settings.node)} fails: ${messageOf(error)}.`);
      });
    if ((await ask(api.leader())) === '') throw new Error('The cluster has no leader.');
    const entries = [];
    // In this order, a new claim that the registrar sees is also in the second answer, unless ACLs hide it.
    for (const name of this.services)
      entries.push({ name, here: await ask(api.health(name)), visible: await ask(api.healthForDns(name)) });
    const [agent] = await Promise.all([ask(api.read()), containers.settled(INSPECTIONS_MS)]);
    const view = containers.view(Date.now());
    if (this.#mapper?.settings !== settings) this.#mapper = new Mapper(settings);
    const registered = registeredContainers(agent.services.map(({ Meta }) => Meta));
    const instances = instancesOf(this.#mapper.services(view.running, registered), view.running);
    const surveys = entries.map((found) => ({
      ...found,
      node: settings.node,
      hosts: settings.hosts,
      agent,
      instances: instances.filter(({ service }) => isSameName(service.Name, found.name)),
    }));
    for (const survey of surveys) this.host.sightings.note(survey);
    return { surveys, view, instances };
  }

  /**
   * Reads until `decide` returns a result. A failed read decides nothing, and is repeated for `patienceMs`.
   * @throws Failure if the reads keep failing; whatever `decide` throws
   */
  async until<T>(
    signal: AbortSignal,
    patienceMs: number,
    decide: (reading: Reading) => T | undefined,
  ): Promise<T> {
    for (let readAt = performance.now(); ; await new Alarm().sleep(POLL_MS)) {
      const reading = await this.read().catch((error: unknown) => {
        if (performance.now() - readAt < patienceMs) return undefined;
        throw new Failure(`${messageOf(error)} "raftyard status FILE" shows what to repair.`);
      });
      signal.throwIfAborted();
      if (reading === undefined) continue;
      readAt = performance.now();
      const result = decide(reading);
      if (result !== undefined) return result;
    }
  }
}
