/** Options of a plan. */

import type { ArchiveKnown } from './host/image.js';
import type { KnownClusters, LineageOptions } from './lineage/types.js';
import type { PlanSecrets } from './security/secrets.js';
import type { SnapshotAccess } from './snapshot-source.js';

export interface PlanOptions extends LineageOptions {
  /** Adopt containers with the desired names that Raftyard did not create, as they are. */
  readonly adopt?: boolean | undefined;
  /** Images are loaded from an archive on this computer instead of pulled. */
  readonly archive?: boolean;
  /** Information about that archive; required if the image is pinned. */
  readonly archiveKnown?: ArchiveKnown;
  /** Non-secret information about the cluster's secrets; required if the document uses any. */
  readonly secrets?: PlanSecrets;
  /** From now on, autopilot's MinQuorum tracks the number of servers. */
  readonly minQuorum?: boolean | undefined;
  /** false: save no snapshot before servers are upgraded or their data is deleted. */
  readonly snapshot?: boolean | undefined;
  /** Absent: every responding server can provide a snapshot. */
  readonly snapshotAccess?: SnapshotAccess | undefined;
  /** Absent: this computer knows nothing about the cluster. */
  readonly known?: KnownClusters | undefined;
  /** Keep the data volumes of nodes that leave. */
  readonly keepData?: boolean | undefined;
  /** The cluster's name, typed by the user to allow recreating agents without a leader to confirm that they are safe to stop. */
  readonly withoutLeader?: string | undefined;
  /** Hosts to change besides those of the servers; absent: all. */
  readonly limit?: readonly string[] | undefined;
}
