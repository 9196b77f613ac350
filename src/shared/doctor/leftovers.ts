/** Accounts for what no rule of `doctor` explains. */
import type { LiveProblem } from '../live/types.js';
import { msg } from '../text/index.js';
import { FAULT_CODES, type FindingCode, RISK_CODES } from './codes.js';
import { equalErrors } from './history/equal-lines.js';
import { type Case, type Cause, observed } from './rules/case.js';
import type { Observation } from './types.js';

const MAX_ERRORS = 5;

/** Returns the agents' most frequent recent errors. */
function frequentErrors({ agents }: Case): Observation[] {
  const lines = agents.flatMap(({ host, recent }) => recent.map((line) => ({ host, ...line })));
  return equalErrors(lines.toReversed())
    .slice(0, MAX_ERRORS)
    .map((group) => observed(group[0].host, group[0].at, `${group.length}× ${group[0].text}`));
}

/** Returns the code under which a problem of `status` is a finding of its own; undefined for a mere symptom. */
function ownCode({ code, severity }: LiveProblem): FindingCode | undefined {
  if (code === 'disk-filling' && severity === 'error') return 'disk-full';
  if (code === 'snapshot-old' && severity === 'error') return 'snapshots-stopped';
  if (code === 'dns-denied' && severity === 'error') return 'dns-hidden';
  const codes = severity === 'error' && code !== 'not-a-voter' ? FAULT_CODES : RISK_CODES;
  return Object.hasOwn(codes, code) ? (code as FindingCode) : undefined;
}

/** Returns the findings for the problems that no cause explains. */
export function leftovers(c: Case): Cause[] {
  const open = c.problems.filter((one) => !c.causes.some(({ explains }) => explains?.(one)));
  // All that one token hides, or one failure, is a single finding.
  const isAlike = (a: LiveProblem, b: LiveProblem): boolean =>
    a === b ||
    (a.code === b.code && a.datacenter === b.datacenter && ['access-limited', 'unreadable'].includes(a.code));
  const own = open.flatMap((one): Cause[] => {
    const code = open.find((other) => isAlike(one, other)) === one && ownCode(one);
    const { datacenter, node, host, service, message } = one;
    const needsOption = code === 'access-limited' && c.evidence.inspection.target !== 'document';
    const hint = needsOption
      ? msg`Give doctor a token (--token) that may read agents, nodes, services and operator data.`
      : one.hint;
    const where = host ?? c.agents.find((agent) => agent.node === node)?.host ?? c.agents[0]?.host ?? '';
    const explains = (other: LiveProblem): boolean => isAlike(one, other);
    const place = { datacenter, ...(node && { node }), ...(host && { host }), ...(service && { service }) };
    // This computer has requested an address, so no host is a witness.
    const evidence = one.address === undefined ? [observed(where, c.at, message)] : [];
    return code ? [{ ...place, code, message, evidence, next: hint, explains }] : [];
  });
  const symptoms = open.filter(
    (one) => one.severity === 'error' && !own.some(({ explains }) => explains?.(one)),
  );
  const [first] = symptoms;
  if (first === undefined) return own;
  const unexplained: Cause = {
    code: 'unexplained',
    datacenter: first.datacenter,
    nodes: [...new Set(symptoms.flatMap(({ node }) => node ?? []))],
    message: msg`no rule explains this: ${first.message}`,
    evidence: frequentErrors(c),
    explains: (one) => symptoms.includes(one),
  };
  return [...own, unexplained];
}
