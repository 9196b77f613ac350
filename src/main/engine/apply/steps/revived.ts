/** Revokes tokens again after a recovery: the remaining servers may have missed their deletion. */
import { randomUUID } from 'node:crypto';
import {
  MANAGEMENT_DESCRIPTION,
  MANAGEMENT_TOKEN,
  primaryDatacenter,
  REPLICATION_TOKEN,
} from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { gapOf } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import { attempt } from '../../../consul/reading.js';
import { requireManagementToken } from '../../access/management.js';
import {
  OWN_TOKEN_REVOKED,
  type RevivedToken,
  revokeAgain,
  revokedAgainNotes,
  uncheckedRevocations,
} from '../../acl/revived.js';
import { isRevoked, type RevokedTokens, withReplacedManagement } from '../../acl/revoked.js';
import type { ClusterSecrets } from '../../secrets/index.js';
import { type Action, agentWith, retryUntilReady, revocationsOf, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

/**
 * Servers that missed a reset accept only a former management token. That one creates the current token, which can then delete it.
 * @returns whether they had missed one
 */
async function catchUpWithReset(
  context: StepContext,
  secrets: ClusterSecrets,
  revoked: RevokedTokens,
): Promise<boolean> {
  const secret = secrets.value(MANAGEMENT_TOKEN);
  if (isRevoked(revoked, secret)) throw new RaftyardError('usage', OWN_TOKEN_REVOKED);
  if ((await agentWith(context, () => secret).aclSelf()) !== null) return false;
  const api = agentWith(context, MANAGEMENT_TOKEN);
  const accepted = await api.aclSelf();
  if (accepted === null || !isRevoked(revoked, accepted.secret)) return false;
  const { policies } = accepted;
  await api.aclPutToken(
    { accessor: randomUUID(), secret, description: MANAGEMENT_DESCRIPTION, policies },
    false,
  );
  return true;
}

async function revokeIn(
  { datacenter, hosts }: Action<'acl-revoke-again'>,
  context: StepContext,
  seen: Map<string, RevivedToken>,
): Promise<void> {
  const secrets = requireManagementToken(context.topology, context.secrets);
  const { revoked, gap } = await revocationsOf(context).read(hosts);
  const isSecondary = datacenter !== primaryDatacenter(context.topology);
  // The hosts of servers that missed a reset may have missed its entries too.
  const withFormer = isSecondary ? revoked : withReplacedManagement(revoked, secrets);
  let missedReset = false;
  if (withFormer.size > 0)
    await retryUntilReady(context, async () => {
      missedReset ||= !isSecondary && (await catchUpWithReset(context, secrets, withFormer));
      const api = agentWith(context, () => secrets.value(isSecondary ? REPLICATION_TOKEN : MANAGEMENT_TOKEN));
      await revokeAgain(api, missedReset ? withFormer : revoked, isSecondary, seen);
    });
  if (gap !== undefined) throw new RaftyardError('io', gap.reason);
}

/** Never fails the recovery: the summary says what could not be checked. @throws RaftyardError cancelled */
export async function revokeRevived(
  action: Action<'acl-revoke-again'>,
  context: StepContext,
): Promise<StepResult> {
  const seen = new Map<string, RevivedToken>();
  const gap = gapOf(await attempt(revokeIn(action, context, seen)));
  const { notes, revokedAgain } = context.apply;
  if (gap !== undefined) {
    notes?.push(uncheckedRevocations(msg`${gap.reason}`));
    return 'skipped';
  }
  notes?.push(...revokedAgainNotes([...seen.values()]));
  revokedAgain?.push(...seen.keys());
  return seen.size === 0 ? 'skipped' : 'done';
}
