/** The registrar's view of the host's containers. Events keep it current, and each listing corrects for missed events. */
import type { InspectedContainer } from '../shared/capabilities/registrar/labels/types.js';
import { Alarm } from './alarm.js';
import type { ContainerEvent, Engine, ListedContainer } from './engine.js';
import { messageOf } from './http.js';
import { isStopping, type SentSignal, signalOf } from './stop-signal.js';

interface Entry {
  inspected?: InspectedContainer;
  /** Why the last inspection failed. */
  error?: string | undefined;
  /** Summary from the last listing; cleared by events. */
  summary?: string | undefined;
  signals: readonly SentSignal[];
  isInspecting: boolean;
  /** Something happened after the current inspection began. */
  isOutdated: boolean;
}

export interface ContainerView {
  /** Running containers that are not stopping. */
  readonly running: readonly InspectedContainer[];
  readonly stopping: readonly InspectedContainer[];
  /** IDs of containers whose state is not known right now. Their services are left as they are. */
  readonly unsettled: ReadonlySet<string>;
  /** Why a container could not be inspected, by ID. */
  readonly errors: ReadonlyMap<string, string>;
}

const summaryOf = ({ Names, State, Status = '', Ports }: ListedContainer): string =>
  [
    Names,
    State,
    /\(.*\)/.exec(Status),
    (Ports ?? []).map(({ IP, PublicPort }) => `${IP}:${PublicPort}`).sort(),
  ].join();

export class Containers {
  readonly #entries = new Map<string, Entry>();
  readonly #waiting = new Set<Alarm>();
  /** IDs of containers that no longer run, and may or may not exist, because their last inspection failed. */
  readonly #unread = new Set<string>();
  #inspections = 0;

  /**
   * @param onChange called when the view may have changed; `isUrgent` if a service may have to be withdrawn
   * @param onInspected gets every inspection, also of a container that is not running; undefined if it no longer exists, or
   * neither runs nor can be inspected
   */
  constructor(
    private readonly engine: Pick<Engine, 'list' | 'inspect'>,
    private readonly onChange: (isUrgent: boolean) => void,
    private readonly onInspected: (id: string, inspected: InspectedContainer | undefined) => void,
  ) {}

  #entry(id: string): Entry {
    const entry = this.#entries.get(id) ?? { signals: [], isInspecting: false, isOutdated: false };
    this.#entries.set(id, entry);
    return entry;
  }

  onEvent({ Action, Actor, time }: ContainerEvent): void {
    const entry = this.#entry(Actor.ID);
    const isEnding = ['kill', 'die', 'destroy'].includes(Action);
    if (Action === 'start') entry.signals = [];
    if (isEnding) {
      const signal = signalOf(Action, Actor.Attributes?.signal);
      entry.signals = [
        ...entry.signals.filter((sent) => sent.signal !== signal),
        { signal, at: time * 1000 },
      ];
    }
    entry.summary = undefined;
    if (Action !== 'kill' || entry.inspected === undefined) void this.#inspect(Actor.ID, entry);
    this.onChange(isEnding);
  }

  /** Each container is inspected on its own: the engine can hang on one while it answers for the others. */
  async #inspect(id: string, entry: Entry): Promise<void> {
    this.#unread.delete(id);
    entry.isOutdated = true;
    if (entry.isInspecting) return;
    entry.isInspecting = true;
    this.#inspections++;
    let isGone = false;
    while (entry.isOutdated) {
      entry.isOutdated = false;
      try {
        const inspected = await this.engine.inspect(id, entry.inspected);
        isGone = inspected?.State?.Running !== true;
        if (inspected !== undefined) entry.inspected = inspected;
        entry.error = undefined;
        this.onInspected(id, inspected);
      } catch (error) {
        isGone = false;
        entry.error = messageOf(error);
      }
    }
    entry.isInspecting = false;
    if (isGone) this.#entries.delete(id);
    if (--this.#inspections === 0) for (const alarm of this.#waiting) alarm.ring();
    this.onChange(false);
  }

  /**
   * Lists the containers, and starts to inspect those that are new, changed or gone.
   * @throws if the engine does not answer
   */
  async list(): Promise<void> {
    const listed = new Map(
      (await this.engine.list()).map((container) => [container.Id, summaryOf(container)]),
    );
    for (const id of new Set([...listed.keys(), ...this.#entries.keys()])) {
      const entry = this.#entry(id);
      const summary = listed.get(id);
      if (summary === undefined && entry.error !== undefined && !entry.isInspecting) this.#forget(id);
      else if (summary === undefined || summary !== entry.summary || entry.error !== undefined) {
        entry.summary = summary;
        void this.#inspect(id, entry);
      }
    }
    for (const id of this.#unread) void this.#inspectUnread(id);
  }

  #forget(id: string): void {
    this.#entries.delete(id);
    this.#unread.add(id);
    this.onInspected(id, undefined);
  }

  /** A stopped container has no service, but it keeps its claim to a port. */
  async #inspectUnread(id: string): Promise<void> {
    try {
      const inspected = await this.engine.inspect(id);
      if (this.#unread.delete(id)) this.onInspected(id, inspected);
    } catch {
      // The next listing tries again.
    }
  }

  /** Waits until no inspection is running, or for the given time. */
  async settled(ms: number): Promise<void> {
    if (this.#inspections === 0) return;
    const alarm = new Alarm();
    this.#waiting.add(alarm);
    await alarm.sleep(ms);
    this.#waiting.delete(alarm);
  }

  /** @param now milliseconds since 1970 */
  view(now: number): ContainerView {
    const running: InspectedContainer[] = [];
    const stopping: InspectedContainer[] = [];
    const unsettled = new Set<string>();
    const errors = new Map<string, string>();
    for (const [id, { inspected, signals, error, isInspecting }] of this.#entries) {
      const isEnding = isStopping(inspected, signals, now);
      if (inspected !== undefined) (isEnding ? stopping : running).push(inspected);
      if (!isEnding && (isInspecting || error !== undefined)) unsettled.add(id);
      if (error !== undefined) errors.set(id, error);
    }
    return { running, stopping, unsettled, errors };
  }
}
