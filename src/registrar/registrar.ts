/** The registrar's loop. Events only wake it: every pass compares all containers with the agent. */
import type { RegistrarSettings } from '../shared/capabilities/registrar/labels/settings.js';
import {
  PASS_INTERVAL_MS,
  type RegistrarFailure,
  type RegistrarStatus,
} from '../shared/capabilities/registrar/labels/status.js';
import { ConsulAgent } from './agent.js';
import { Alarm } from './alarm.js';
import { Engine } from './engine.js';
import { settingsReader, writeStatus } from './files.js';
import { HttpError, messageOf } from './http.js';
import { Reconciler } from './reconciler.js';
import { Watcher } from './watcher.js';

/** A refused connection costs nothing, and a restarted agent should get its services back at once. */
const RECONNECT_MS = 200;
/** The agent logs each request that it refuses. */
const RETRY_MS = 2000;
/** The watcher starts a pass after each listing; this is the fallback. */
const IDLE_MS = PASS_INTERVAL_MS + 2000;

export class Registrar {
  readonly #alarm = new Alarm();
  readonly #readSettings: () => RegistrarSettings;
  readonly #reconciler: Reconciler;
  readonly #watcher: Watcher;
  readonly #agent: ConsulAgent;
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
  ) {
    this.#readSettings = settingsReader(settingsFile);
    this.#settings = this.#readSettings();
    this.#reconciler = new Reconciler(log);
    this.#watcher = new Watcher(new Engine(this.#settings.dockerSocket), (isUrgent) => {
      if (isUrgent) this.#reconciler.interrupt();
      this.wake();
    });
    this.#agent = new ConsulAgent(() => {
      this.#reconciler.reset();
      // Not at once: an agent that closes every connection would keep the loop spinning.
      setTimeout(() => this.wake(), RECONNECT_MS).unref();
    });
  }

  /** Starts a pass now. */
  wake(): void {
    this.#alarm.ring();
  }

  /** Ends {@link run}. The services stay registered: their containers are still running. */
  stop(): void {
    this.#isStopped = true;
    this.#watcher.stop();
    this.#reconciler.interrupt();
    this.wake();
  }

  /**
   * Runs until {@link stop}.
   * @throws if the engine's socket has refused connections for so long that only a new mount can help
   */
  async run(): Promise<void> {
    await Promise.all([this.#watcher.run().finally(() => this.stop()), this.#loop()]);
  }

  async #loop(): Promise<void> {
    while (!this.#isStopped) {
      const { failure, nextInMs = IDLE_MS } = await this.#pass();
      this.#report(failure);
      await this.#alarm.sleep(nextInMs);
    }
    this.#agent.close();
  }

  async #pass(): Promise<{ failure?: RegistrarFailure | undefined; nextInMs?: number | undefined }> {
    // With a broken file, the registrar goes on with the last valid settings.
    let failure: RegistrarFailure | undefined;
    try {
      const settings = this.#readSettings();
      if (settings !== this.#settings) this.#reconciler.reset();
      this.#settings = settings;
    } catch (error) {
      failure = { code: 'settings-invalid', detail: messageOf(error) };
    }
    const { containers, error: detail } = this.#watcher;
    if (containers === undefined)
      return { failure: detail === undefined ? failure : { code: 'engine-unreachable', detail } };
    try {
      const began = Date.now();
      const { isComplete, nextInMs, ...found } = await this.#reconciler.pass(
        this.#settings,
        containers,
        this.#agent.with(this.#settings),
      );
      this.#status = { ...this.#status, ...found, ...(isComplete ? { syncedAt: began } : {}) };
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

  #report(failure: RegistrarFailure | undefined): void {
    let complaint = failure === undefined ? '' : `${failure.code}: ${failure.detail}`;
    try {
      writeStatus(this.#settings.statusFile, {
        ...this.#status,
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
