/** What the command line and the window share when they replace all secrets of a cluster. */

import type { ReplacementReview } from '../../../shared/operations/rotate/review.js';
import { blockingIssues } from '../../../shared/plan/index.js';
import { revocableTokens } from '../../../shared/plan/security/exposed-access.js';
import { aclSeen } from '../../../shared/plan/security/seen.js';
import type { Message } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { refuseCopy } from '../../engine/state/document-copies.js';
import type { ClusterOperations } from '../cluster.js';
import { requireSecrets } from './replacement.js';

/** Changes the passphrase, and returns what the user should know. @throws RaftyardError usage, secrets-needed, cancelled, io */
export async function prepareReplacement(
  { secrets }: ClusterOperations,
  topology: Topology,
): Promise<readonly Message[]> {
  requireSecrets(topology);
  refuseCopy(topology, await secrets.of(topology, { create: false }));
  return await secrets.prepareReplacement(topology);
}

/** Plans the replacement, and changes nothing. @throws RaftyardError usage, secrets-needed, cancelled */
export async function reviewReplacement(
  cluster: ClusterOperations,
  topology: Topology,
  signal: AbortSignal,
): Promise<ReplacementReview> {
  const { facts, plan } = await cluster.plan(topology, { kind: 'rotate', all: { revoke: [] } }, { signal });
  const access = aclSeen(facts)?.exposed;
  return {
    tokens: access === undefined ? [] : revocableTokens(access),
    // The successor of the user's own CA must be imported under the new passphrase.
    blockers: blockingIssues(plan).filter(({ code }) => code !== 'ca-own'),
  };
}
