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
import { findDeleted } from './restore-deleted.js';
import { readPresentTokens } from './restore-present.js';
import type { RestoreRecord } from './restore-record.js';
import { mayHaveForeignTokens } from './restore-repair.js';
import { revokedByRestore } from './restore-tokens.js';

type Target = Pick<PlannedRestore, 'datacenter' | 'record' | 'content' | 'mayLoseToken'>;
type OldTokens = Readonly<Record<'replaced' | 'revoked' | 'deleted' | 'others', readonly ArchivedToken[]>>;

/** What is known about earlier restores. */
interface Past {
  readonly earlier: RestoreRecord | undefined;
  readonly journalDir: string;
}

/** Every `status` reads the record of a restore, which lists them. Any further ones are announced as coming back. */
const MAX_DELETED = 10_000;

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

/** Tells the tokens that Raftyard revokes in any case from the users' tokens, which a restore would leave valid. */
async function byOwner(
  cluster: ManagementAccess,
  target: Target,
  archived: readonly ArchivedToken[],
  earlier: RestoreRecord | undefined,
): Promise<Pick<OldTokens, 'replaced' | 'revoked'> & { readonly ofUsers: readonly ArchivedToken[] }> {
  const { topology, tokens: secrets } = cluster;
  const { datacenter } = target;
  if (secrets === undefined) return { replaced: [], revoked: [], ofUsers: archived };
  const { revoked: list, carried } = await readPresentTokens(cluster, secrets, datacenter, earlier);
  const revoked = archived.filter(({ secret }) => isRevoked(list, secret));
  const isUnrevoked = ({ secret }: ArchivedToken): boolean => !isRevoked(list, secret);
  // Replication removes the other tokens again.
  if (datacenter !== primaryDatacenter(topology))
    return { replaced: [], revoked, ofUsers: archived.filter((token) => token.local && isUnrevoked(token)) };
  const current = new Set([secrets.value(MANAGEMENT_TOKEN), ...carried.tokens.map(({ secret }) => secret)]);
  const old = archived.filter(({ secret }) => !current.has(secret));
  const isReplaced = revokedByRestore(secrets, carried, {
    otherCluster: mayHaveForeignTokens(topology, target),
    hasManagement: archived.some(({ secret }) => secret === secrets.value(MANAGEMENT_TOKEN)),
  });
  return {
    replaced: old.filter(isReplaced),
    revoked,
    ofUsers: old.filter((one) => !isReplaced(one) && isUnrevoked(one)),
  };
}

/** After an interruption, Consul may have the snapshot's tokens already, or accept none of this computer's. Only the record still knows. */
function recordedAsDeleted(archived: readonly ArchivedToken[], earlier: RestoreRecord | undefined) {
  const accessors = new Set(earlier?.deleted);
  return archived.filter(({ accessor }) => accessors.has(accessor));
}

function readOldTokens(
  cluster: ManagementAccess,
  target: Target,
  archived: readonly ArchivedToken[],
  { earlier, journalDir }: Past,
): Promise<OldTokens> {
  return cluster.manage({ datacenter: target.datacenter }, async (manager) => {
    const listed = await manager.api.aclTokens(manager.place);
    const present = new Set([ANONYMOUS, ...listed.map(({ accessor }) => accessor)]);
    for (const accessor of earlier?.returned ?? []) present.delete(accessor);
    const { replaced, revoked, ofUsers } = await byOwner(cluster, target, archived, earlier);
    const candidates = ofUsers.filter(({ accessor }) => accessor !== ANONYMOUS);
    const proven =
      earlier === undefined
        ? await findDeleted(cluster, manager, { ...target, tokens: archived }, candidates, journalDir)
        : recordedAsDeleted(archived, earlier);
    const privilegedFirst = proven.toSorted((a, b) => Number(b.privileged) - Number(a.privileged));
    const deleted = new Set(privilegedFirst.slice(0, MAX_DELETED));
    const others = ofUsers.filter((token) => !present.has(token.accessor) && !deleted.has(token));
    return { replaced, revoked, deleted: [...deleted], others };
  });
}

/** Returns the credentials that a restore of an archive would bring back. @throws RaftyardError cancelled */
export async function readOldCredentials(
  cluster: ManagementAccess,
  target: Target,
  { tokens, connectRoot }: ArchivedCredentials,
  past: Past,
): Promise<OldCredentials> {
  const { earlier } = past;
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
      ? await attempt(readOldTokens(cluster, target, tokens, past))
      : complete({ replaced: [], revoked: [], deleted: [], others: [] });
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
  const deleted = found?.deleted ?? recordedAsDeleted(tokens, earlier);
  return {
    replacedTokens: found === undefined ? null : named(found.replaced),
    ...(found?.revoked.length ? { revokedTokens: named(found.revoked) } : {}),
    ...(deleted.length > 0 && { deletedTokens: named(deleted) }),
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
