/** Hosts whose registrars serve `redeploy` against one catalog in memory, under fake timers. A container with the image `broken` fails. */

import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { vi } from 'vitest';
import type { AgentApi, HealthEntry } from '../../../src/registrar/agent.js';
import type { Containers } from '../../../src/registrar/containers.js';
import { Mapper } from '../../../src/registrar/mapper.js';
import type { Host } from '../../../src/registrar/redeploy/host.js';
import { instancesOf } from '../../../src/registrar/redeploy/instances.js';
import { Sightings } from '../../../src/registrar/redeploy/last-instance.js';
import { serve } from '../../../src/registrar/redeploy/run.js';
import type { ContainerExit } from '../../../src/shared/capabilities/registrar/labels/exits.js';
import type {
  InspectedContainer,
  ServiceDefinition,
} from '../../../src/shared/capabilities/registrar/labels/types.js';
import { container, idOf, type Run } from '../container-labels/container.js';
import { duplexOf } from './duplex.js';

export const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);

export const sleep = (seconds: number) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));

export class Catalog {
  readonly hosts: SimulatedHost[] = [];
  index = 0;

  add(): SimulatedHost {
    const host = new SimulatedHost(this, this.hosts.length + 1);
    this.hosts.push(host);
    return host;
  }

  entriesOf(name: string): HealthEntry[] {
    return this.hosts.flatMap(({ entries }) => entries.filter(({ Service }) => Service.Service === name));
  }

  /** Returns the nodes with which DNS answers. */
  answering(name: string): string[] {
    return this.entriesOf(name)
      .filter(({ Checks }) => Checks.every(({ Status }) => Status === 'passing'))
      .map(({ Node }) => Node.Node);
  }
}

/** A call of the program, so far. */
export interface Call {
  readonly pid: number;
  text: string;
  hasRun: boolean;
  code?: number;
  kill(): void;
}

export class SimulatedHost {
  entries: HealthEntry[] = [];
  stopped: InspectedContainer[] = [];
  refusesRemoval = false;
  isDockerBusy = false;
  /** The output of each check. */
  output = 'said';
  /** Plays the web servers that this host asks, also those of other hosts. */
  respond: Host['requestCheck'] = async () => ({ status: 200, location: undefined });
  readonly #containers = new Map<string, InspectedContainer>();
  readonly #mapper: Mapper;
  readonly #host: Host;
  #lastPid = 0;
  #shipped = 0;

