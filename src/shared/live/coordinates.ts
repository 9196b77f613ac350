/** Round-trip times from Consul's network coordinates. */
import type { LiveRtt } from './types.js';

/** Vivaldi coordinate as returned by Consul; distances in seconds. */
export interface Coordinate {
  readonly vec: readonly number[];
  readonly height: number;
  readonly adjustment: number;
}

export interface NodeCoordinate {
  readonly node: string;
  /** Network segment; coordinates of different segments cannot be compared. */
  readonly segment: string;
  readonly coordinate: Coordinate;
}

/** Above this number of nodes, only pairs with a server are returned: 1000 nodes have half a million pairs. */
const ALL_PAIRS = 40;

/**
 * Returns the estimated round-trip time in milliseconds, rounded to 0.01; null if the coordinates cannot be compared. Distance of the
 * vectors plus both heights, plus both adjustments unless the result would not be positive
 * (https://developer.hashicorp.com/consul/docs/architecture/coordinates).
 */
export function roundTripMs(a: Coordinate, b: Coordinate): number | null {
  if (a.vec.length !== b.vec.length || a.vec.length === 0) return null;
  const squares = a.vec.reduce((sum, value, index) => sum + (value - (b.vec[index] ?? 0)) ** 2, 0);
  const plain = Math.sqrt(squares) + a.height + b.height;
  const adjusted = plain + a.adjustment + b.adjustment;
  const seconds = adjusted > 0 ? adjusted : plain;
  return Number.isFinite(seconds) ? Math.round(seconds * 100_000) / 100 : null;
}

/** Returns every pair of nodes once, `a` before `b` in name order; above {@link ALL_PAIRS} nodes, only pairs that include a server. */
export function lanRtt(
  coordinates: readonly NodeCoordinate[],
  isServer: (node: string) => boolean,
): LiveRtt[] {
  const sorted = [...coordinates].sort((a, b) => (a.node < b.node ? -1 : a.node > b.node ? 1 : 0));
  const all = sorted.length <= ALL_PAIRS;
  const servers = sorted.filter(({ node }) => isServer(node));
  const partnersOf = (a: NodeCoordinate, index: number): readonly NodeCoordinate[] =>
    all || servers.includes(a) ? sorted.slice(index + 1) : servers.filter(({ node }) => node > a.node);
  return sorted.flatMap((a, index) =>
    partnersOf(a, index).flatMap((b): LiveRtt[] => {
      if (a.node === b.node || a.segment !== b.segment) return [];
      const ms = roundTripMs(a.coordinate, b.coordinate);
      return ms === null ? [] : [{ a: a.node, b: b.node, ms }];
    }),
  );
}

/** Returns the median round-trip time in milliseconds between the servers of two datacenters; null if none can be computed. */
export function wanRtt(from: readonly Coordinate[], to: readonly Coordinate[]): number | null {
  const times = from
    .flatMap((a) => to.map((b) => roundTripMs(a, b)))
    .filter((ms): ms is number => ms !== null)
    .sort((a, b) => a - b);
  return times[Math.floor(times.length / 2)] ?? null;
}
