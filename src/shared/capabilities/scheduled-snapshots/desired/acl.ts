/** ACL policy and tokens with which the servers' hosts save snapshots. */

import { dailyKept } from '../../../desired/snapshot-folder.js';
import type { AclObjects, AclPolicy } from '../../../desired/types.js';
import type { Topology } from '../../../topology/types.js';

/** Returns the name, in the secret store, of the token with which a server's host saves snapshots. */
export const snapshotToken = (node: string): string => `acl-snapshot/${node}`;

/** https://developer.hashicorp.com/consul/api-docs/snapshot */
export const SNAPSHOT_POLICY: AclPolicy = {
  name: 'raftyard-snapshot',
  description: 'Raftyard: daily snapshots',
  rules: 'acl = "write"',
};

/** Returns a token for each node that saves snapshots, and the policy that they share. */
export function snapshotAcls(topology: Topology): AclObjects {
  const saving = topology.datacenters
    .flatMap(({ nodes }) => nodes)
    .filter((node) => dailyKept(topology, node) !== undefined);
  return {
    policies: saving.length > 0 ? [SNAPSHOT_POLICY] : [],
    tokens: saving.map(({ name }) => ({
      secret: snapshotToken(name),
      description: `${SNAPSHOT_POLICY.description} on ${name}`,
      policies: [SNAPSHOT_POLICY.name],
    })),
  };
}
