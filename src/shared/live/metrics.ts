/** Time series of a datacenter's key metrics over the last hour. Pure. */
import type { LiveEvent, LiveState } from './types.js';

/** Agents aggregate their metrics over this time. https://developer.hashicorp.com/consul/docs/reference/agent/telemetry */
export const SAMPLE_MS = 10_000;
const KEPT_MS = 60 * 60_000;

export const OF_NODES = ['commitMs', 'lastContactMs', 'appliedIndex', 'rpcPerS', 'memoryMiB'] as const;
/** Clients take no part in Raft. */
export const OF_CLIENTS = ['rpcPerS', 'memoryMiB'] as const;
/** Number of clients per datacenter that are sampled by default. */
export const SAMPLED_CLIENTS = 7;
export const OF_DATACENTERS = ['leaderChanges', 'members', 'checks'] as const;
export type Chart = (typeof OF_NODES | typeof OF_DATACENTERS)[number];

/** undefined: the agent does not report it, as a follower has no commit time. */
export type NodeMetrics = Readonly<Record<(typeof OF_NODES)[number], number | undefined>>;

export interface Sample {
  /** Milliseconds since the epoch. */
  readonly at: number;
  readonly datacenter: string;
  /** The value of each line of each chart. */
  readonly lines: ReadonlyMap<Chart, ReadonlyMap<string, number | undefined>>;
}

/**
 * Appends the current sample and drops those older than an hour. An unreachable datacenter gets a gap instead of its last values.
 * @param metrics by node; excludes nodes whose sample failed
 */
export function withSamples(
  samples: readonly Sample[],
  metrics: ReadonlyMap<string, NodeMetrics>,
  { datacenters }: LiveState,
  events: readonly LiveEvent[],
  at: number,
): readonly Sample[] {
  const since = samples.at(-1)?.at ?? at;
  const added = datacenters.map(({ name: datacenter, nodes, staleSince }): Sample => {
    const lines = new Map<Chart, Map<string, number | undefined>>();
    if (staleSince !== null) return { at, datacenter, lines };
    const sampled = nodes.filter(({ name }) => metrics.has(name));
    for (const chart of OF_NODES)
      lines.set(chart, new Map(sampled.map(({ name }) => [name, metrics.get(name)?.[chart]])));
    const elections = events.filter(
      (one) =>
        one.datacenter === datacenter &&
        (one.kind === 'leader-elected' || one.kind === 'leader-moved') &&
        Date.parse(one.at) > since,
    );
    lines.set('leaderChanges', new Map([['elections', elections.length]]));
    lines.set(
      'members',
      new Map(
        ['alive', 'failed'].map((state) => [state, nodes.filter(({ status }) => status === state).length]),
      ),
    );
    lines.set(
      'checks',
      new Map(
        (['passing', 'warning', 'critical'] as const).map((state) => [
          state,
          nodes.reduce((sum, { checks }) => sum + checks[state], 0),
        ]),
      ),
    );
    return { at, datacenter, lines };
  });
  return [...samples.filter((sample) => sample.at < at && at - sample.at < KEPT_MS), ...added];
}

/** Returns the columns of a chart: times in seconds, then the values of each line; null where nothing was read. */
export function columnsOf(
  samples: readonly Sample[],
  chart: Chart,
  names: readonly string[],
): [number[], ...(number | null)[][]] {
  const points = samples.flatMap(({ at, lines }, index) => {
    const point = { at, values: lines.get(chart) };
    const paused = at - (samples[index - 1]?.at ?? at) > 3 * SAMPLE_MS;
    return paused ? [{ at: at - SAMPLE_MS, values: undefined }, point] : point;
  });
  return [
    points.map(({ at }) => at / 1000),
    ...names.map((name) => points.map(({ values }) => values?.get(name) ?? null)),
  ];
}
