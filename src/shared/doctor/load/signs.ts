/** The thresholds at which an agent's measurements are a sign of trouble. The reader uses them to decide what it must confirm. */
import { SAMPLE_MS } from '../../live/metrics.js';
import { visibleIn } from '../../reading.js';
import type { AgentLoad, Interval, Timer, Usage } from './evidence.js';

/** A shorter measurement coincides with the requests of `doctor` itself, and proves nothing. */
export const CONFIRMING_MS = 3000;
/** Healthy servers commit within a few tens of milliseconds. */
export const SLOW_WRITE_MS = 200;
/** Resolvers and HTTP clients commonly give up after one to five seconds. */
export const SLOW_READ_MS = 500;
/** With fewer measurements, one outlier decides the mean. */
const ENOUGH = 5;
const QUIET = { cores: 0.35, writesPerS: 10 };

export const perSecond = (count: number, ms = SAMPLE_MS): number => (ms > 0 ? (count * 1000) / ms : 0);

export const latestOf = ({ intervals }: AgentLoad): Interval | undefined => visibleIn(intervals)?.at(-1);

export const isSlow = (timer: Timer | undefined, ms: number): boolean =>
  timer !== undefined && (timer.count >= ENOUGH ? timer.meanMs : timer.minMs) >= ms;

/** A limit on a parent cgroup may be used up by other programs, so the agent must use most of it itself. */
export const isThrottled = ({ quota, cpuMs, ms }: Usage): boolean =>
  quota !== undefined && quota.throttled >= 0.25 && cpuMs / ms >= quota.cores / 2;

/** The page cache fills any limit. That matters only when the agent has to read its own program from disk again and again. */
export const lacksMemory = ({ memory, ms }: Usage): boolean =>
  memory !== undefined &&
  (memory.own >= 0.9 * memory.limit ||
    (memory.used >= 0.9 * memory.limit && perSecond(memory.majorFaults, ms) >= 50));

export const dropsQueries = ({ droppedQueries, ms }: Usage): boolean => perSecond(droppedQueries, ms) >= 5;

/** Returns how many entries a server still lacked at the end, of those that another had applied at the beginning. */
export const entriesBehind = ({ applied }: AgentLoad, peers: readonly AgentLoad[]): number =>
  applied === undefined ? 0 : Math.max(0, ...peers.map((one) => (one.applied?.from ?? 0) - applied.to));

/** Returns whether two different intervals both show something. */
export function lasts({ intervals }: AgentLoad, shows: (interval: Interval) => boolean): boolean {
  const all = visibleIn(intervals) ?? [];
  return all.length > 1 && all.every(shows);
}

/** Returns an agent's usage if it was measured for long enough. */
export function confirmedUsage(load: AgentLoad | undefined): Usage | undefined {
  const usage = load && visibleIn(load.usage);
  return usage !== undefined && usage.ms >= 0.9 * CONFIRMING_MS ? usage : undefined;
}

/** Returns whether a brief reading shows trouble or may have missed it, as with a load that began after the agent's last interval. */
export function needsConfirming(load: AgentLoad, peers: readonly AgentLoad[]): boolean {
  const [latest, usage, { applied }] = [latestOf(load), visibleIn(load.usage), load];
  const writes = applied === undefined ? 0 : perSecond(applied.to - applied.from, applied.ms);
  const requests = (latest?.received ?? 0) + (latest?.sent ?? 0) + (latest?.commit?.count ?? 0);
  const isBusy = writes >= QUIET.writesPerS || (usage !== undefined && usage.cpuMs / usage.ms >= QUIET.cores);
  return (
    (latest !== undefined &&
      (latest.overOwnLimit + latest.overServerLimit > 0 ||
        isSlow(latest.commit, SLOW_WRITE_MS) ||
        isSlow(latest.store, SLOW_WRITE_MS) ||
        isSlow(latest.dns, SLOW_READ_MS) ||
        (isBusy && perSecond(requests) < 3 * QUIET.writesPerS))) ||
    (usage !== undefined && (isThrottled(usage) || lacksMemory(usage) || dropsQueries(usage))) ||
    // A brief reading can fall between two bursts, each of which uses up a small quota.
    (usage?.quota?.cores ?? 1) < 1 ||
    entriesBehind(load, peers) > 0
  );
}
