/** Turns evidence into live states and events, at a limited rate. */
import { answers, type Evidence, failureOf, isPending } from '../../../shared/live/evidence.js';
import type { HostEvents } from '../../../shared/live/host-events.js';
import type { EventMemory, LiveEvent, LiveState, NodeMetrics } from '../../../shared/live/index.js';
import { NameMemory } from '../../../shared/live/names/memory.js';
import { checksOf, membersOf } from '../../../shared/live/sight.js';
import { hasChanged, liveStateSteps } from '../../../shared/live/state.js';
import type { Steps } from '../../../shared/steps.js';
import { inSteps } from '../../lib/wait.js';
import { eventsBetween } from './events.js';

/** At most twenty live states per second. */
const MIN_GAP_MS = 50;
/** The first live state waits for every datacenter, but at most this long. */
const FIRST_MS = 2000;
const FIRST_POLL_MS = 10;
/** Raft statistics change constantly; on their own they trigger an update only this often. */
const METRICS_MS = 10_000;

/** How often the time of an unchanged live state is renewed. */
const QUIET_MS = 10_000;
/** A younger live state is left alone, because the Raft statistics usually renew it. Each one makes the window render. */
const OLDEST_MS = 15_000;

export interface ClusterWatch {
  /** Stops all requests until `resume`; the SSH connections stay open. */
  pause(): void;
  /** Reads everything again immediately; a live state is emitted even if nothing changed. */
  resume(): void;
  /** Stops all requests and releases the connections. */
  close(): Promise<void>;
  /** Returns the latest live state; null before the first. */
  current(): LiveState | null;
}

export interface WatchHandlers {
  onState(liveState: LiveState): void;
  /** Called before the live state that reflects the events; never empty. */
  onEvents(events: readonly LiveEvent[]): void;
  /** Called when a container of a host has appeared, changed its state or gone; at most every ten seconds for each host. */
  readonly onContainers?: (host: string) => void;
  /** Called every ten seconds, with the servers that have a sample; absent: no metrics are read. */
  onMetrics?(metrics: readonly (readonly [node: string, NodeMetrics])[]): void;
}

/** Returns whether every datacenter has reported, or has no server that answers. */
const isComplete = ({ datacenters }: Evidence): boolean =>
  datacenters.every(
    (seen) =>
      seen.servers.every(({ leader }) => failureOf(leader)) ||
      (seen.servers.some(answers) && ![membersOf(seen), checksOf(seen), seen.instances].some(isPending)),
  );

/** In the window, a document that has not been applied yet is no outage. */
const unlessUndeployed = (liveState: LiveState): LiveState =>
  liveState.connection === undefined &&
  liveState.datacenters.every(({ nodes }) => nodes.every(({ container }) => container === 'missing'))
    ? {
        ...liveState,
        problems: liveState.problems.filter(
          ({ code }) => code !== 'stale' && code !== 'container-not-running',
        ),
      }
    : liveState;

/** Emits live states from the evidence while it runs. */
export class StatePublisher {
  #latest: LiveState | null = null;
  /** That of the latest live state. */
  #earlier: Evidence | undefined;
  /** See {@link eventsBetween}. */
  readonly #memory: EventMemory = new Map();
  #running = false;
  #timer: NodeJS.Timeout | undefined;
  #quiet: NodeJS.Timeout | undefined;
  /** Set while a live state is being built; `outdated` if the evidence has changed meanwhile. */
  #building: { outdated: boolean } | undefined;
  #emittedAt = Number.NEGATIVE_INFINITY;
  /** When to stop waiting for every datacenter; null once a live state was sent. */
  #waitUntil: number | null = null;

  /** @param seen returns the current evidence */
  constructor(
    readonly seen: () => Evidence,
    readonly handlers: WatchHandlers,
    readonly hostEvents?: HostEvents,
    readonly names = new NameMemory(),
  ) {}

  /** null before the first. */
  get latest(): LiveState | null {
    return this.#latest;
  }

  /** A live state is emitted even if nothing changed. */
  start(): void {
    this.#running = true;
    this.#quiet ??= setInterval(() => this.#renew(), QUIET_MS);
    this.#waitUntil = performance.now() + FIRST_MS;
    this.schedule();
  }

  stop(): void {
    this.#running = false;
    clearInterval(this.#quiet);
    this.#quiet = undefined;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#building = undefined;
  }

  /** Reports the current evidence as soon as the rate allows it. */
  schedule(): void {
    if (!this.#running || this.#timer !== undefined) return;
    if (this.#building !== undefined) this.#building.outdated = true;
    else this.#after(Math.max(0, this.#emittedAt + MIN_GAP_MS - performance.now()));
  }

  /** Dates the latest live state by the last answer. An answer that changes nothing schedules nothing, and building a state is costly. */
  #renew(): void {
    const latest = this.#latest;
    if (latest?.staleSince !== null || this.#timer || this.#building || this.#waitUntil !== null) return;
    const views = this.seen().datacenters.flatMap(({ servers }) => servers.filter(answers));
    const answeredAt = Math.max(...views.map((view) => view.answeredAt ?? 0));
    if (answeredAt - Date.parse(latest.asOf) < OLDEST_MS) return;
    this.#latest = { ...latest, asOf: new Date(answeredAt).toISOString() };
    this.handlers.onState(this.#latest);
  }

  #after(ms: number): void {
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      void inSteps(this.#emit());
    }, ms);
  }

  *#emit(): Steps<void> {
    const now = performance.now();
    const seen = this.seen();
    // The user may be typing the token.
    if (seen.address !== undefined && isPending(seen.address.agent)) return;
    if (this.#waitUntil !== null && !isComplete(seen) && now < this.#waitUntil) {
      this.#after(FIRST_POLL_MS);
      return;
    }
    const building = { outdated: false };
    this.#building = building;
    const before = { state: this.#latest, evidence: this.#earlier };
    const remembered = this.names.next(seen, Date.now());
    const ofNames = [...remembered.events, ...remembered.returns];
    if (ofNames.length > 0) this.handlers.onEvents(ofNames);
    const after = unlessUndeployed(yield* liveStateSteps(remembered.evidence, before.state, Date.now()));
    yield;
    // Stopped between two steps.
    if (this.#building !== building) return;
    this.#building = undefined;
    const forced = this.#waitUntil !== null;
    this.#waitUntil = null;
    this.#earlier = seen;
    const ofHosts = this.hostEvents?.next(seen, after.asOf) ?? [];
    if (
      forced ||
      ofHosts.length > 0 ||
      hasChanged(before.state, after) ||
      now - this.#emittedAt >= METRICS_MS
    ) {
      this.#emittedAt = now;
      this.#latest = after;
      const events = [...eventsBetween(before, { state: after, evidence: seen }, this.#memory), ...ofHosts];
      if (events.length > 0) this.handlers.onEvents(events);
      this.handlers.onState(after);
    }
    if (building.outdated) this.schedule();
  }
}
