/** Keeps a connection to the engine, and the containers current while there is one. */
import { PASS_INTERVAL_MS } from '../shared/capabilities/registrar/labels/status.js';
import { Alarm } from './alarm.js';
import { Containers } from './containers.js';
import type { ContainerEvent, Engine } from './engine.js';
import { messageOf } from './http.js';
import type { PortReporter } from './port-reporter.js';

const RETRY_MS = 500;
/** Replayed events show a new registrar which containers are already stopping. */
const REPLAY_SECONDS = 600;
/** How long the first pass waits for all inspections, so that it decides on the whole host. */
const FIRST_INSPECTIONS_MS = 3000;
/** An engine with live-restore makes a new socket, which a running container's mount does not show. Only a restart helps. */
const GIVE_UP_MS = 20_000;

export class Watcher {
  /** Undefined while the engine is not connected: nothing is known then, and nothing is changed. */
  containers: Containers | undefined;
  /** Why the engine is not connected. */
  error: string | undefined;
  readonly #alarm = new Alarm();
  #isStopped = false;

  constructor(
    private readonly engine: Engine,
    private readonly onChange: (isUrgent: boolean) => void,
    private readonly onEvent: (event: ContainerEvent) => void,
    private readonly ports: PortReporter,
  ) {}

  /**
   * Runs until {@link stop}.
   * @throws if the engine's socket has refused connections for 20 s
   */
  async run(): Promise<void> {
    let refusedSince: number | undefined;
    while (!this.#isStopped) {
      try {
        await this.#watch();
      } catch (error) {
        const isRefused = error instanceof Error && 'syscall' in error && error.syscall === 'connect';
        refusedSince = isRefused ? (refusedSince ?? performance.now()) : undefined;
        this.containers = undefined;
        this.ports.onDisconnected();
        this.error = messageOf(error);
        this.onChange(false);
        if (refusedSince !== undefined && performance.now() - refusedSince > GIVE_UP_MS) throw error;
        await this.#alarm.sleep(RETRY_MS);
      }
    }
    this.engine.close();
  }

  /** Subscribes before listing, so that no event is missed in between. */
  async #watch(): Promise<void> {
    const containers = new Containers(this.engine, this.onChange, (id, inspected) =>
      this.ports.onInspected(id, inspected),
    );
    const since = Math.floor(Date.now() / 1000) - REPLAY_SECONDS;
    const stream = await this.engine.events(since, (event) => {
      this.onEvent(event);
      containers.onEvent(event);
    });
    let ended: Error | undefined;
    void stream.ended.then((cause) => {
      ended = cause;
      this.#alarm.ring();
    });
    try {
      await containers.list();
      await containers.settled(FIRST_INSPECTIONS_MS);
      void this.ports.onConnected();
      while (ended === undefined && !this.#isStopped) {
        this.containers = containers;
        this.error = undefined;
        this.onChange(false);
        this.ports.report();
        await this.#alarm.sleep(PASS_INTERVAL_MS);
        if (ended === undefined && !this.#isStopped) await containers.list();
      }
      if (ended !== undefined) throw ended;
    } finally {
      stream.close();
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#alarm.ring();
  }
}
