import { formerToken } from '../../../shared/desired/acl.js';
import { REPLACED } from '../../../shared/desired/index.js';
import type { AclTokenAnswer } from '../../consul/acl.js';
import type { ConsulApi } from '../../consul/client.js';
import { accessorOf } from '../secrets/tokens.js';
import { grantMissing, withPermissionsOf } from './additions.js';
import type { UntilDeleted } from './replication.js';

/** Returns the name, in the secret store, of an overlapping token that has this description. */
export const nameByDescription = (current: string, description: string): string =>
  description.endsWith(REPLACED) ? formerToken(current) : current;

const accessorsOf = (clusterId: string, current: string): readonly string[] =>
  [current, formerToken(current)].map((name) => accessorOf(clusterId, name));

/** Returns whether a token is the current or the previous one of its owner; null if it is neither. */
export function roleOfToken(
  clusterId: string,
  current: string,
  { accessor, description }: AclTokenAnswer,
): 'current' | 'former' | null {
  if (!accessorsOf(clusterId, current).includes(accessor)) return null;
  return description.endsWith(REPLACED) ? 'former' : 'current';
}

/** Returns the tokens that an owner has in Consul. @throws RaftyardError consul-api */
export async function readOverlappingTokens(
  api: ConsulApi,
  clusterId: string,
  current: string,
): Promise<readonly AclTokenAnswer[]> {
  const found = await Promise.all(accessorsOf(clusterId, current).map((id) => api.aclToken(id)));
  return found.filter((token) => token !== null);
}

interface Succession {
  /** A new token does not get the policies, roles and identities that users added to its predecessor. */
  readonly dropAdditions: boolean;
  readonly untilDeleted: UntilDeleted | undefined;
  readonly remove: (accessor: string) => Promise<unknown>;
}

/**
 * Makes a secret the current or the previous token of its owner, according to its description. Write the previous one first: the token
 * that had this role is deleted. Can be repeated after a failure.
 * @throws RaftyardError consul-api
 */
export async function putOverlappingToken(
  api: ConsulApi,
  clusterId: string,
  current: string,
  wanted: Omit<AclTokenAnswer, 'accessor'>,
  { dropAdditions, untilDeleted, remove }: Succession,
): Promise<void> {
  const role = nameByDescription(current, wanted.description);
  const found = await readOverlappingTokens(api, clusterId, current);
  const same = found.find(({ secret }) => secret === wanted.secret);
  const others = found.filter((token) => token !== same);
  const kept = others.find(({ description }) => nameByDescription(current, description) !== role);
  for (const token of others) if (token !== kept) await remove(token.accessor);
  if (same === undefined) {
    const accessor = accessorsOf(clusterId, current).find((id) => id !== kept?.accessor) ?? '';
    const predecessor = dropAdditions ? null : (others.find((token) => token !== kept) ?? kept);
    if (found.some((token) => token.accessor === accessor)) await untilDeleted?.([accessor]);
    await api.aclPutToken({ ...withPermissionsOf(wanted, predecessor), accessor }, false);
    return;
  }
  const renamed = { ...same, description: wanted.description };
  if (same.description !== wanted.description) await api.aclPutToken(renamed, true);
  await grantMissing(api, renamed, wanted);
}
