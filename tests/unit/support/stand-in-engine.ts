/** A host's Docker engine, as far as containers are made, started, stopped, renamed and removed. */
import type Docker from 'dockerode';
import { CHECK_ONLY } from '../../../src/shared/desired/entrypoint.js';

interface Held {
  readonly id: string;
  name: string;
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly options: Docker.ContainerCreateOptions;
  policy: string;
  state: 'created' | 'running' | 'exited';
  startedAt: string;
  /** Set if it exits immediately and the engine restarts it between two inspections; undefined if it keeps running. */
  restarts?: number;
}

const refusal = (statusCode: number, message: string): Error =>
  Object.assign(new Error(message), { statusCode });

/** The temporary container that tries an agent's entrypoint. */
const PASSED_TRIAL = {
  start: async () => undefined,
  inspect: async () => ({ Config: {}, State: { Running: false, ExitCode: 0 } }),
  logs: async () => Buffer.alloc(0),
};

export class StandInEngine {
  readonly #held: Held[] = [];
  #count = 0;
  /** Images whose agent ends as soon as it is started. */
  readonly failing = new Set<string>();
  /** The container that is started next ends at once, whatever its image. */
  nextEnds = false;
  /** The container that is started next ends at once each time that the engine restarts it. */
  nextLoops = false;
  /** Number of consecutive requests that fail once a container is to be created, as during an engine restart. */
  awayAtCreate = 0;
  /** What the engine says when it is to start a container, from the second start on. */
  refusesStart: string | undefined;
  #away = 0;
  /** Called with each container that keeps running. */
  onStart: (id: string, startedAt: string, options: Docker.ContainerCreateOptions) => void = () => undefined;
  /** What was done, in order. */
  readonly log: string[] = [];

  /** `name state policy`, by name. */
  get containers(): readonly string[] {
    return this.#held.map(({ name, state, policy }) => `${name} ${state} ${policy}`).sort();
  }

  runs(name: string): boolean {
    return this.#held.some((entry) => entry.name === name && entry.state === 'running');
  }

  #answers(): void {
    if (this.#away === 0) return;
    this.#away -= 1;
    throw new Error('connect ECONNREFUSED /var/run/docker.sock');
  }

  #find(key: string): Held {
    this.#answers();
    const found = this.#held.find(({ id, name }) => id === key || name === key);
    if (found === undefined) throw refusal(404, `no such container: ${key}`);
    return found;
  }

  #freeName(name: string): string {
    if (this.#held.some((entry) => entry.name === name)) throw refusal(409, `${name} is already in use`);
    return name;
  }

  start(key: string): void {
    const held = this.#find(key);
    if (held.state === 'running') throw refusal(304, 'already started');
    if (this.refusesStart !== undefined && this.log.length > 0) throw refusal(500, this.refusesStart);
    this.log.push(`start ${held.name}`);
    this.#count += 1;
    held.startedAt = `2026-12-01T00:00:${String(this.#count).padStart(2, '0')}Z`;
    held.state = this.nextEnds || this.failing.has(held.image) ? 'exited' : 'running';
    this.nextEnds = false;
    if (this.nextLoops) held.restarts = 0;
    this.nextLoops = false;
    if (held.state === 'running') this.onStart(held.id, held.startedAt, held.options);
  }

  /** @returns its id */
  create(options: Docker.ContainerCreateOptions): string {
    const { name = '', Image = '', Labels = {}, HostConfig } = options;
    this.#count += 1;
    const id = `id-${this.#count}`;
    this.#held.push({
      id,
      name: this.#freeName(name),
      image: Image,
      labels: Labels,
      options,
      policy: HostConfig?.RestartPolicy?.Name ?? '',
      state: 'created',
      startedAt: '0001-01-01T00:00:00Z',
    });
    return id;
  }

  #container(key: string) {
    return {
      id: key,
      inspect: async () => {
        const held = this.#find(key);
        // Two inspections of a crash-looping agent: between starts, then just restarted.
        const between = held.restarts !== undefined && held.restarts % 2 === 0;
        if (held.restarts !== undefined) {
          held.restarts += 1;
          held.startedAt = `2026-12-01T00:01:${String(held.restarts).padStart(2, '0')}Z`;
        }
        const { id, name, image, labels, policy, state, startedAt, restarts = 0 } = held;
        return {
          Id: id,
          Name: `/${name}`,
          Image: `sha256:${image}`,
          Config: { Labels: labels, Image: image },
          Mounts: [],
          HostConfig: { RestartPolicy: { Name: policy, MaximumRetryCount: 0 } },
          RestartCount: restarts,
          State: {
            Running: state === 'running',
            Restarting: between,
            ExitCode: 1,
            StartedAt: startedAt,
          },
        };
      },
      logs: async () => Buffer.from('it cannot start'),
      infoArchive: () => Promise.reject(refusal(404, 'no such file')),
      getArchive: () => Promise.reject(refusal(404, 'no such file')),
      start: async () => this.start(key),
      stop: async () => {
        const held = this.#find(key);
        if (held.state !== 'running') throw refusal(304, 'already stopped');
        this.log.push(`stop ${held.name}`);
        held.state = 'exited';
      },
      kill: async () => {
        const held = this.#find(key);
        this.log.push(`kill ${held.name}`);
        held.state = 'exited';
      },
      restart: async () => {
        this.#find(key).state = 'exited';
        this.start(key);
      },
      update: async ({ RestartPolicy }: { readonly RestartPolicy: { readonly Name: string } }) => {
        this.#find(key).policy = RestartPolicy.Name;
      },
      rename: async ({ name }: { readonly name: string }) => {
        this.#find(key).name = this.#freeName(name);
      },
      remove: async ({ force = false } = {}) => {
        const held = this.#find(key);
        if (held.state === 'running' && !force) throw refusal(409, `${held.name} is running`);
        this.log.push(`remove ${held.name}`);
        this.#held.splice(this.#held.indexOf(held), 1);
      },
    };
  }

  readonly docker = {
    info: async () => ({ LoggingDriver: 'json-file' }),
    getContainer: (key: string) => this.#container(key),
    getImage: () => ({ inspect: async () => ({ Config: { Entrypoint: ['docker-entrypoint.sh'] } }) }),
    createContainer: async (options: Docker.ContainerCreateOptions) => {
      if (options.Cmd?.includes(CHECK_ONLY)) return PASSED_TRIAL;
      this.#away = this.awayAtCreate;
      this.#answers();
      return this.#container(this.create(options));
    },
  } as unknown as Docker;
}
