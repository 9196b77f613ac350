/** Compares the diagnoses before and after a repair. Pure. */
import { mayHideFault } from '../../live/rules/gaps.js';
import type { DoctorResult } from '../result.js';
import type { Finding } from '../types.js';

const nodesOf = ({ node, nodes }: Finding): readonly string[] => nodes ?? (node === undefined ? [] : [node]);

/** An empty list stands for all. */
const overlap = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === 0 || b.length === 0 || a.some((one) => b.includes(one));

/** Returns whether two findings are about the same thing, even if one has only a part of its nodes or targets. */
export const isSameFinding = (a: Finding, b: Finding): boolean =>
  a.code === b.code &&
  a.datacenter === b.datacenter &&
  a.service === b.service &&
  (nodesOf(a).length > 0
    ? overlap(nodesOf(a), nodesOf(b))
    : a.host === b.host && overlap(a.targets ?? [], b.targets ?? []));

export const newFaults = (before: readonly Finding[], after: DoctorResult): Finding[] =>
  after.findings.filter((one) => one.severity === 'fault' && !before.some((old) => isSameFinding(old, one)));

/** A finding that can no longer be checked, or that another fault of the same agent hides, is not repaired. */
export function outcomeOf(
  finding: Finding,
  before: readonly Finding[],
  after: DoctorResult,
): 'repaired' | 'remains' {
  const isHidden = newFaults(before, after).some(
    (one) =>
      one.code === 'address-unreachable' ||
      (one.host !== undefined && one.host === finding.host) ||
      nodesOf(one).some((node) => nodesOf(finding).includes(node)),
  );
  const remains = after.findings.some((one) => isSameFinding(finding, one));
  // The hosts of lost servers stay unreachable after a recovery, and hide nothing new. Nor does a login that lacks root.
  const faults = after.findings.filter(({ severity }) => severity === 'fault');
  const isAsBefore =
    (faults.length > 0 || after.unchecked.some(mayHideFault)) &&
    faults.every(({ code }) => code === 'host-unreachable') &&
    newFaults(before, after).length === 0;
  return remains || isHidden || (after.health === 'unknown' && !isAsBefore) ? 'remains' : 'repaired';
}
