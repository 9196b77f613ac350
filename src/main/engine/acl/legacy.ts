/** Finds legacy ACL tokens, which newer Consul versions reject. */
import { primaryDatacenter } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { Facts, HostFacts } from '../../../shared/plan/facts.js';
import type { LegacyTokens } from '../../../shared/plan/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { versionNamed } from '../../../shared/values/index.js';
import { endsLegacyTokens } from '../../../shared/versions/index.js';
import type { HostContext } from '../../host/with-host.js';
import { queryWithManagementToken } from '../access/management.js';
import { errorText } from '../agents/servers.js';
import type { KeptSecrets } from '../secrets/index.js';

/** Returns the ACL tokens from before Consul 1.4, by description or ID. @throws RaftyardError secrets-needed, consul-api, and connection errors */
export async function legacyTokens(
  topology: Topology,
  context: HostContext,
  secrets: KeptSecrets,
): Promise<readonly string[]> {
  const datacenter = primaryDatacenter(topology);
  const all = await queryWithManagementToken(topology, { datacenter }, context, secrets, ({ api }) =>
    api.aclTokens(),
  );
  return all
    .filter(({ legacy }) => legacy)
    .map(({ accessor, description }) => (description === '' ? accessor : `${description} (${accessor})`));
}

/**
 * Returns the legacy ACL tokens that the target version would not support, or why they are unknown; undefined if there can be none.
 * @param to version; absent: that of the document's image
 */
export async function unsupportedTokens(
  topology: Topology,
  facts: Facts,
  ask: () => Promise<readonly string[]>,
  to?: string,
): Promise<LegacyTokens | undefined> {
  const ends = (found: HostFacts): boolean =>
    found.reachable &&
    found.agent?.acl?.enabled === true &&
    endsLegacyTokens(found.agent.version, to ?? found.image?.consulVersion ?? versionNamed(topology.image));
  if (!topology.secure.acl || !Object.values(facts).some(ends)) return undefined;
  try {
    return { tokens: await ask() };
  } catch (error) {
    if (error instanceof RaftyardError && error.code === 'cancelled') throw error;
    return { problem: errorText(error) };
  }
}
