/** Protects a cluster's secrets from a copy of its document, in commands that inspect no host. */
import { RaftyardError } from '../../../shared/errors.js';
import { isAnotherCluster } from '../../../shared/plan/lineage/find.js';
import { copyIssue } from '../../../shared/plan/lineage/issues.js';
import type { Topology } from '../../../shared/topology/types.js';
import { jsonAs } from '../../lib/json.js';
import { lineageSchema } from './lineage-formats.js';

/** Rejects a document whose ID belongs to another deployed cluster, by the record beside the secrets. @throws RaftyardError blocked */
export function refuseCopy(
  topology: Topology,
  secrets: { readonly lineage: string | undefined } | null | undefined,
): void {
  const owner = jsonAs(lineageSchema, secrets?.lineage);
  if (owner === undefined || !isAnotherCluster(owner, topology)) return;
  const { message, hint } = copyIssue(owner);
  throw new RaftyardError('blocked', message, { hint });
}
