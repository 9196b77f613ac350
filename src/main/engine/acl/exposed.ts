/** Reads the access that someone with an exposed management token may have kept or created. */

import PQueue from 'p-queue';
import { cleanField } from '../../../shared/clean.js';
import { isTemporary } from '../../../shared/consul/temporary-token.js';
import { DNS_POLICY, MANAGEMENT_DESCRIPTION } from '../../../shared/desired/index.js';
import { KEPT_TOKEN_PREFIX } from '../../../shared/desired/kept-security.js';
import type { ExposedAccess, OtherToken } from '../../../shared/plan/security/exposed-access.js';
import { grantsControl } from '../../../shared/values/acl-privileges.js';
import type { AclLinks } from '../../consul/acl.js';
import type { ConsulApi } from '../../consul/client.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { describeLinks } from './additions.js';
import { ANONYMOUS, INVENTORY_AT_ONCE, listTokens } from './inventory.js';
import { isRevoked, type RevokedTokens } from './revoked.js';

/** Returns a function that tells whether a token's policies and roles give control. Each is read once. */
async function privilegeReader(api: ConsulApi): Promise<(links: AclLinks) => Promise<boolean>> {
  const ids = await api.aclPolicies();
  const answers = new Map<string, Promise<boolean>>();
  const once = (key: string, read: () => Promise<boolean>): Promise<boolean> => {
    const answer = answers.get(key) ?? read();
    answers.set(key, answer);
    return answer;
  };
  const isPrivileged = async ({ policies, roles = [] }: AclLinks): Promise<boolean> => {
    const all = await Promise.all([
      ...policies.map((name) =>
        once(`policy ${name}`, async () => {
          const id = ids[name];
          return id !== undefined && grantsControl((await api.aclPolicy(id)).rules);
        }),
      ),
      ...roles.map((name) => once(`role ${name}`, async () => isPrivileged(await api.aclRole(name)))),
    ]);
    return all.includes(true);
  };
  return isPrivileged;
}

const linksOf = (token: AclLinks): readonly string[] =>
  [...token.policies, ...describeLinks(token)].map((link) => cleanField(link));

/** Lists the tokens of the primary datacenter, and those that are local to the others. */
export async function tokensEverywhere(api: ConsulApi, secrets: ClusterSecrets) {
  const global = await listTokens(api, secrets);
  const known = new Set(global.map(({ accessor }) => accessor));
  const local = await Promise.all(
    secrets.topology.datacenters.slice(1).map(async ({ name: datacenter }) => {
      const listed = (await api.aclTokens({ datacenter })).filter(({ accessor }) => !known.has(accessor));
      // A global token that was just deleted is listed until replication has caught up.
      return listed.flatMap((token) => (token.local ? { ...token, name: undefined, datacenter } : []));
    }),
  );
  return [...global.map((token) => ({ ...token, datacenter: undefined })), ...local.flat()];
}

/** `api` must use the management token in the primary datacenter. @throws RaftyardError consul-api, and connection errors */
export async function readExposedAccess(
  api: ConsulApi,
  secrets: ClusterSecrets,
  revoked: RevokedTokens = new Map(),
): Promise<ExposedAccess> {
  const [listed, isPrivileged, authMethods, self] = await Promise.all([
    tokensEverywhere(api, secrets),
    privilegeReader(api),
    api.aclAuthMethods(),
    api.aclSelf(),
  ]);
  const kept = secrets.names.flatMap((name) =>
    name.startsWith(KEPT_TOKEN_PREFIX) ? secrets.value(name) : [],
  );
  // The reset of the management token revokes these.
  const isReset = (token: (typeof listed)[number]): boolean =>
    token.datacenter === undefined &&
    (token.accessor === self?.accessor || token.description === MANAGEMENT_DESCRIPTION || isTemporary(token));
  const others: OtherToken[] = [];
  const privileged: string[] = [];
  let anonymous: ExposedAccess['anonymous'] = { links: [], privileged: false };
  const read = async ({ accessor, description, name, datacenter }: (typeof listed)[number]) => {
    const token = await api.aclToken(accessor, datacenter === undefined ? undefined : { datacenter });
    if (token === null) return;
    if (accessor === ANONYMOUS) {
      // The plan rewrites the DNS policy.
      const added = { ...token, policies: token.policies.filter((one) => one !== DNS_POLICY.name) };
      anonymous = { links: linksOf(added), privileged: await isPrivileged(added) };
    } else if (name === undefined)
      others.push({
        accessor: cleanField(accessor),
        description: cleanField(description),
        links: linksOf(token),
        privileged: await isPrivileged(token),
        ...(datacenter !== undefined && { datacenter }),
        ...(isRevoked(revoked, token.secret) && { revived: true as const }),
        ...(kept.includes(token.secret) && { usedByAgents: true as const }),
      });
    else if (await isPrivileged(token)) privileged.push(name);
  };
  await new PQueue({ concurrency: INVENTORY_AT_ONCE }).addAll(
    listed.flatMap((token) => (isReset(token) || token.accessor === '' ? [] : () => read(token))),
  );
  return {
    others: others.sort(
      (a, b) => Number(b.privileged) - Number(a.privileged) || a.accessor.localeCompare(b.accessor),
    ),
    privileged: privileged.sort(),
    anonymous,
    authMethods: authMethods.map((name) => cleanField(name)).sort(),
  };
}
