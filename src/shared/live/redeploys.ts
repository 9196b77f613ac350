/** Finds the redeploys in progress by their claims. Pure. */
import { oncePer } from '../memo.js';
import { visibleIn } from '../reading.js';
import { type ClaimPhase, isClaimId } from '../values/claims.js';
import type { DatacenterEvidence } from './evidence.js';
import { SERF } from './lookup.js';

export interface Redeploy {
  readonly node: string;
  readonly service: string;
  readonly phase: Exclude<ClaimPhase, 'failed'>;
}

/** The claim of a failed node is void, and a redeploy that has failed excuses nothing. */
export const redeploysIn = oncePer(({ checks }: DatacenterEvidence): Redeploy[] => {
  const all = visibleIn(checks) ?? [];
  return all.flatMap(({ node, service, serviceId, output: phase }) =>
    (phase === 'turn' || phase === 'waiting') &&
    isClaimId(serviceId) &&
    !all.some((one) => one.node === node && one.id === SERF && one.status === 'critical')
      ? { node, service, phase }
      : [],
  );
});
