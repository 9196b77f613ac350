/** What fails among the applications of a cluster, in the words that the top bar, notifications and `watch` share. Pure. */
import { type Message, msg, plural } from '../text/index.js';
import { serviceKey } from './names/key.js';
import type { LiveProblem, LiveState } from './types.js';

export interface ApplicationHealth {
  readonly servicesDown: number;
  /** Those that have crashed or are unhealthy, and are not muted. */
  readonly failedContainers: number;
  /** See {@link LiveState.failingInstances}. */
  readonly failingInstances: number;
  /** The containers of a host are not known now. */
  readonly isPartlyUnread: boolean;
}

export const servicesDownIn = (problems: readonly LiveProblem[]): number =>
  new Set(problems.filter(({ code }) => code === 'name-down').map(serviceKey)).size;

export function applicationHealthOf(
  liveState: Pick<LiveState, 'problems' | 'failingInstances' | 'unreadContainers'>,
): ApplicationHealth {
  const { problems, failingInstances = 0, unreadContainers = [] } = liveState;
  const failed = problems.flatMap(({ host, container }) =>
    container === undefined || container.muted || container.running === 'restarted'
      ? []
      : `${host}/${container.name}`,
  );
  return {
    servicesDown: servicesDownIn(problems),
    failedContainers: new Set(failed).size,
    failingInstances,
    isPartlyUnread: unreadContainers.length > 0,
  };
}

export const downParts = ({ servicesDown: count }: ApplicationHealth): Message[] =>
  count === 0 ? [] : [plural(count, msg`1 service down`, msg`${count} services down`)];

export const failedParts = ({ failedContainers: count }: ApplicationHealth): Message[] =>
  count === 0 ? [] : [plural(count, msg`1 container failed`, msg`${count} containers failed`)];

/** Returns what fails, worst first. The instances of a service that is down are not counted again. */
export function failureParts(health: ApplicationHealth): Message[] {
  const count = health.servicesDown > 0 ? 0 : health.failingInstances;
  const failing =
    count === 0 ? [] : [plural(count, msg`1 instance failing`, msg`${count} instances failing`)];
  return [...downParts(health), ...failedParts(health), ...failing];
}

export const NOT_READ = msg`Containers not read`;

/** Returns why "healthy" alone would be wrong for a cluster whose Consul is healthy; undefined if it is right. */
export function caveatOf(health: ApplicationHealth): Message | undefined {
  const [first, ...others] = failureParts(health);
  if (first === undefined) return health.isPartlyUnread ? NOT_READ : undefined;
  return others.reduce((all, part) => msg`${all} · ${part}`, first);
}

/** Returns the words that replace "healthy"; undefined if there is no {@link caveatOf}. */
export function qualifiedHealth(health: ApplicationHealth | undefined): Message | undefined {
  const caveat = health && caveatOf(health);
  return caveat && msg`${caveat} · ${msg`Consul is healthy`}`;
}
