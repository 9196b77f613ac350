/** Runs rules, ranks their causes, and gives each problem of `status` to the first cause that explains it. Pure. */
import { LEADERLESS } from '../live/status.js';
import type { LiveProblem } from '../live/types.js';
import { CODES, type FindingCode, isFault } from './codes.js';
import type { Cause, CauseRule, LiveCase } from './rules/case.js';

export interface Explained {
  readonly cause: Cause;
  readonly symptoms: readonly LiveProblem[];
}

const ORDER = Object.keys(CODES);
const OUT_OF_SIGHT: ReadonlySet<FindingCode> = new Set([
  'other-cluster',
  'token-needed',
  'access-limited',
  'unreadable',
  'expected-unknown',
  'address-unreachable',
]);

/** Returns whether a cause is about what this computer may see, not about the cluster. */
export const isOutOfSight = ({ code, node }: Cause): boolean =>
  OUT_OF_SIGHT.has(code) || (code === 'token-rejected' && node === undefined);

/** An outage comes before the fault of one agent, and that before one without any symptom yet. */
function rankOf(cause: Cause, { problems, causes }: LiveCase, outages: readonly LiveProblem[]): number {
  const { code, explains = () => false } = cause;
  if (!isFault(cause)) return 5;
  if (isOutOfSight(cause) || code === 'mute-outdated') return 4;
  if (code === 'data-lost') return 0;
  // The lost quorum is the finding that has a repair.
  const isPart =
    code === 'host-unreachable' &&
    causes.some(
      (one) => one.datacenter === cause.datacenter && ['servers-down', 'stale-peer'].includes(one.code),
    );
  if (outages.some(explains)) return code === 'unexplained' || isPart ? 1 : 0;
  const isWithoutSymptom =
    code === 'host-unreachable' && !problems.some((one) => one.severity === 'error' && explains(one));
  return code === 'unexplained' || isWithoutSymptom ? 3 : 2;
}

/** Returns the case after these rules. Each rule sees what the earlier ones found. */
export function withCauses<C extends LiveCase>(start: C, rules: readonly CauseRule<C>[]): C {
  let c = start;
  for (const rule of rules) c = { ...c, causes: [...c.causes, ...rule(c).flatMap((cause) => cause || [])] };
  return c;
}

/** Returns the causes of a case with their symptoms, the most fundamental first, and the problems that none explains. */
export function explain(c: LiveCase): { readonly explained: Explained[]; readonly rest: LiveProblem[] } {
  const outages = c.problems.filter(({ code }) => LEADERLESS.has(code));
  const rest = new Set(c.problems);
  const explained = c.causes
    .map((cause) => ({ cause, rank: rankOf(cause, c, outages), order: ORDER.indexOf(cause.code) }))
    .sort((a, b) => a.rank - b.rank || a.order - b.order)
    .map(({ cause }) => {
      const symptoms: LiveProblem[] = [];
      for (const one of rest) if (cause.explains?.(one) && rest.delete(one)) symptoms.push(one);
      return { cause, symptoms };
    });
  return { explained, rest: [...rest] };
}
