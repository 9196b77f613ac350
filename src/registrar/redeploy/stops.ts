/** Follows how the old containers end when a redeploy's command stops them. One that ends badly may have cut requests. */
import { type ContainerEvent, timeOf } from '../engine.js';
import { SIGKILL } from '../stop-signal.js';
import type { Instance } from './instances.js';

/** A process that a signal ends has this exit code, plus the signal's number. */
const BY_SIGNAL = 128;

const REMEDY =
  'A server should handle SIGTERM, finish its running requests within Docker\'s stop timeout, and not run under "npm start". See docs/guide/en/containers.md#stop-without-cutting-requests in the manual.';

interface Stop {
  readonly name: string;
  /** The signals that Docker sent to it. */
  readonly signals: number[];
  code?: number;
}

/** Returns what was wrong with a container's end; undefined if nothing was, or if nobody stopped it. */
function faultOf({ signals, code }: Stop): string | undefined {
  const wasStopped = signals.length > 0 && code !== undefined;
  if (!wasStopped || code === 0) return undefined;
  const requests = signals.filter((signal) => signal !== SIGKILL);
  if (requests.some((signal) => code === BY_SIGNAL + signal)) return undefined;
  const wasKilled = signals.includes(SIGKILL) && code === BY_SIGNAL + SIGKILL;
  if (!wasKilled) return `exited with code ${code} when it was stopped`;
  return requests.length > 0 ? 'did not stop in time and was killed' : 'was killed without "docker stop"';
}

export class Stops {
  readonly #stops: ReadonlyMap<string, Stop>;
  /** The engine repeats earlier events when the registrar connects again. */
  readonly #since = Date.now();

  constructor(old: readonly Instance[]) {
    this.#stops = new Map(old.map(({ container }) => [container.id, { name: container.name, signals: [] }]));
  }

  get warnings(): string[] {
    const faults = [...this.#stops.values()].flatMap((stop) => {
      const fault = faultOf(stop);
      return fault === undefined
        ? []
        : `The old container ${stop.name} ${fault}, so it may have cut requests.`;
    });
    return faults.length === 0 ? [] : [...faults, REMEDY];
  }

  readonly onEvent = (event: ContainerEvent): void => {
    const { ID, Attributes = {} } = event.Actor;
    const stop = this.#stops.get(ID);
    // After a restart, a container with this ID is no longer the old one.
    const isRunning = stop !== undefined && stop.code === undefined;
    if (!isRunning || timeOf(event) < this.#since) return;
    if (event.Action === 'kill') stop.signals.push(Number(Attributes.signal));
    if (event.Action === 'die' && Attributes.exitCode !== undefined) stop.code = Number(Attributes.exitCode);
  };
}
