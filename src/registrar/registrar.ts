/** The registrar's loop. Events only wake it: every pass compares all containers with the agent. */
import type { Duplex } from 'node:stream';
import type { RegistrarSettings } from '../shared/capabilities/registrar/labels/settings.js';
import {
  PASS_INTERVAL_MS,
  type RegistrarFailure,
  type RegistrarStatus,
} from '../shared/capabilities/registrar/labels/status.js';
import { ConsulAgent } from './agent.js';
import { Alarm } from './alarm.js';
import type { Containers } from './containers.js';
import { Drain } from './drain.js';
import { Engine } from './engine.js';
import { Exits } from './exits.js';
import { exitsFile, readExits, settingsReader, writeState } from './files.js';
import { HttpError, messageOf } from './http.js';
import { type LastAnswerOptions, LastAnswers } from './last-answers/index.js';
import { NETWORK, type Network } from './network.js';
import { PortReporter } from './port-reporter.js';
import { Reconciler } from './reconciler.js';
import type { Host } from './redeploy/host.js';
import { Sightings } from './redeploy/last-instance.js';
import { serve } from './redeploy/run.js';
import { Watcher } from './watcher.js';

/** A refused connection costs nothing, and a restarted agent should get its services back at once. */
const RECONNECT_MS = 200;
/** The agent logs each request that it refuses. */
const RETRY_MS = 2000;
/** The watcher starts a pass after each listing; this is the fallback. */
const IDLE_MS = PASS_INTERVAL_MS + 2000;

type Outcome = Pick<RegistrarStatus, 'drained'> & { readonly failure?: RegistrarFailure | undefined };

