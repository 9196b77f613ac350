/** A host on which containers start and end. The registrar's own code records their events, and the survey's own code reads the result. */
import type Docker from 'dockerode';
import { pack } from 'tar-stream';
import { vi } from 'vitest';
import { failedContainers } from '../../../../src/main/capabilities/registrar/failed-containers.js';
import type { HostConnection } from '../../../../src/main/host/types.js';
import { Exits } from '../../../../src/registrar/exits.js';
import { exitsIn } from '../../../../src/shared/capabilities/registrar/labels/exits.js';
import { allNodes } from '../../../../src/shared/topology/index.js';
import { threeServers } from '../../plan/fixture.js';

export interface RunOptions {
  readonly labels?: Readonly<Record<string, string>>;
  readonly port?: number;
  readonly restart?: string;
  /** The container whose network it shares. */
  readonly network?: string;
}

interface Container extends RunOptions {
  readonly name: string;
  status: 'created' | 'running' | 'exited';
  code: number;
  restarts: number;
  isStopping?: boolean;
  error?: string;
  readonly createdAt: number;
  startedAt: number;
  finishedAt: number;
}

const TOPOLOGY = threeServers({ registerContainers: { variables: false } });
const idOf = (name: string): string => Buffer.from(name).toString('hex').padEnd(64, '0');
const dateOf = (ms: number): string => (ms === 0 ? '0001-01-01T00:00:00Z' : new Date(ms).toISOString());

function inspected({ name, labels = {}, port, restart = 'unless-stopped', network, ...state }: Container) {
  const ports = port === undefined ? {} : { [`${port}/tcp`]: [{ HostIp: '0.0.0.0', HostPort: `${port}` }] };
  const Running = state.status === 'running';
  return {
    Id: idOf(name),
    Name: `/${name}`,
    Created: dateOf(state.createdAt),
    RestartCount: state.restarts,
    Config: { Image: 'app', Labels: labels },
    HostConfig: {
      NetworkMode: network === undefined ? 'bridge' : `container:${idOf(network)}`,
      PortBindings: ports,
      RestartPolicy: { Name: restart },
    },
    NetworkSettings: { Ports: Running ? ports : {} },
    State: {
      Status: state.status,
      Running,
      ExitCode: state.code,
      Error: state.error,
      StartedAt: dateOf(state.startedAt),
      FinishedAt: dateOf(state.finishedAt),
    },
  };
}

function statusText({ status, code, startedAt }: Container): string {
  if (status !== 'running') return status === 'created' ? 'Created' : `Exited (${code}) 2 minutes ago`;
  const minutes = Math.floor((Date.now() - startedAt) / 60_000);
  return minutes === 0 ? 'Up 9 seconds' : minutes < 60 ? `Up ${minutes} minutes` : 'Up 2 hours';
}

/** It needs a fake `Date`. */
export class SimulatedHost {
  readonly #containers = new Map<string, Container>();
  #exits = new Exits({});
  #registrarStart = Date.now();
  #isShutdown = false;
  /** Its registrar records only what that of an earlier release did. */
  hasOldRegistrar = false;

  wait(seconds: number): void {
    vi.setSystemTime(Date.now() + seconds * 1000);
  }

