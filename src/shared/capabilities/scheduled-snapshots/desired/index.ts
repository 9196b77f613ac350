/** Scheduled snapshots in the desired state. */

import type { DesiredPart } from '../../contract/desired.js';
import { snapshotAcls, snapshotToken } from './acl.js';
import { desiredSnapshots } from './timer.js';

export const scheduledSnapshotsDesired: DesiredPart = {
  onNode: ({ topology, node, host, family }) => {
    const snapshots = desiredSnapshots(topology, node, host, family);
    return snapshots === undefined ? {} : { snapshots };
  },
  listeners: null,
  image: null,
  containerLabel: null,
  serviceMeta: null,
  acls: snapshotAcls,
  nodeToken: { nameOn: snapshotToken, revokedBy: 'phase' },
  nodePolicyPrefix: null,
  overlappingTokens: null,
};
