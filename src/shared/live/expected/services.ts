/** Judges an expected service by what its datacenters have of it, and adds a shortfall to the verdict on its names. Pure. */
import { msg } from '../../text/index.js';
import type { ExpectedService } from '../../values/expected.js';
import { works } from '../failure.js';
import type { NameVerdict } from '../names/types.js';
import type { Tally } from './instances.js';
import type { ServiceState } from './types.js';

export interface JudgedService {
  readonly entry: ExpectedService;
  readonly state: ServiceState['state'];
  readonly healthy: number;
  /** Of the datacenters whose catalogs could be read. */
  readonly tallies: readonly Tally[];
}

const BLOCKED = msg`an instance passes its checks, but no other host can connect to it`;

const sumOf = (tallies: readonly Tally[], count: (tally: Tally) => number): number =>
  tallies.reduce((sum, tally) => sum + count(tally), 0);

/** @param unread the state to report if the instances do not suffice, because a catalog is not known */
export function judgeExpected(
  entry: ExpectedService,
  tallies: readonly Tally[],
  unread?: 'unknown' | 'pending',
): JudgedService {
  const { instances: wanted = 1 } = entry;
  const healthy = sumOf(tallies, (tally) => tally.healthy);
  const judged = (state: JudgedService['state']): JudgedService => ({ entry, state, healthy, tallies });
  if (healthy >= wanted) return judged('up');
  if (unread !== undefined) return judged(unread);
  const lacking = tallies.flatMap((tally) => tally.lacking);
  // Only a running change excuses the last instance.
  const answers = healthy > 0;
  const excused =
    lacking.filter((one) => one.isBeingChanged || (answers && one.isInMaintenance)).length +
    sumOf(tallies, (tally) => tally.restarting);
  const isRedeploying = answers && tallies.some((tally) => tally.isRedeploying);
  if (isRedeploying || healthy + excused >= wanted) return judged('excused');
  const hosts = tallies.flatMap((tally) => tally.unread);
  if (hosts.length > 0) return judged(hosts.every(({ isPending }) => isPending) ? 'pending' : 'unknown');
  return judged(healthy + excused > 0 ? 'degraded' : 'down');
}

export const fallsShort = ({ state }: Pick<ServiceState, 'state'>): boolean =>
  state === 'down' || state === 'degraded';

/** Returns the datacenter whose verdict has the shortfall: the first that knows of the service. */
export const homeOf = ({ tallies }: JudgedService): string | undefined =>
  (tallies.find(({ healthy, lacking }) => healthy + lacking.length > 0) ?? tallies[0])?.datacenter;

/**
 * Returns the verdict on a service of which these entries fall short. No mute accepts that.
 * @param verdict the one that it would have without `expect`
 */
export function withShortfall(
  verdict: NameVerdict | undefined,
  datacenter: string,
  short: readonly [JudgedService, ...JudgedService[]],
): NameVerdict {
  const down = short.filter(({ state }) => state === 'down');
  const [worst] = [...down.filter(({ entry }) => entry.tag === undefined), ...down, ...short];
  const { entry, healthy, tallies } = worst ?? short[0];
  const isDownAnyway = verdict?.state === 'down' && !verdict.muted;
  const tagLists = [
    ...(down.length > 0 || isDownAnyway ? down : [short[0]]).map(({ entry: { tag } }) =>
      tag === undefined ? [] : [tag.toLowerCase()],
    ),
    ...(isDownAnyway ? [verdict.tags] : []),
  ];
  const lacking = tallies.flatMap((tally) => (tally.datacenter === datacenter ? tally.lacking : []));
  const idle = lacking.find(({ container }) => container && !works(container.condition))?.container;
  const cause = idle?.fault ?? (lacking.some(({ isBlocked }) => isBlocked) ? BLOCKED : undefined);
  return {
    datacenter,
    service: verdict?.service ?? entry.service,
    state: down.length > 0 || isDownAnyway ? 'down' : 'degraded',
    // A service that is down as a whole stands for its tags.
    tags: tagLists.some((tags) => tags.length === 0) ? [] : [...new Set(tagLists.flat())].sort(),
    instances: verdict?.instances ?? healthy,
    inDns: verdict?.inDns ?? healthy,
    troubled: verdict?.troubled ?? [],
    ...(verdict?.withheld && { withheld: verdict.withheld }),
    mutes: [],
    shortfall: {
      wanted: entry.instances ?? 1,
      healthy,
      nodes: [...new Set(lacking.map(({ node }) => node))],
      ...(cause && { cause }),
    },
  };
}
