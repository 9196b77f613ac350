/** Turns observations into live states and events, at a limited rate. */
import {
  buildLiveState,
  diffLive,
  hasChanged,
  isLocked,
  type LiveEvent,
  type LiveState,
  type NodeMetrics,
  type ObservedCluster,
  type ObservedDatacenter,
  type PlannedCluster,
} from '../../../shared/live/index.js';

/** At most twenty live states per second. */
const MIN_GAP_MS = 50;
/** The first live state waits for every datacenter, but at most this long. */
const FIRST_MS = 2000;
/** Raft statistics change constantly; on their own they trigger an update only this often. */
const METRICS_MS = 5000;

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
  /** Called every ten seconds, with the servers that have a sample; absent: no metrics are read. */
  onMetrics?(metrics: readonly (readonly [node: string, NodeMetrics])[]): void;
}

/** Returns whether every datacenter has reported, or has no server that answers. */
const isComplete = ({ datacenters }: ObservedCluster): boolean =>
  datacenters.every(
    ({ servers }) =>
      servers.every((view) => view.answering === false) ||
      servers.some((view) => view.answering === true && view.members !== null && view.raft !== undefined),
  );

/** How much of a datacenter's checks and services is known. */
type Sight = 'none' | 'partial' | 'full';

function sightOf(datacenter: ObservedDatacenter): Sight {
  const { checksRead, servicesRead, servicesError } = datacenter;
  if (checksRead !== true || (servicesRead !== true && servicesError === undefined)) return 'none';
  return isLocked(datacenter) ? 'partial' : 'full';
}

export const FROM_CHECKS: ReadonlySet<LiveEvent['kind']> = new Set([
  'check-critical',
  'check-passing',
  'maintenance-on',
  'maintenance-off',
]);

/** Emits live states from the observations while it runs. */
export class StatePublisher {
  #latest: LiveState | null = null;
  /** By datacenter, at the latest live state. */
  #sights: ReadonlyMap<string, Sight> = new Map();
  #running = false;
  #timer: NodeJS.Timeout | undefined;
  #emittedAt = Number.NEGATIVE_INFINITY;
  /** When to stop waiting for every datacenter; null once a live state was sent. */
  #waitUntil: number | null = null;

  /** @param seen returns the current observations */
  constructor(
    readonly planned: PlannedCluster,
    readonly seen: () => ObservedCluster,
    readonly handlers: WatchHandlers,
  ) {}

  /** null before the first. */
  get latest(): LiveState | null {
    return this.#latest;
  }

  /** A live state is emitted even if nothing changed. */
  start(): void {
    this.#running = true;
    this.#waitUntil = performance.now() + FIRST_MS;
    this.schedule();
  }

  stop(): void {
    this.#running = false;
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  /** Reports the current observations as soon as the rate allows it. */
  schedule(): void {
    if (!this.#running || this.#timer !== undefined) return;
    this.#after(Math.max(0, this.#emittedAt + MIN_GAP_MS - performance.now()));
  }

  #after(ms: number): void {
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#emit();
    }, ms);
  }

  #emit(): void {
    const now = performance.now();
    const seen = this.seen();
    if (this.#waitUntil !== null && !isComplete(seen) && now < this.#waitUntil) {
      this.#after(MIN_GAP_MS);
      return;
    }
    const forced = this.#waitUntil !== null;
    this.#waitUntil = null;
    const before = this.#latest;
    const after = buildLiveState(this.planned, seen, before, Date.now());
    const sights = this.#sights;
    this.#sights = new Map(seen.datacenters.map((datacenter) => [datacenter.name, sightOf(datacenter)]));
    if (!forced && !hasChanged(before, after) && now - this.#emittedAt < METRICS_MS) return;
    this.#emittedAt = now;
    this.#latest = after;
    // A check that has only now come into view did not change now.
    const comparable = (name: string): boolean =>
      sights.get(name) !== 'none' && sights.get(name) === this.#sights.get(name);
    const events = diffLive(before, after).filter(
      ({ kind, datacenter }) => !FROM_CHECKS.has(kind) || comparable(datacenter),
    );
    if (events.length > 0) this.handlers.onEvents(events);
    this.handlers.onState(after);
  }
}
