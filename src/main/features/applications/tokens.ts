/**
 * An application's tokens in Consul. A token's secret cannot change, and agents cache a missing token for 30 s, so a rotation must not
 * delete the previous token even briefly. An application therefore has two accessor IDs, and the description marks the current token.
 */
import { REPLACED } from '../../../shared/desired/index.js';
import { applicationToken } from '../../../shared/features/applications/acl.js';
import { previousToken } from '../../../shared/features/applications/plan-rotation.js';
import { grantMissing, withPermissionsOf } from '../../cluster/acl/additions.js';
import { accessorOf } from '../../cluster/secrets/tokens.js';
import type { AclTokenAnswer } from '../../consul/acl.js';
import type { ConsulApi } from '../../consul/client.js';

/** Returns the name, in the secret store, of an application's token that has this description. */
export const nameByDescription = (application: string, description: string): string =>
  description.endsWith(REPLACED) ? previousToken(application) : applicationToken(application);

const accessorsOf = (clusterId: string, application: string): readonly string[] =>
  [applicationToken(application), previousToken(application)].map((name) => accessorOf(clusterId, name));

/** Returns whether a token is the current or the previous one of an application; null if it is neither. */
export function roleOfToken(
  clusterId: string,
  application: string,
  { accessor, description }: AclTokenAnswer,
): 'current' | 'former' | null {
  if (!accessorsOf(clusterId, application).includes(accessor)) return null;
  return description.endsWith(REPLACED) ? 'former' : 'current';
}

/** Returns the tokens that an application has in Consul. @throws RaftyardError consul-api */
export async function tokensOfApplication(
  api: ConsulApi,
  clusterId: string,
  application: string,
): Promise<readonly AclTokenAnswer[]> {
  const found = await Promise.all(accessorsOf(clusterId, application).map((id) => api.aclToken(id)));
  return found.filter((token) => token !== null);
}

/**
 * Makes a secret the current or the previous token of an application, according to its description. Write the previous one first: the token
 * that had this role is deleted. Can be repeated after a failure.
 * @param dropAdditions a new token does not get the policies, roles and identities that users added to its predecessor
 * @throws RaftyardError consul-api
 */
export async function putApplicationToken(
  api: ConsulApi,
  clusterId: string,
  application: string,
  wanted: Omit<AclTokenAnswer, 'accessor'>,
  dropAdditions: boolean,
): Promise<void> {
  const role = nameByDescription(application, wanted.description);
  const found = await tokensOfApplication(api, clusterId, application);
  const same = found.find(({ secret }) => secret === wanted.secret);
  const others = found.filter((token) => token !== same);
  const kept = others.find(({ description }) => nameByDescription(application, description) !== role);
  for (const token of others) if (token !== kept) await api.aclDeleteToken(token.accessor);
  if (same === undefined) {
    const accessor = accessorsOf(clusterId, application).find((id) => id !== kept?.accessor) ?? '';
    const predecessor = dropAdditions ? null : (others.find((token) => token !== kept) ?? kept);
    await api.aclPutToken({ ...withPermissionsOf(wanted, predecessor), accessor }, false);
    return;
  }
  const renamed = { ...same, description: wanted.description };
  if (same.description !== wanted.description) await api.aclPutToken(renamed, true);
  await grantMissing(api, renamed, wanted);
}
