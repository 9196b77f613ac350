/** Proposes the services of `expect` from what runs now. Pure. */
import { groupBy } from '../../../group-by.js';
import { works } from '../../../live/failure.js';
import { candidateOf, isInDns } from '../../../live/names/verdict.js';
import type { LiveService } from '../../../live/types.js';
import type { ExpectedService } from '../../../values/expected.js';
import { groupName } from '../../../values/group-name.js';
import { matches } from '../../../values/mutes.js';
import { conditionOf } from './container-workloads.js';
import type { ListedContainer } from './containers.js';

export interface Proposal {
  readonly entry: ExpectedService;
  /** It is a container without labels. */
  readonly isWorker: boolean;
}

type Container = Pick<
  ListedContainer,
  'name' | 'project' | 'composeService' | 'state' | 'worker' | 'unhealthy' | 'crash'
>;

/** Returns one proposal for each name, which is listed once for each healthy instance. */
const counted = (names: readonly string[], isWorker: boolean): Proposal[] =>
  [...groupBy(names.toSorted(), (name) => name.toLowerCase()).values()].map((all) => ({
    entry: { service: all[0], ...(all.length > 1 && { instances: all.length }) },
    isWorker,
  }));

/** Returns the services with their healthy instances in all datacenters, and then the unlabeled containers. */
export function runningNow(services: readonly LiveService[], containers: readonly Container[]): Proposal[] {
  const instances = services.flatMap(({ name, instances: all }) =>
    all.filter((one) => name !== 'consul' && isInDns(candidateOf(one, false))).map(() => name),
  );
  // An entry means the service if one has that name.
  const taken = new Set(['consul', ...services.map(({ name }) => name.toLowerCase())]);
  const workers = containers
    .filter((container) => container.worker && works(conditionOf(container)))
    .map(groupName)
    .filter((name) => !taken.has(name.toLowerCase()));
  return [...counted(instances, false), ...counted(workers, true)];
}

export const countOf = ({ instances = 1 }: ExpectedService): number => instances;

/** An entry with a tag or a datacenter counts only some instances of its service. */
export const countsAll = ({ tag, datacenter }: ExpectedService): boolean =>
  tag === undefined && datacenter === undefined;

/** Returns the proposals of which more runs than these entries account for. */
export function beyond(entries: readonly ExpectedService[], running: readonly Proposal[]): Proposal[] {
  return running.filter(({ entry }) => {
    const own = entries.filter(({ service }) => matches(service, entry.service));
    const ofParts = own.filter((one) => !countsAll(one)).reduce((sum, one) => sum + countOf(one), 0);
    return countOf(entry) > Math.max(ofParts, ...own.filter(countsAll).map(countOf));
  });
}
