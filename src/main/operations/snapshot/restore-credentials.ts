/** Compares the credentials in an archive with those that the cluster has now. */

import { cleanField } from '../../../shared/clean.js';
import { MANAGEMENT_TOKEN, primaryDatacenter } from '../../../shared/desired/index.js';
import { complete, gapOf, type Reading, visibleIn } from '../../../shared/reading.js';
import type { ArchivedCredentials, ArchivedToken } from '../../../shared/snapshots/archived-credentials.js';
import type { NamedToken, OldCredentials, PlannedRestore } from '../../../shared/snapshots/index.js';
import { msg } from '../../../shared/text/index.js';
import { unlessConnectIsOff } from '../../consul/connect-ca.js';
import { attempt } from '../../consul/reading.js';
import type { ManagementAccess } from '../../engine/access/management.js';
import { ANONYMOUS } from '../../engine/acl/inventory.js';
import { isRevoked } from '../../engine/acl/revoked.js';
import { readPresentTokens } from './restore-present.js';
import type { RestoreRecord } from './restore-record.js';
import { mayHaveForeignTokens } from './restore-repair.js';
import { revokedByRestore } from './restore-tokens.js';

type Target = Pick<PlannedRestore, 'datacenter' | 'record' | 'content' | 'mayLoseToken'>;
type OldTokens = Readonly<Record<'replaced' | 'revoked' | 'others', readonly ArchivedToken[]>>;

const named = (tokens: readonly ArchivedToken[]): NamedToken[] =>
  tokens
    .map(({ accessor, description, privileged }) => ({
      accessor: cleanField(accessor, 36),
      description: cleanField(description, 200),
      privileged,
    }))
    .sort(
      (a, b) => Number(b.privileged) - Number(a.privileged) || a.description.localeCompare(b.description),
    );

function readOldTokens(
  cluster: ManagementAccess,
  target: Target,
  archived: readonly ArchivedToken[],
  earlier: RestoreRecord | undefined,
): Promise<OldTokens> {
  const { topology, tokens: secrets, manage } = cluster;
  const { datacenter } = target;
  return manage({ datacenter }, async ({ api, place }) => {
    const present = new Set([ANONYMOUS, ...(await api.aclTokens(place)).map(({ accessor }) => accessor)]);
    for (const accessor of earlier?.returned ?? []) present.delete(accessor);
    const isGone = ({ accessor }: ArchivedToken): boolean => !present.has(accessor);
    if (secrets === undefined) return { replaced: [], revoked: [], others: archived.filter(isGone) };
    const { revoked: list, carried } = await readPresentTokens(cluster, secrets, datacenter, earlier);
    const revoked = archived.filter(({ secret }) => isRevoked(list, secret));
    const returns = (token: ArchivedToken): boolean => isGone(token) && !isRevoked(list, token.secret);
    // Replication removes the other tokens again.
    if (datacenter !== primaryDatacenter(topology))
      return { replaced: [], revoked, others: archived.filter((token) => token.local && returns(token)) };
    const current = new Set([secrets.value(MANAGEMENT_TOKEN), ...carried.tokens.map(({ secret }) => secret)]);
    const old = archived.filter(({ secret }) => !current.has(secret));
    const isReplaced = revokedByRestore(secrets, carried, {
      otherCluster: mayHaveForeignTokens(topology, target),
      hasManagement: archived.some(({ secret }) => secret === secrets.value(MANAGEMENT_TOKEN)),
    });
    return {
      replaced: old.filter(isReplaced),
      revoked,
      others: old.filter((one) => !isReplaced(one) && returns(one)),
    };
  });
}

/** Returns the credentials that a restore of an archive would bring back. @throws RaftyardError cancelled */
export async function readOldCredentials(
  cluster: ManagementAccess,
  target: Target,
  { tokens, connectRoot }: ArchivedCredentials,
  earlier: RestoreRecord | undefined,
): Promise<OldCredentials> {
  if (target.content.records === null)
    return {
      replacedTokens: null,
      otherTokens: null,
      connectRoot: null,
      unknown: [
        msg`Raftyard cannot read this snapshot’s format, so it is unknown which old tokens or Connect CA it brings back.`,
      ],
    };
  const hasAcls = cluster.tokens !== undefined || target.mayLoseToken !== undefined;
  const old: Reading<OldTokens> =
    hasAcls && tokens.length > 0
      ? await attempt(readOldTokens(cluster, target, tokens, earlier))
      : complete({ replaced: [], revoked: [], others: [] });
  const active =
    connectRoot === undefined
      ? complete(null)
      : await attempt(
          cluster.manage({ datacenter: target.datacenter }, ({ api, place }) =>
            unlessConnectIsOff(
              api.activeConnectRoot(place).then(({ id }) => id || null),
              null,
            ),
          ),
        );
  const [found, tokenGap, rootGap] = [visibleIn(old), gapOf(old), gapOf(active)];
  return {
    replacedTokens: found === undefined ? null : named(found.replaced),
    ...(found?.revoked.length ? { revokedTokens: named(found.revoked) } : {}),
    otherTokens: found === undefined ? null : named(found.others),
    connectRoot:
      connectRoot === undefined ||
      ((visibleIn(active) ?? connectRoot) === connectRoot && !earlier?.returned.includes(connectRoot))
        ? null
        : cleanField(connectRoot, 100),
    unknown: [
      ...(tokenGap
        ? [msg`Could not check which revoked tokens the snapshot brings back: ${tokenGap.reason}`]
        : []),
      ...(rootGap
        ? [msg`Could not check whether the snapshot has an old Connect CA: ${rootGap.reason}`]
        : []),
    ],
  };
}
