/** What fails among the applications of a cluster, in the words that the top bar, notifications and `watch` share. Pure. */
import { type Message, msg, plural } from '../text/index.js';
import { areAllServing, expectedDownIn, expectedParts } from './expected/text.js';
import type { ExpectedState } from './expected/types.js';
import { works } from './failure.js';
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
  /** See {@link LiveState.expected}. */
  readonly expected?: readonly ExpectedState[];
}

export const servicesDownIn = (problems: readonly LiveProblem[]): number =>
  new Set(problems.filter(({ code }) => code === 'name-down').map(serviceKey)).size;

export function applicationHealthOf(
  liveState: Pick<LiveState, 'problems' | 'failingInstances' | 'unreadContainers' | 'expected'>,
): ApplicationHealth {
  const { problems, failingInstances = 0, unreadContainers = [], expected } = liveState;
  const failed = problems.flatMap(({ host, container }) =>
    container === undefined || container.muted || works(container.state) ? [] : `${host}/${container.name}`,
  );
  return {
    servicesDown: servicesDownIn(problems),
    failedContainers: new Set(failed).size,
    failingInstances,
    isPartlyUnread: unreadContainers.length > 0,
    ...(expected && { expected }),
  };
}

/** Says nothing if the count of the expected services already tells it. */
export const downParts = ({ servicesDown: count, expected }: ApplicationHealth): Message[] =>
  count <= expectedDownIn(expected) ? [] : [plural(count, msg`1 service down`, msg`${count} services down`)];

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

export const CONSUL_IS_HEALTHY = msg`Consul is healthy`;

const joined = ([first, ...others]: readonly Message[]): Message | undefined =>
  first && others.reduce((all, part) => msg`${all} · ${part}`, first);

/** Returns a title that leads with what the document expects. */
export const afterExpected = (expected: ApplicationHealth['expected'], title: Message): Message =>
  joined([...expectedParts(expected), title]) ?? title;

/** Returns what is not well in a cluster whose Consul is healthy; undefined if there is nothing. */
function caveatOf(health: ApplicationHealth): Message | undefined {
  const failures = failureParts(health);
  const parts = failures.length === 0 && health.isPartlyUnread ? [NOT_READ] : failures;
  if (parts.length === 0 && areAllServing(health.expected)) return undefined;
  return joined([...expectedParts(health.expected), ...parts]);
}

/** Returns the title of a cluster that has a {@link caveatOf}; undefined for any other. */
export function qualifiedHealth(health: ApplicationHealth | undefined): Message | undefined {
  const caveat = health && caveatOf(health);
  return caveat && msg`${caveat} · ${CONSUL_IS_HEALTHY}`;
}

/** Returns the title of a cluster in which nothing fails. Without `expect`, that is known only of Consul. */
export const healthyTitle = (expected: ApplicationHealth['expected']): Message =>
  joined(expectedParts(expected)) ?? CONSUL_IS_HEALTHY;
