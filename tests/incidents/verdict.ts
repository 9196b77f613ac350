/** Compares a diagnosis with what an incident declares. */
import { RISK_CODES } from '../../src/shared/doctor/codes.js';
import type { DoctorResult } from '../../src/shared/doctor/result.js';
import type { Finding } from '../../src/shared/doctor/types.js';
import type { Cause, Incident } from './types.js';

/** What is compared, which is the same in a result and in its JSON. */
export type Named = Pick<Finding, 'code' | 'severity' | 'node' | 'nodes' | 'host' | 'links'>;
export type Judged = Pick<DoctorResult, 'health' | 'apiOnly'> & { readonly findings: readonly Named[] };

/** `incomplete`: the first finding is a cause, but another cause is missing. */
export type Verdict = 'right' | 'incomplete' | 'wrong';

/** Before or after the repair. */
export type Phase = 'before' | 'after';

export interface Judgement {
  readonly verdict: Verdict;
  readonly expected: string;
  readonly got: string;
}

export const faultsOf = <T extends Named>({ findings }: { readonly findings: readonly T[] }): T[] =>
  findings.filter(({ severity }) => severity === 'fault');

const codesOf = ({ code }: Cause): readonly string[] => [code].flat();

export const isRisk = (cause: Cause): boolean =>
  cause.onlyRisk === true || codesOf(cause).every((code) => code in RISK_CODES);

function placesOf({ node, nodes = [], host, links = [] }: Named): string[] {
  const all = [node, ...nodes, host, ...links.flatMap(({ from, to }) => [from, to])];
  return [...new Set(all.filter((place) => place !== undefined))];
}

export const names = (finding: Named, cause: Cause): boolean =>
  codesOf(cause).includes(finding.code) &&
  (cause.node === undefined ||
    // An agent that answers nothing is known only by its address.
    finding.host === `http://${finding.node}` ||
    placesOf(finding).some((place) => [`node${cause.node}`, `host${cause.node}`].includes(place)));

/** A cause that is only a risk need not come first, but the cluster must then have no fault. */
function verdictOf(result: Judged, causes: readonly Cause[]): Verdict {
  const [first] = faultsOf(result);
  const isComplete = causes.every((cause) => result.findings.some((finding) => names(finding, cause)));
  if (causes.every((one) => isRisk(one) || (one.onlyRisk && result.apiOnly)))
    return result.health === 'healthy' && isComplete ? 'right' : 'wrong';
  if (first === undefined || !causes.some((cause) => names(first, cause))) return 'wrong';
  return isComplete ? 'right' : 'incomplete';
}

const causesText = (causes: readonly Cause[]): string =>
  causes.map((one) => `${codesOf(one).join('|')}${one.node ? ` node${one.node}` : ''}`).join(' + ') ||
  'no fault';

export const resultText = (result: Judged): string =>
  faultsOf(result)
    .map((finding) => [finding.code, ...placesOf(finding)].join(' '))
    .join('; ') || result.health;

export function judge({ causes }: Incident, phase: Phase, result: Judged): Judgement {
  const expected = phase === 'before' ? causes : [];
  const remains =
    phase === 'after' &&
    result.findings.find((finding) => causes.some((cause) => isRisk(cause) && names(finding, cause)));
  return {
    verdict: remains ? 'wrong' : verdictOf(result, expected),
    expected: causesText(expected),
    got: remains ? remains.code : resultText(result),
  };
}
