import { deepEqual } from 'fast-equals';
import { atOnce, type Steps } from '../steps.js';
import { failingInstancesIn, unreadContainersIn } from './container-readings.js';
import { wanRtt } from './coordinates.js';
import { datacenterSteps, serviceSteps } from './datacenter.js';
import { type Evidence, lastKnown } from './evidence.js';
import { expectedStates } from './expected/states.js';
import { figuresIn } from './hosts.js';
import { reuse } from './merge.js';
import { knownVerdicts } from './names/index.js';
import { linkBetween } from './rules/federation.js';
import { problemSteps } from './rules/index.js';
import { connectionOf } from './sight.js';
import type { LiveDatacenter, LiveService, LiveState, LiveWanLink } from './types.js';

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

const sourcesOf = ({ datacenters }: Evidence) =>
  datacenters.map(({ name, instances, checks }) => [name, lastKnown(instances), lastKnown(checks)] as const);

type Sources = ReturnType<typeof sourcesOf>;
type Services = LiveState['services'];

/** What each list of services was built from. They are most of a large state, and change less often than its Raft statistics. */
const SOURCES = new WeakMap<Services, Sources>();

function* servicesFrom(sources: Sources, previous: Services = []): Steps<Services> {
  const [known, wanted] = [SOURCES.get(previous)?.flat(), sources.flat()];
  if (known?.length === wanted.length && known.every((one, index) => one === wanted[index])) return previous;
  const services: LiveService[] = [];
  for (const [name, instances = [], checks = []] of sources)
    for (const service of yield* serviceSteps(name, instances, checks)) {
      services.push(reuse(previous[services.length], service));
      yield;
    }
  return services;
}

export function* datacentersOf(evidence: Evidence, previous: LiveState | null): Steps<LiveDatacenter[]> {
  const datacenters: LiveDatacenter[] = [];
  for (const seen of evidence.datacenters) {
    const before = previous?.datacenters.find(({ name }) => name === seen.name);
    datacenters.push(yield* datacenterSteps(seen, evidence, before));
    yield;
  }
  return datacenters;
}

/**
 * Returns the live state of the cluster. Unchanged parts are taken from `previous`, with the same identity.
 * @param now milliseconds since the epoch
 */
export const buildLiveState = (evidence: Evidence, previous: LiveState | null, now: number): LiveState =>
  atOnce(liveStateSteps(evidence, previous, now));

/** The steps of {@link buildLiveState}. */
export function* liveStateSteps(
  evidence: Evidence,
  previous: LiveState | null,
  now: number,
): Steps<LiveState> {
  const datacenters = yield* datacentersOf(evidence, previous);
  const sources = sourcesOf(evidence);
  const services = yield* servicesFrom(sources, previous?.services);
  const problems = yield* problemSteps(evidence, datacenters);
  const stale = datacenters.flatMap(({ staleSince }) => staleSince ?? []).sort();
  const connection = connectionOf(evidence);
  const optInHosts = evidence.survey.hosts.flatMap(({ host, containerDns }) => {
    const address = containerDns && lastKnown(containerDns)?.optIn;
    return address === undefined ? [] : { host, address };
  });
  const [domain = previous?.domain] = evidence.datacenters.flatMap(({ servers }) =>
    servers.flatMap(({ self }) => lastKnown(self)?.domain ?? []),
  );
  const verdicts = [...knownVerdicts(evidence).values()];
  const expected = expectedStates(evidence);
  const unreadContainers = unreadContainersIn(evidence);
  const failingInstances = failingInstancesIn(evidence, verdicts);
  const hostFigures = figuresIn(evidence.survey.hosts);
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
    services,
    ...(verdicts.length > 0 && { verdicts }),
    ...(expected.length > 0 && { expected }),
    problems,
    ...(unreadContainers.length > 0 && { unreadContainers }),
    ...(failingInstances > 0 && { failingInstances }),
    ...(domain !== undefined && { domain }),
    ...(optInHosts.length > 0 && { optInHosts }),
    ...(hostFigures.length > 0 && { hostFigures }),
  };
  yield;
  const built = previous === null ? liveState : reuse(previous, liveState);
  SOURCES.set(built.services, sources);
  return built;
}

/** Returns whether anything changed except the timestamp, the Raft statistics and the values of the hosts' figures. */
export function hasChanged(before: LiveState | null, after: LiveState): boolean {
  if (before === null) return true;
  const plain = (liveState: LiveState): unknown => ({
    ...liveState,
    asOf: '',
    hostFigures: liveState.hostFigures?.map(({ host }) => host),
    datacenters: liveState.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map(({ raft: _raft, ...node }) => node),
    })),
  });
  return !deepEqual(plain(before), plain(after));
}
