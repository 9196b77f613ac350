/** Turns the record of an exposure into a plan's request, and begins the replacement when that plan is confirmed. */
import { currentOverlappingToken } from '../../../shared/desired/acl.js';
import { hasSecrets } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { PlanSecrets } from '../../../shared/plan/index.js';
import { CONTINUE_REPLACEMENT, UNFINISHED } from '../../../shared/plan/security/exposed-access.js';
import type { Plan } from '../../../shared/plan/types.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { PlanDefinition } from '../../engine/runner/plan-definition.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import { checkExposure } from './check-step.js';

const union = (a: readonly string[], b: readonly string[]): readonly string[] => [...new Set([...a, ...b])];

/** Rejects a document without secrets. @throws RaftyardError usage */
export function requireSecrets(topology: Topology): void {
  if (!hasSecrets(topology)) throw new RaftyardError('usage', msg`${topology.name} uses no secrets`);
}

/** Leaves the pending gossip key and CA out of a plan: the exposed tokens could read them. */
export const HELD_FOR_TOKENS: Partial<PlanSecrets> = { rotate: false, heldForTokens: true };

/**
 * Returns what a plan that is no part of a recorded replacement must know about it; undefined if there is none. A CA from before the exposure
 * is not held back, because the replacement cannot begin until that one is in use.
 */
export const besideReplacement = (secrets: ClusterSecrets): Partial<PlanSecrets> | undefined =>
  secrets.recordedExposure && { leavesExposure: true, ...(!secrets.hasExposedPending && { holdsCa: true }) };

/**
 * Returns what a plan must replace; undefined unless all secrets are being replaced.
 * @param revoke accessor IDs of further tokens to revoke
 */
export function replacementOf(
  secrets: ClusterSecrets,
  revoke: readonly string[],
): Partial<PlanSecrets> | undefined {
  const { exposure, topology, hasExposedPending: exposedPending } = secrets;
  if (exposure === undefined) return undefined;
  const { stage } = exposure;
  const { gossip, tls, acl } = topology.secure;
  return {
    exposure: { stage, revoke: union(exposure.revoke, revoke), exposedPending },
    ...(stage === 'prepared' && gossip && { rotate: true, asked: 'rotate' }),
    ...(stage === 'prepared' && tls && { replaceCa: true }),
    ...(stage !== 'rest' && acl && { asked: 'reset-acl' }),
  };
}

/** Returns the applications' tokens that a plan hands over: it writes their previous tokens too. */
const handedOver = (plan: Plan | undefined): readonly string[] =>
  (plan?.steps ?? [])
    .flatMap(({ action }) => (action.kind === 'acl-tokens' ? action.tokens : []))
    .flatMap(({ secret }) => {
      const current = currentOverlappingToken(secret) ?? secret;
      return current === secret ? [] : current;
    });

/** The parts of a definition for every operation whose plan can continue the replacement. */
export const REPLACEMENT_PARTS: Pick<PlanDefinition, 'steps' | 'notes'> = {
  steps: { 'exposure-check': checkExposure },
  notes: ({ issues }, secrets) => {
    const isPlanned = issues.some(({ code }) => code.startsWith('exposure-') || code === 'ssh-keys-first');
    return isPlanned && secrets?.recordedExposure !== undefined
      ? [msg`${UNFINISHED} ${CONTINUE_REPLACEMENT}`]
      : [];
  },
};

/**
 * Creates the next secrets for a confirmed plan, unless an earlier run has. Does nothing unless all secrets are being replaced.
 * @throws RaftyardError usage without a new passphrase
 */
export async function continueReplacement(
  secrets: ClusterSecrets,
  plan: Plan | undefined,
  chosen: readonly string[] = [],
): Promise<void> {
  if (secrets.exposure === undefined) return;
  const exposure = secrets.recordedExposure;
  if (exposure === undefined)
    throw new RaftyardError('usage', msg`the new secrets need a new passphrase`, {
      hint: msg`Begin again${suggest('rotate-all')}.`,
    });
  const revoke = union(exposure.revoke, chosen);
  if (exposure.stage !== 'prepared') return await secrets.recordExposure({ ...exposure, revoke });
  const { gossip, tls, acl } = secrets.topology.secure;
  if (tls) await secrets.make({ nextCa: true });
  if (gossip) await secrets.makeNextKey();
  await secrets.recordExposure({ ...exposure, revoke, stage: acl ? 'tokens' : 'rest' }, handedOver(plan));
}
