/**
 * Reconciles the two readings of a node's crashes: the live state, which names one within seconds, and the list of its host's containers.
 * Where they differ, the newer one wins. Pure.
 */
import { groupBy } from '../../../group-by.js';
import { stillRuns } from '../../../live/failure.js';
import type { CrashedContainer, LiveState } from '../../../live/types.js';
import { oncePer } from '../../../memo.js';
import type { HostContainers, ListedContainer } from './containers.js';

export type Crash = Omit<CrashedContainer, 'services'>;

export interface NodePlace {
  readonly datacenter: string;
  readonly node?: string;
}

export const placeOf = ({ datacenter, node }: NodePlace): string => `${datacenter}/${node}`;

/** A crash as the live state has it. */
export interface ReportedCrash extends NodePlace {
  /** Its container's name. */
  readonly name: string;
  /** Absent if only a verdict has it. */
  readonly crash?: Crash;
  readonly services: readonly string[];
  readonly isProven: boolean;
  readonly isMuted: boolean;
}

/** A host's containers, as a view of the live state has read them. */
export interface SeenContainers extends HostContainers {
  /** The crashes that the live state had when the read began. That tells which of the two is newer without comparing clocks. */
  readonly knownCrashes?: readonly Pick<Crash, 'name' | 'endedAt'>[];
}

/** Returns the crashes by {@link placeOf}. A container has an entry for each problem and verdict that names it. */
export const reportedCrashes = oncePer(({ problems, verdicts = [] }: LiveState) => {
  const ofProblems = problems.flatMap(({ datacenter, node = '', container }): ReportedCrash | [] => {
    if (container === undefined || stillRuns(container.state)) return [];
    const { services, ...crash } = container;
    // A worker is reported only with proof. For a service, its verdict has the proof.
    const isProven = container.group !== undefined;
    return { datacenter, node, name: crash.name, crash, services, isProven, isMuted: crash.muted === true };
  });
  const ofVerdicts = verdicts.flatMap(({ datacenter, service, troubled }) =>
    troubled.flatMap(({ node, standing, container: name, reported }): ReportedCrash | [] =>
      standing === 'crashed' && name !== undefined
        ? { datacenter, node, name, services: [service], isProven: true, isMuted: reported === undefined }
        : [],
    ),
  );
  return groupBy([...ofProblems, ...ofVerdicts], placeOf);
});

/** Returns the value of {@link SeenContainers.knownCrashes} for a read that begins now. */
export const knownCrashesAt = (liveState: LiveState, place: NodePlace): Pick<Crash, 'name' | 'endedAt'>[] =>
  (reportedCrashes(liveState).get(placeOf(place)) ?? []).map(({ name, crash }) => ({
    name,
    ...(crash?.endedAt !== undefined && { endedAt: crash.endedAt }),
  }));

/** The state of a container whose listing a newer reading has overtaken. */
export const OVERTAKEN = 'unknown';

/** Returns what remains true of a container that has started or ended since it was listed. */
function overtaken(container: ListedContainer): ListedContainer {
  const { crash: _crash, recentCrash: _recent, unhealthy: _unhealthy, ...unjudged } = container;
  const { exitCode: _exitCode, reason: _reason, ports: _ports, ...lasting } = unjudged;
  const { services, defines = services.map(({ id, name }) => ({ id, name })) } = container;
  return { ...lasting, state: OVERTAKEN, services: [], defines };
}

/**
 * Returns the reported crashes and the listed containers, without what the other reading has overtaken.
 * @param registered the IDs of the node's instances in the catalog
 */
export function reconciled(
  all: readonly ReportedCrash[],
  listing: SeenContainers | undefined,
  registered: ReadonlySet<string>,
): { readonly reported: readonly ReportedCrash[]; readonly containers: readonly ListedContainer[] } {
  if (listing === undefined) return { reported: all, containers: [] };
  const { containers, knownCrashes = [], registrar } = listing;
  const predatesListing = ({ name, crash }: ReportedCrash): boolean =>
    knownCrashes.some((known) => known.name === name && known.endedAt === crash?.endedAt);
  const standing = new Set([
    ...containers.flatMap(({ name, crash }) => (crash === undefined ? [] : name)),
    ...all.flatMap((report) => (predatesListing(report) ? [] : report.name)),
  ]);
  const reported = all.filter(({ name }) => standing.has(name));
  const served = new Set(containers.flatMap(({ services }) => services.map(({ id }) => id)));
  const isOvertaken = ({ name, crash, defines = [] }: ListedContainer): boolean => {
    if (reported.some((report) => report.name === name)) return crash === undefined;
    const hasRecovered = crash !== undefined && knownCrashes.some((known) => known.name === name);
    // A working registrar removes the instances of a container as soon as it ends.
    const isBackInCatalog =
      registrar === 'running' && defines.some(({ id }) => registered.has(id) && !served.has(id));
    return hasRecovered || isBackInCatalog;
  };
  return {
    reported,
    containers: containers.map((container) => (isOvertaken(container) ? overtaken(container) : container)),
  };
}
