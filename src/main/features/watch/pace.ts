/** How often the servers of a datacenter are polled: quickly while something happens, and calmly otherwise. */
import type { Source } from '../../engine/observe/observer.js';

/** Covers what follows an event: an election with Consul's default timing, or the ten seconds until a new server becomes a voter. */
const AFTERMATH_MS = 15_000;

const QUICK = { leaderMs: 150, detailsMs: 200, statsMs: 2000 };
/** An address is the only way to its cluster, and others may share it. */
const QUICK_AT_ADDRESS = { leaderMs: 1000, detailsMs: 1000, statsMs: 10_000 };
/** A new leader still shows within two seconds. Members and Raft configuration rarely change without an event, which ends the calm. */
export const CALM = { leaderMs: 1500, detailsMs: 30_000, statsMs: 10_000 };

/** Returns the pauses between the polls of a source. */
export function pausesOf({ role }: Pick<Source, 'role'>, isQuick: boolean): typeof CALM {
  if (!isQuick) return CALM;
  return role === 'server' ? QUICK : QUICK_AT_ADDRESS;
}

export class Pace {
  #quickUntil = Number.NEGATIVE_INFINITY;

  /** @param onQuick called when the calm ends, so that no poll waits for the end of a long pause */
  constructor(readonly onQuick: () => void) {}

  get isQuick(): boolean {
    return performance.now() < this.#quickUntil;
  }

  /** Notes that something is happening. */
  quicken(): void {
    const wasQuick = this.isQuick;
    this.#quickUntil = performance.now() + AFTERMATH_MS;
    if (!wasQuick) this.onQuick();
  }
}