  constructor(
    private readonly catalog: Catalog,
    number: number,
  ) {
    const settings = {
      node: `n${number}`,
      hosts: { n1: 'h1', n2: 'h2' },
      address: `10.0.0.${number}`,
      agent: '',
      dockerSocket: '',
      statusFile: '',
    };
    this.#mapper = new Mapper(settings);
    const agent: Partial<AgentApi> = {
      leader: async () => 'n1',
      health: async (name) => this.entries.filter(({ Service }) => Service.Service === name),
      healthForDns: async (name) => catalog.entriesOf(name),
      nodesForDns: async () =>
        catalog.hosts.map((_, index) => ({ Node: `n${index + 1}`, Address: `10.0.0.${index + 1}` })),
      read: async () => ({
        services: this.entries.map(({ Service }) => Service),
        checks: this.entries.flatMap(({ Checks }) => Checks),
      }),
    };
    const containers: Partial<Containers> = {
      settled: async () => undefined,
      view: () => ({
        running: [...this.#containers.values()],
        stopping: [],
        unsettled: new Set(),
        errors: new Map(),
      }),
    };
    this.#host = {
      runs: new Set(),
      sightings: new Sightings(),
      holds: new Set(),
      listeners: new Set(),
      deafPorts: new Set(),
      engine: {
        inspect: async (id) => [...this.#containers.values(), ...this.stopped].find(({ Id }) => Id === id),
        list: async () => {
          if (this.isDockerBusy) throw new Error('no response');
          return [...this.#containers.values()].map(({ Id }) => ({ Id }));
        },
        listStopped: async () => this.stopped.map(({ Id }) => ({ Id })),
      },
      requestCheck: (check) => this.respond(check),
      settings: () => settings,
      agent: () => agent as AgentApi,
      containers: () => containers as Containers,
      wake: () => void setTimeout(() => this.#reconcile(), 50),
    };
  }

  /** Starts or replaces the container of a service. */
  ship(name: string, image: string, run: Run & { readonly imageId?: string } = {}): void {
    const labels = { SERVICE_NAME: name, SERVICE_CHECK_HTTP: '/', ...run.labels };
    const ports = { '80/tcp': name === 'web' ? 8080 : 8081 };
    this.#containers.set(name, {
      ...container(name, { ports, ...run, image, labels }),
      Id: idOf(`${name} ${this.#shipped++}`),
      Image: `sha256:${(run.imageId ?? 'a').repeat(64)}`,
    });
    this.#tell(name, 'start');
    this.#reconcile();
  }

  /** Changes what Docker says about the container of a service. */
  change(name: string, fields: Partial<InspectedContainer>): void {
    const found = this.#containers.get(name);
    if (found !== undefined) this.#containers.set(name, { ...found, ...fields });
    this.#reconcile();
  }

  /** Reports that Docker has sent signals to the container of a service, and that it has exited. */
  exit(name: string, signals: readonly number[], code: number, at = Date.now()): void {
    for (const signal of signals) this.#tell(name, 'kill', { signal: String(signal) }, at);
    this.#tell(name, 'die', { exitCode: String(code) }, at);
  }

  /** Lets the container of a service exit by itself. With a restart policy, Docker still lists it. */
  crash(name: string, code: number, restarts = false): void {
    const at = Date.now();
    this.#tell(name, 'die', { exitCode: String(code) }, at, { at, requested: false, code, streak: 1 });
    if (restarts) this.change(name, { State: { Running: true, Restarting: true } });
    else this.remove(name);
  }

  #tell(name: string, Action: string, Attributes = {}, at = Date.now(), exit?: ContainerExit): void {
    const ID = this.#containers.get(name)?.Id ?? '';
    for (const listener of this.#host.listeners)
      listener({ Action, Actor: { ID, Attributes }, time: at / 1000, timeNano: (at + 1) * 1e6 }, exit);
  }

  remove(name: string): void {
    this.#containers.delete(name);
    this.#reconcile();
  }

  /** The names of all containers, also of stopped ones. */
  get names(): string[] {
    return [...this.#containers.values(), ...this.stopped].map(({ Name }) => Name.slice(1)).sort();
  }

  stop(name: string): void {
    const found = this.#containers.get(name);
    if (found !== undefined) this.stopped.push({ ...found, State: { Running: false } });
    this.remove(name);
  }

  start(name: string): void {
    const found = this.stopped.find(({ Name }) => Name === `/${name}`);
    this.stopped = this.stopped.filter((one) => one !== found);
    if (found !== undefined) this.#containers.set(name, { ...found, State: { Running: true } });
    this.#tell(name, 'start');
    this.#reconcile();
  }

  #removeByIds(ids: readonly string[]): void {
    if (this.refusesRemoval) return;
    this.stopped = this.stopped.filter(({ Id }) => !ids.includes(Id));
    for (const [name, { Id }] of this.#containers) if (ids.includes(Id)) this.remove(name);
  }

  /** Plays the program. The process ID of its command is its own plus 1, which the program of release 0db2500a5 does not tell. */
  redeploy(args: string, command: () => unknown = () => undefined, isEarlierProgram = false): Call {
    this.#lastPid += 100;
    const [input, output] = [new PassThrough(), new PassThrough()];
    const call: Call = { pid: this.#lastPid, text: '', hasRun: false, kill: () => input.end() };
    const tell = (line: string) => input.writable && input.write(`${line}\n`);
    const lease = setInterval(() => tell('renew'), 1000);
    createInterface({ input: output }).on('line', async (line) => {
      const [word, ...rest] = line.split(' ');
      if (word === 'ready') tell(isEarlierProgram ? 'ready' : `ready ${call.pid} runner`);
      else if (word === 'exit') {
        call.code = Number(rest[0]);
        clearInterval(lease);
      } else if (word === 'run') {
        call.hasRun = true;
        if (!isEarlierProgram) tell(`started ${call.pid + 1}`);
        const [{ status }] = await Promise.allSettled([Promise.resolve().then(command)]);
        tell(`ended ${status === 'fulfilled' ? 0 : 1}`);
      } else if (word === 'remove') this.#removeByIds(rest);
      else call.text += `${line}\n`;
    });
    tell(JSON.stringify(args.split(' ')));
    void serve(this.#host, duplexOf(input, output));
    return call;
  }

  #reconcile(): void {
    const running = [...this.#containers.values()];
    const defined = instancesOf(this.#mapper.services(running), running);
    const holds = [...this.#host.holds];
    const instances = holds.reduce((left, hold) => hold.apply(left), defined);
    this.entries = [
      ...instances.map(({ service, image }) => this.#entryOf(service, !image.startsWith('broken'))),
      ...holds.flatMap((hold) => hold.claims(defined, '')).map((claim) => this.#entryOf(claim, false)),
    ];
  }

  #entryOf({ Name, Checks, ...service }: ServiceDefinition, isPassing: boolean): HealthEntry {
    const old = this.entries.find(({ Service }) => Service.ID === service.ID);
    const entryAt = (ModifyIndex: number): HealthEntry => ({
      Node: { Node: this.#mapper.settings.node, Address: this.#mapper.settings.address },
      Service: {
        ...service,
        Service: Name,
        CreateIndex: old?.Service.CreateIndex ?? ModifyIndex,
        ModifyIndex,
      },
      Checks: Checks.map((check) => ({
        ...check,
        ServiceID: service.ID,
        Status: isPassing ? 'passing' : 'critical',
        Output: this.output,
        Type: check.HTTP === undefined ? 'tcp' : 'http',
      })),
    });
    const isUnchanged =
      old !== undefined && JSON.stringify(old) === JSON.stringify(entryAt(old.Service.ModifyIndex));
    return isUnchanged ? old : entryAt(++this.catalog.index);
  }
}
