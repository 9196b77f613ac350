/** Reads the ACL tokens and policies that Raftyard created from Consul. Needs the management token. */

import PQueue from 'p-queue';
import { currentOverlappingToken, overlappingTokensOf } from '../../../shared/desired/acl.js';
import type { AclPolicy } from '../../../shared/desired/index.js';
import {
  DNS_POLICY,
  formerToken,
  MANAGEMENT_DESCRIPTION,
  PROMETHEUS_POLICY,
  READ_TOKEN,
  REPLACED,
  REPLICATION_TOKEN,
  WRITE_TOKEN,
} from '../../../shared/desired/index.js';
import { ANONYMOUS } from '../../../shared/desired/token-identity.js';
import { tokensOf } from '../../../shared/plan/security/token-state.js';
import type { AclTokenAnswer } from '../../consul/acl.js';
import type { ConsulApi } from '../../consul/client.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { accessorOf } from '../secrets/tokens.js';
import { nameByDescription } from './overlapping.js';

export { ANONYMOUS };

/** How many tokens and policies are read at a time. */
export const INVENTORY_AT_ONCE = 12;

/** A token in Consul's list, with its name in the secret store if Raftyard created it for this cluster. */
export interface ListedToken {
  readonly accessor: string;
  readonly description: string;
  readonly name: string | undefined;
}

/** Returns the names that a token with this description can have: it ends with the name of its node or application. */
function namesFor(description: string): readonly string[] {
  const owner = description.replace(REPLACED, '').split(' ').at(-1) ?? '';
  const names = [
    READ_TOKEN,
    WRITE_TOKEN,
    REPLICATION_TOKEN,
    PROMETHEUS_POLICY.name,
    ...tokensOf(owner),
    ...overlappingTokensOf(owner),
  ];
  return [...names, ...names.map(formerToken)];
}

/** Returns a function that recognizes Raftyard's tokens by their accessor IDs, so a user's copy with the same description is not one of them. */
export function tokenNamer(secrets: ClusterSecrets): (token: Omit<ListedToken, 'name'>) => ListedToken {
  const { clusterId } = secrets;
  const names = secrets.names.flatMap((name) => [name, formerToken(name)]);
  const stored = new Map(names.map((name) => [accessorOf(clusterId, name), name]));
  return ({ accessor, description }) => {
    const name =
      stored.get(accessor) ??
      (description.startsWith('Raftyard: ')
        ? namesFor(description).find((one) => accessorOf(clusterId, one) === accessor)
        : undefined);
    const current = currentOverlappingToken(name ?? '');
    return {
      accessor,
      description,
      name: current === undefined ? name : nameByDescription(current, description),
    };
  };
}

/** Lists all tokens. */
export const listTokens = async (api: ConsulApi, secrets: ClusterSecrets): Promise<readonly ListedToken[]> =>
  (await api.aclTokens()).map(tokenNamer(secrets));

/** Returns the management tokens that Raftyard created, except the current one. */
export const earlierManagement = (all: readonly ListedToken[], current: string): readonly ListedToken[] =>
  all.filter(({ accessor, description }) => description === MANAGEMENT_DESCRIPTION && accessor !== current);

export interface Inventory {
  /** By name. Contains their secrets. */
  readonly tokens: ReadonlyMap<string, AclTokenAnswer>;
  readonly policies: readonly AclPolicy[];
  /** Accessor IDs of Raftyard's earlier management tokens that are still valid. */
  readonly earlier: readonly string[];
  /** The anonymous token has the policy that DNS needs, or is left as it was adopted. */
  readonly dns: boolean;
}

/**
 * Returns Raftyard's tokens and policies as Consul has them.
 * @param management accessor ID of the token that `api` uses
 * @throws RaftyardError consul-api, and connection errors
 */
export async function readInventory(
  api: ConsulApi,
  secrets: ClusterSecrets,
  management: string,
): Promise<Inventory> {
  const [all, ids, anonymous] = await Promise.all([
    listTokens(api, secrets),
    api.aclPolicies(),
    secrets.topology.keptSecurity?.anonymousAccess ? null : api.aclToken(ANONYMOUS),
  ]);
  const queue = new PQueue({ concurrency: INVENTORY_AT_ONCE });
  const [tokens, policies] = await Promise.all([
    queue.addAll(
      all.flatMap(({ name, accessor }) =>
        name === undefined ? [] : [async () => ({ name, token: await api.aclToken(accessor) })],
      ),
    ),
    queue.addAll(
      Object.entries(ids).flatMap(([name, id]) =>
        name.startsWith('raftyard-') ? [() => api.aclPolicy(id)] : [],
      ),
    ),
  ]);
  return {
    tokens: new Map(tokens.flatMap(({ name, token }) => (token === null ? [] : [[name, token] as const]))),
    policies,
    earlier: earlierManagement(all, management).map(({ accessor }) => accessor),
    dns: anonymous === null || anonymous.policies.includes(DNS_POLICY.name),
  };
}
