/** Lets text report a service once. JSON keeps each problem. Pure. */
import { groupBy } from '../../group-by.js';
import { actionsOf, firstOf, msg } from '../../text/index.js';
import { isOfApplication, isVerdict } from '../problems.js';
import type { LiveProblem } from '../types.js';
import { serviceKey } from './key.js';
import { pruneText } from './text.js';

export interface FoldedProblem extends LiveProblem {
  /** For a verdict: the failing checks and crashed containers of its service. */
  readonly details?: readonly LiveProblem[];
}

const isDetail = (one: LiveProblem): boolean =>
  !isVerdict(one) && (isOfApplication(one) || one.code === 'container-crashed');

const MAX_DEGRADED = 3;

/** One failed node can degrade many services, which then take one line. */
function withDegradedJoined(all: readonly FoldedProblem[]): FoldedProblem[] {
  const [first, ...others] = all.filter(
    ({ code, details }) => code === 'name-degraded' && details?.length === 0,
  );
  if (first === undefined || others.length < MAX_DEGRADED) return [...all];
  const names = firstOf(others.map(({ service = '' }) => service));
  const joined = { ...first, message: msg`${first.message}; also degraded: ${names}` };
  const rest = new Set(others);
  return all.filter((one) => !rest.has(one)).map((one) => (one === first ? joined : one));
}

/** Gives the entries that one command removes one line. */
function joinedAs(code: 'mute-outdated' | 'mute-unused', all: readonly FoldedProblem[]): FoldedProblem[] {
  const [first, ...others] = all.filter(
    (one) => one.code === code && actionsOf(one.message).includes('mute'),
  );
  if (first === undefined || others.length === 0) return [...all];
  const prune = [first, ...others].flatMap((one) => one.prune ?? []);
  const joined = { ...first, prune, message: pruneText(code, prune) };
  const rest = new Set(others);
  return all.filter((one) => !rest.has(one)).map((one) => (one === first ? joined : one));
}

export const withPrunesJoined = (all: readonly FoldedProblem[]): FoldedProblem[] =>
  joinedAs('mute-unused', joinedAs('mute-outdated', all));

/** Moves a service's problems under its verdict, which is an error if one of them is. */
export function foldedByName(problems: readonly LiveProblem[]): FoldedProblem[] {
  const judged = new Set(problems.filter(isVerdict).map(serviceKey));
  const folded = new Set(problems.filter((one) => isDetail(one) && judged.has(serviceKey(one))));
  const byService = groupBy([...folded], serviceKey);
  const all = problems.flatMap((one): FoldedProblem | [] => {
    if (!isVerdict(one)) return folded.has(one) ? [] : one;
    const details = byService.get(serviceKey(one)) ?? [];
    return {
      ...one,
      details,
      severity: details.some(({ severity }) => severity === 'error') ? 'error' : one.severity,
    };
  });
  return withPrunesJoined(withDegradedJoined(all));
}
