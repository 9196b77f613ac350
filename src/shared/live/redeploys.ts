/** Finds the redeploys in progress by their claims. Pure. */
import { oncePer } from '../memo.js';
import { visibleIn } from '../reading.js';
import { type ClaimPhase, isClaimId } from '../values/claims.js';
import { type TurnReport, turnReportIn } from '../values/turn-report.js';
import type { HeldTurn } from '../values/turn-words.js';
import type { DatacenterEvidence } from './evidence.js';
import { SERF } from './lookup.js';

export interface Redeploy {
  readonly node: string;
  readonly service: string;
  readonly phase: Exclude<ClaimPhase, 'failed'>;
  /** Absent unless the host has the turn, and its registrar reports on it. */
  readonly report?: TurnReport | undefined;
}

const STALLED_SECONDS = 10 * 60;

/** The claim of a failed node is void, and a redeploy that has failed excuses nothing. */
export const redeploysIn = oncePer(({ checks }: DatacenterEvidence): Redeploy[] => {
  const all = visibleIn(checks) ?? [];
  const hasFailed = (node: string): boolean =>
    all.some((check) => check.node === node && check.id === SERF && check.status === 'critical');
  return all.flatMap(({ node, service, serviceId, name, output: phase }) => {
    const isActive = phase === 'turn' || phase === 'waiting';
    if (!isActive || !isClaimId(serviceId) || hasFailed(node)) return [];
    return { node, service, phase, report: phase === 'turn' ? turnReportIn(name) : undefined };
  });
});

/** Returns the turns that have been in one stage for so long that they have probably hung. */
export const stalledTurnsIn = (seen: DatacenterEvidence): HeldTurn[] =>
  redeploysIn(seen).flatMap(({ node, service, report }) => {
    const isStalled = report !== undefined && report.stageSeconds >= STALLED_SECONDS;
    return isStalled ? { node, service, report } : [];
  });