export class Registrar {
  readonly #alarm = new Alarm();
  readonly #readSettings: () => RegistrarSettings;
  readonly #reconciler: Reconciler;
  readonly #watcher: Watcher;
  readonly #ports: PortReporter;
  readonly #agent: ConsulAgent;
  readonly #exits: Exits;
  readonly #host: Host;
  readonly #lastAnswers: LastAnswers | undefined;
  #savedExits: Exits['all'];
  #drain: Drain | undefined;
  #settings: RegistrarSettings;
  #status: Omit<RegistrarStatus, 'writtenAt' | 'failure'> = {
    startedAt: Date.now(),
    services: 0,
    containers: {},
  };
  #lastComplaint = '';
  #isStopped = false;

  /** @throws if the settings file is not valid */
  constructor(
    settingsFile: string,
    private readonly log: (line: string) => void,
    network: Network = NETWORK,
    lastAnswers?: LastAnswerOptions,
    hosts?: RegistrarSettings['hosts'],
  ) {
    this.#readSettings = settingsReader(settingsFile, hosts);
    this.#settings = this.#readSettings();
    const engine = new Engine(this.#settings.dockerSocket);
    this.#host = {
      runs: new Set(),
      sightings: new Sightings(),
      holds: new Set(),
      listeners: new Set(),
      deafPorts: new Set(),
      engine,
      requestCheck: network.requestCheck,
      settings: () => this.#settings,
      agent: () => this.#agent.with(this.#settings),
      containers: () => this.#containers(),
      wake: () => this.wake(),
    };
    this.#reconciler = new Reconciler(log, this.#host.holds, network, () => this.wake());
    this.#savedExits = readExits(exitsFile(this.#settings));
    this.#exits = new Exits(this.#savedExits);
    this.#ports = new PortReporter(engine, () => this.#settings);
    this.#watcher = new Watcher(
      engine,
      (isUrgent) => {
        if (isUrgent) this.#reconciler.interrupt();
        // Without a leader, the agent holds a pass for seconds.
        this.#lastAnswers?.onHostChange();
        this.wake();
      },
      (event) => {
        this.#exits.onEvent(event, this.#drain?.isActive === true);
        for (const listener of this.#host.listeners) listener(event, this.#exits.all[event.Actor.ID]);
      },
      this.#ports,
    );
    this.#agent = new ConsulAgent(() => {
      this.#reconciler.disconnected();
      // Not at once: an agent that closes every connection would keep the loop spinning.
      setTimeout(() => this.wake(), RECONNECT_MS).unref();
    });
    this.#lastAnswers =
      lastAnswers && new LastAnswers(lastAnswers, { ...this.#host, log, own: () => this.#ownInstances() });
  }

  /** Starts a pass now. */
  wake(): void {
    this.#alarm.ring();
  }

  /** Call before the process ends. */
  onExit(): void {
    this.#ports.onExit();
  }

  /** Serves a call of the program `redeploy`. */
  redeploy(socket: Duplex): Promise<void> {
    return serve(this.#host, socket);
  }

  #containers(): Containers {
    if (this.#drain?.isActive) throw new Error('This host or its Docker is shutting down.');
    const { containers, error = 'no answer yet' } = this.#watcher;
    if (containers === undefined) throw new Error(`The registrar cannot read Docker: ${error}.`);
    return containers;
  }

  /** During a shutdown, the containers stop only to start again, so their last answers stay for the boot. */
  #ownInstances() {
    const { containers } = this.#watcher;
    if (containers === undefined || this.#drain?.isActive) return undefined;
    return this.#reconciler.ownInstances(this.#host.settings(), containers.view(Date.now()));
  }

  /** Takes the services out of DNS, because the host or Docker is about to stop. */
  drain(): void {
    this.log('deregistering the services for a shutdown');
    this.#drain = new Drain((name) => this.#lastAnswers?.isOnlyHere(name) === true);
    const now = Date.now();
    const { running = [], stopping = [] } = this.#watcher.containers?.view(now) ?? {};
    this.#exits.onShutdown(
      running.map(({ Id }) => Id),
      stopping.map(({ Id }) => Id),
      now,
    );
    // The agent may hold the next pass until the shutdown goes on.
    this.#report({});
    this.#reconciler.interrupt();
    this.wake();
  }

  /** Ends {@link run}. The services stay registered: their containers are still running. */
  stop(): void {
    this.#isStopped = true;
    this.#watcher.stop();
    this.#lastAnswers?.stop();
    this.#reconciler.interrupt();
    this.wake();
  }

  /**
   * Runs until {@link stop}.
   * @throws if the engine's socket has refused connections for so long that only a new mount can help
   */
  async run(): Promise<void> {
    await Promise.all([
      this.#watcher.run().finally(() => this.stop()),
      this.#loop(),
      this.#lastAnswers?.run(),
    ]);
  }

  async #loop(): Promise<void> {
    while (!this.#isStopped) {
      const { nextInMs = IDLE_MS, ...outcome } = await this.#pass();
      this.#report(outcome);
      this.#lastAnswers?.onHostChange();
      await this.#alarm.sleep(this.#lastAnswers?.dependsOnAgent ? Math.min(nextInMs, RETRY_MS) : nextInMs);
    }
    this.#agent.close();
  }

  async #pass(): Promise<Outcome & { nextInMs?: number | undefined }> {
    // With a broken file, the registrar goes on with the last valid settings.
    let failure: RegistrarFailure | undefined;
    try {
      const settings = this.#readSettings();
      if (settings !== this.#settings) this.#reconciler.reset();
      this.#settings = settings;
    } catch (error) {
      failure = { code: 'settings-invalid', detail: messageOf(error) };
    }
    try {
      if (this.#drain?.isActive) {
        const drained = await this.#drain.pass(this.#agent.with(this.#settings));
        return { failure, drained, nextInMs: drained === undefined ? RECONNECT_MS : RETRY_MS };
      }
      const { containers, error: detail } = this.#watcher;
      if (containers === undefined)
        return { failure: detail === undefined ? failure : { code: 'engine-unreachable', detail } };
      const began = Date.now();
      const { isComplete, nextInMs, ...found } = await this.#reconciler.pass(
        this.#host.settings(),
        containers,
        this.#agent.with(this.#settings),
      );
      // An apply may stop the agent as soon as it sees the first synchronization.
      const isSynced = isComplete && this.#lastAnswers?.isReady !== false;
      this.#status = { ...this.#status, ...found, ...(isSynced ? { syncedAt: began } : {}) };
      return { failure, nextInMs };
    } catch (error) {
      this.#reconciler.reset();
      const status = error instanceof HttpError ? error.status : undefined;
      return {
        failure: { code: status === 403 ? 'token-refused' : 'agent-unreachable', detail: messageOf(error) },
        nextInMs: status === undefined ? RECONNECT_MS : RETRY_MS,
      };
    }
  }

  #report({ failure, drained }: Outcome): void {
    let complaint = failure === undefined ? '' : `${failure.code}: ${failure.detail}`;
    try {
      const exits = this.#exits.all;
      if (exits !== this.#savedExits) writeState(exitsFile(this.#settings), exits);
      this.#savedExits = exits;
      const stopping = this.#watcher.containers?.view(Date.now()).stopping.map(({ Id }) => Id) ?? [];
      writeState(this.#settings.statusFile, {
        ...this.#status,
        exits,
        ...(stopping.length > 0 && { stopping }),
        drained,
        writtenAt: Date.now(),
        ...(failure === undefined ? {} : { failure }),
      });
    } catch (error) {
      // A full disk must not stop the registrations; the old file makes the registrar show as lagging.
      complaint ||= `cannot write the status file: ${messageOf(error)}`;
    }
    if (complaint !== this.#lastComplaint) this.log(complaint || 'working again');
    this.#lastComplaint = complaint;
  }
}