  create(name: string, options: RunOptions = {}): void {
    this.#containers.set(name, {
      name,
      ...options,
      status: 'created',
      code: 0,
      restarts: 0,
      createdAt: Date.now(),
      startedAt: 0,
      finishedAt: 0,
    });
  }

  run(name: string, options: RunOptions = {}): void {
    this.create(name, options);
    this.start(name);
  }

  start(name: string, restarts = 0): void {
    this.#emit(name, 'start', { status: 'running', code: 0, restarts, startedAt: Date.now() });
  }

  /** Docker has no event for a start that fails. */
  failStart(name: string): void {
    Object.assign(this.#containers.get(name) ?? {}, { code: 128, error: 'port is already allocated' });
  }

  exit(name: string, code: number): void {
    this.#emit(
      name,
      'die',
      { status: 'exited', code, finishedAt: Date.now(), isStopping: false },
      { exitCode: `${code}` },
    );
  }

  /** Lets a container run for a while and exit, and Docker start it again. */
  cycle(name: string, seconds: number, code: number): void {
    this.wait(seconds);
    this.exit(name, code);
    this.start(name, (this.#containers.get(name)?.restarts ?? 0) + 1);
  }

  signal(name: string): void {
    this.#emit(name, 'kill', { isStopping: true }, { signal: '15' });
  }

  stop(name: string, code = 143): void {
    this.signal(name);
    this.exit(name, code);
    this.#emit(name, 'stop');
  }

  remove(name: string): void {
    this.#emit(name, 'destroy');
    this.#containers.delete(name);
  }

  /** @param stopping the containers that were being stopped already */
  reboot({
    returning = [],
    stopping = [],
  }: Partial<Record<'returning' | 'stopping', readonly string[]>> = {}): void {
    const running = [...this.#containers.values()].flatMap(({ name, status }) =>
      status === 'running' ? name : [],
    );
    this.#exits.onShutdown(
      running.filter((name) => !stopping.includes(name)).map(idOf),
      stopping.map(idOf),
      Date.now(),
    );
    this.#isShutdown = true;
    this.wait(2);
    for (const name of running) this.stop(name, 0);
    this.#isShutdown = false;
    this.wait(120);
    this.restartRegistrar();
    for (const name of returning) this.start(name);
  }

  restartRegistrar(): void {
    this.#registrarStart = Date.now();
    this.#exits = new Exits(exitsIn(this.#recorded()));
  }

  /** Returns what the survey finds. */
  async read() {
    const all = [...this.#containers.values()].reverse();
    const stopping = all.flatMap(({ name, isStopping }) => (isStopping ? idOf(name) : []));
    const status = {
      stopping,
      startedAt: this.#registrarStart,
      writtenAt: Date.now(),
      services: 0,
      exits: this.#recorded(),
    };
    const byId = new Map(all.map((container) => [idOf(container.name), inspected(container)]));
    const getContainer = (id: string) => ({
      inspect: async () => byId.get(id),
      getArchive: async () => {
        const archive = pack();
        archive.entry({ name: 'status.json' }, JSON.stringify(status));
        archive.finalize();
        return archive;
      },
    });
    const listed = all.map((container) => {
      const { Id, Name, Config, HostConfig } = inspected(container);
      return {
        Id,
        Names: [Name],
        Labels: Config.Labels,
        HostConfig,
        Ports:
          container.status === 'running' && container.port !== undefined
            ? [{ IP: '0.0.0.0', PublicPort: container.port, Type: 'tcp' }]
            : [],
        State: container.status,
        Status: statusText(container),
      };
    });
    const [place] = allNodes(TOPOLOGY);
    if (place === undefined) throw new Error('the document has no node');
    const connection = {
      host: place.host,
      docker: async () => ({ getContainer }),
      script: async () => ({ stdout: '' }),
    };
    return await failedContainers(
      TOPOLOGY,
      { ...place.node, datacenter: 'dc1', address: place.host.advertise },
      connection as unknown as HostConnection,
      listed as unknown as Docker.ContainerInfo[],
    );
  }

  #recorded(): unknown {
    const isNewField = (key: string): boolean => ['shutdown', 'backAt', 'lastCrash'].includes(key);
    return JSON.parse(
      JSON.stringify(this.#exits.all, (key, value) =>
        this.hasOldRegistrar && isNewField(key) ? undefined : value,
      ),
    );
  }

  #emit(name: string, Action: string, change: Partial<Container> = {}, Attributes = {}): void {
    Object.assign(this.#containers.get(name) ?? {}, change);
    const time = Date.now() / 1000;
    this.#exits.onEvent({ Action, Actor: { ID: idOf(name), Attributes }, time }, this.#isShutdown);
    this.wait(0.01);
  }
}
