/** Creates problems. The rules that find them are in `rules`. */

import { actionsOf, type Message, msg, type Text } from '../text/index.js';
import { hasTrait, PROBLEM_CODES } from './problem-codes.js';
import type { LiveProblem, LiveProblemCode, ProblemSeverity } from './types.js';

const ORDER: readonly ProblemSeverity[] = ['error', 'warning', 'note'];

/** Returns whether a problem of `status` is that of a stopped server with an unread list. */
export const isAboutList = ({ code, hint }: LiveProblem): boolean =>
  code === 'container-not-running' && actionsOf(hint ?? '').includes('abandon-recovery');

/** Returns whether a problem says that a name is down or degraded. */
export const isVerdict = (one: Pick<LiveProblem, 'code'>): boolean => hasTrait(one, 'verdict');

/** Returns whether a problem is that of an application, which does not affect Consul itself. */
export const isOfApplication = (one: Pick<LiveProblem, 'code'>): boolean => hasTrait(one, 'application');

/** Returns whether a problem leaves Consul itself healthy. */
export const sparesConsul = (one: Pick<LiveProblem, 'code' | 'expected'>): boolean =>
  isOfApplication(one) || one.expected === true || hasTrait(one, 'beside-consul');

/** Returns whether a problem is that of a host which is down, and which other problems may follow from. */
export const isLostHost = (one: LiveProblem): boolean =>
  hasTrait(one, 'host-down') && one.lostHosts !== undefined;

/** Returns whether a problem is a symptom of this host being down. */
export const followsFromHost = (one: LiveProblem, host = ''): boolean =>
  !isLostHost(one) && one.lostHosts?.includes(host) === true;

/** Returns whether visitors or callers miss something because of a problem. */
export const isMissed = (one: LiveProblem): boolean => hasTrait(one, 'outage') || one.expected === true;

export const missedFirst = (a: LiveProblem, b: LiveProblem): number =>
  Number(isMissed(b)) - Number(isMissed(a));

export type Companion = 'resolver' | 'registrar';

/** The problems that mean that a container beside an agent does not work. */
export const FAILED_COMPANION: Readonly<Partial<Record<LiveProblemCode, Companion>>> = {
  'resolver-down': 'resolver',
  'resolver-silent': 'resolver',
  'registrar-down': 'registrar',
  'registrar-lagging': 'registrar',
};

export const bySeverity = (a: LiveProblem, b: LiveProblem): number =>
  ORDER.indexOf(a.severity) - ORDER.indexOf(b.severity);

/** Returns a problem with the severity of its code. @param place the affected part of the cluster */
export const problem = (
  code: LiveProblemCode,
  place: Pick<LiveProblem, 'datacenter' | 'node' | 'host' | 'service'>,
  message: Message,
  hint?: Text,
): LiveProblem => ({
  code,
  severity: PROBLEM_CODES[code].severity,
  ...place,
  message,
  ...(hint === undefined ? {} : { hint: typeof hint === 'string' ? msg`${hint}` : hint }),
});
