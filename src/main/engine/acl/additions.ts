/** What users attach to Raftyard's tokens with Consul's own tools: policies, roles and identities. */
import type { AclTokenAnswer } from '../../consul/acl.js';
import type { ConsulApi } from '../../consul/client.js';

/** Everything that gives a token permissions. */
export type Permissions = Pick<AclTokenAnswer, 'policies' | 'roles' | 'identities'>;

type Identity = NonNullable<Permissions['identities']>[number];

const distinct = <T>(items: readonly T[]): T[] => [
  ...new Map(items.map((item) => [JSON.stringify(item), item])).values(),
];

/** Returns a token with the permissions of another one too. */
export function withPermissionsOf<T extends Permissions>(token: T, other: Permissions | null | undefined): T {
  if (other == null) return token;
  const roles = distinct([...(token.roles ?? []), ...(other.roles ?? [])]);
  const identities = distinct([...(token.identities ?? []), ...(other.identities ?? [])]);
  return {
    ...token,
    policies: distinct([...token.policies, ...other.policies]),
    ...(roles.length === 0 ? {} : { roles }),
    ...(identities.length === 0 ? {} : { identities }),
  };
}

/** Gives an existing token the permissions that it lacks, and takes none away. @throws RaftyardError consul-api */
export async function grantMissing(
  api: ConsulApi,
  found: AclTokenAnswer,
  wanted: Permissions,
): Promise<void> {
  const all = withPermissionsOf(found, wanted);
  const count = ({ roles = [], identities = [] }: Permissions): number => roles.length + identities.length;
  if (count(all) > count(found)) return await api.aclPutToken(all, true);
  for (const policy of wanted.policies)
    if (!found.policies.includes(policy)) await api.aclGrant(found.accessor, policy);
}

/**
 * Returns the tokens without their links to policies and roles that Consul does not have, as after a restore: it would refuse the token.
 * @throws RaftyardError consul-api
 */
export async function withoutDanglingLinks<T extends Permissions>(
  api: ConsulApi,
  tokens: readonly T[],
): Promise<readonly T[]> {
  const policies = await api.aclPolicies();
  const known = tokens.some(({ roles }) => roles !== undefined) ? await api.aclRoles() : [];
  return tokens.map((token) => ({
    ...token,
    policies: token.policies.filter((name) => Object.hasOwn(policies, name)),
    ...(token.roles === undefined ? {} : { roles: token.roles.filter((name) => known.includes(name)) }),
  }));
}

const nameOf = ({ value }: Identity): string =>
  String(value['ServiceName'] ?? value['NodeName'] ?? value['TemplateName'] ?? '');

/** Returns a token's roles and identities as `consul acl token update` would take them, such as `role-name=ops`. */
export function describeLinks({ roles = [], identities = [] }: Permissions): readonly string[] {
  const flags = {
    ServiceIdentities: 'service-identity',
    NodeIdentities: 'node-identity',
    TemplatedPolicies: 'templated-policy',
  };
  return [
    ...roles.map((name) => `role-name=${name}`),
    ...identities.map((one) => `${flags[one.field]}=${nameOf(one)}`),
  ];
}
