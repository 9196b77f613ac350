/** Lets text report a service, or a lost host, once. JSON keeps each problem. Pure. */
import { groupBy } from '../../group-by.js';
import { actionsOf, firstOf, msg } from '../../text/index.js';
import { mutesExcept } from '../../values/mutes.js';
import {
  bySeverity,
  followsFromHost,
  isLostHost,
  isOfApplication,
  isVerdict,
  missedFirst,
} from '../problems.js';
import type { LiveProblem } from '../types.js';
import { serviceKey } from './key.js';
import { muteHint, pruneText } from './text.js';

export interface FoldedProblem extends LiveProblem {
  /** For a verdict: the failing checks, crashed containers and withheld tags of its service. For a lost host: its symptoms. */
  readonly details?: readonly LiveProblem[];
}

const isDetail = (problem: LiveProblem): boolean => isOfApplication(problem) && !isVerdict(problem);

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
    (problem) => problem.code === code && actionsOf(problem.message).includes('mute'),
  );
  if (first === undefined || others.length === 0) return [...all];
  const prune = [first, ...others].flatMap((problem) => problem.prune ?? []);
  const mutes = mutesExcept([first, ...others].flatMap((problem) => problem.mutes ?? []));
  const joined = {
    ...first,
    prune,
    ...(mutes.length > 0 && { mutes, hint: muteHint(mutes) }),
    message: pruneText(code, prune),
  };
  const rest = new Set(others);
  return all.filter((problem) => !rest.has(problem)).map((problem) => (problem === first ? joined : problem));
}

export const withPrunesJoined = (all: readonly FoldedProblem[]): FoldedProblem[] =>
  joinedAs('mute-unused', joinedAs('mute-outdated', all));

/** Moves a service's problems under its verdict, which is as severe as the worst of them. */
export function foldedByName(problems: readonly LiveProblem[]): FoldedProblem[] {
  const judged = new Set(problems.filter(isVerdict).map(serviceKey));
  const folded = new Set(problems.filter((problem) => isDetail(problem) && judged.has(serviceKey(problem))));
  const byService = groupBy([...folded], serviceKey);
  const all = problems.flatMap((problem): FoldedProblem | [] => {
    if (!isVerdict(problem)) return folded.has(problem) ? [] : problem;
    const details = byService.get(serviceKey(problem)) ?? [];
    const [worst = problem] = [problem, ...details].toSorted(bySeverity);
    return { ...problem, details, severity: worst.severity };
  });
  return withPrunesJoined(withDegradedJoined(all));
}

/** Like {@link foldedByName}, and also moves the symptoms of a lost host under it, without their own advice. */
export function foldedByCause(problems: readonly LiveProblem[]): FoldedProblem[] {
  const all = foldedByName(problems);
  const hosts = all.filter(isLostHost);
  const causeOf = (one: LiveProblem) => hosts.find(({ host }) => followsFromHost(one, host));
  const byCause = groupBy(all, causeOf);
  return (byCause.get(undefined) ?? []).map((one) => {
    const symptoms = byCause.get(one)?.toSorted(missedFirst);
    if (symptoms === undefined) return one;
    const mutes = symptoms.find((symptom) => !isVerdict(symptom) && symptom.mutes)?.mutes;
    const details = symptoms.map(({ hint: _hint, remedies: _remedies, mutes: _mutes, ...bare }) => bare);
    return { ...one, details, ...(mutes && { mutes }) };
  });
}
