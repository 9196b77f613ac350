import { wanRtt } from './coordinates.js';
import { servicesOf, toDatacenter } from './datacenter.js';
import { type Evidence, lastKnown } from './evidence.js';
import { isEqual, reuse } from './merge.js';
import { linkBetween } from './rules/federation.js';
import { problemsOf } from './rules/index.js';
import { connectionOf } from './sight.js';
import type { LiveState, LiveWanLink } from './types.js';

function wanLinks({ datacenters, wanCoordinates }: Evidence): LiveWanLink[] {
  const of = (name: string) =>
    (lastKnown(wanCoordinates) ?? [])
      .filter((entry) => entry.datacenter === name)
      .flatMap((entry) => entry.coordinates.map((item) => item.coordinate));
  return datacenters.flatMap((a, index) =>
    (a.forwarded ? [] : datacenters.slice(index + 1)).map((b) => ({
      a: a.name,
      b: b.name,
      state: linkBetween(a, b),
      ms: wanRtt(of(a.name), of(b.name)),
    })),
  );
}

/** What each list of services was built from. They are most of a large state, and change less often than its Raft statistics. */
const SOURCES = new WeakMap<LiveState['services'], unknown>();

/**
 * Returns the live state of the cluster. Unchanged parts are taken from `previous`, with the same identity.
 * @param now milliseconds since the epoch
 */
export function buildLiveState(evidence: Evidence, previous: LiveState | null, now: number): LiveState {
  const datacenters = evidence.datacenters.map((seen) =>
    toDatacenter(
      seen,
      evidence,
      previous?.datacenters.find(({ name }) => name === seen.name),
    ),
  );
  const stale = datacenters.flatMap(({ staleSince }) => staleSince ?? []).sort();
  const connection = connectionOf(evidence);
  const sources = evidence.datacenters.map(({ name, instances, checks }) => ({
    name,
    instances: lastKnown(instances) ?? [],
    checks: lastKnown(checks) ?? [],
  }));
  const liveState: LiveState = {
    ...(connection === undefined ? {} : { connection }),
    cluster: evidence.name,
    asOf: new Date(now).toISOString(),
    staleSince:
      stale.length < datacenters.length ? null : (stale.at(-1) ?? new Date(evidence.startedAt).toISOString()),
    readingFrom: Object.fromEntries(
      evidence.datacenters.flatMap(({ name, readingFrom }) =>
        readingFrom === null ? [] : [[name, connection?.agent ?? connection?.address ?? readingFrom]],
      ),
    ),
    datacenters,
    wan: wanLinks(evidence),
    services:
      previous !== null && isEqual(SOURCES.get(previous.services), sources)
        ? previous.services
        : sources.flatMap(({ name, instances, checks }) => servicesOf(name, instances, checks)),
    problems: problemsOf(evidence, datacenters),
  };
  const built = previous === null ? liveState : reuse(previous, liveState);
  SOURCES.set(built.services, sources);
  return built;
}

/** Returns whether anything changed except the timestamp and the Raft statistics. */
export function hasChanged(before: LiveState | null, after: LiveState): boolean {
  if (before === null) return true;
  const plain = (liveState: LiveState): unknown => ({
    ...liveState,
    asOf: '',
    datacenters: liveState.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map(({ raft: _raft, ...node }) => node),
    })),
  });
  return !isEqual(plain(before), plain(after));
}
