/** Which hosts keep snapshots, and where. Status, restore and a move of the working directory read these folders. */

import type { Node, Topology } from '../topology/types.js';
import { secretRoot } from './paths.js';

/** Files stored next to the archives on a host, needed to restore on other machines. */
export const BESIDE_SNAPSHOTS = {
  /** Document, agents and names of the keys, as JSON. */
  record: 'cluster.json',
  /** Encrypted with the passphrase of the cluster's recovery kit. */
  kit: 'recovery-kit.json',
  /** One line per Consul version, with the time it was first seen. */
  versions: 'versions',
} as const;

/** Shell pattern for the archives of the timer's script, which are named by their time. */
export const DAILY_SNAPSHOTS = '20??-??-??T??-??-??Z.snap';

/** Files that say what the archives in a folder are. */
export const FOLDER_MARKS = {
  /** Contains the ID of the cluster that saved them. */
  owner: '.owner',
  /** Raftyard removed the cluster from the host, and left the folder. */
  left: '.left',
} as const;

/** Suffix of the empty file that marks an archive as the last one from before a loss of data. */
export const BEFORE_LOSS = '.before-loss';

/** Shell patterns for everything that Raftyard keeps in the folder. The files that name its owner come last. */
export const FOLDER_CONTENT: readonly string[] = [
  DAILY_SNAPSHOTS,
  `${DAILY_SNAPSHOTS}${BEFORE_LOSS}`,
  BESIDE_SNAPSHOTS.kit,
  BESIDE_SNAPSHOTS.versions,
  BESIDE_SNAPSHOTS.record,
  FOLDER_MARKS.left,
  FOLDER_MARKS.owner,
];

/** Shell patterns for what an interrupted write leaves in the folder. */
export const UNFINISHED_FILES = [
  '.new',
  '.*.new',
  ...Object.values(BESIDE_SNAPSHOTS).map((name) => `${name}.new`),
].join(' ');

/** Host paths of a cluster's timer and snapshots. */
export interface SnapshotPaths {
  /** Name of the systemd units, without the suffix. */
  readonly unit: string;
  readonly script: string;
  readonly service: string;
  readonly timer: string;
  /** systemd's link to the timer, which starts it at boot. */
  readonly link: string;
  readonly folder: string;
  /** File with the token, if the cluster has ACLs. No container mounts it. */
  readonly token: string;
}

/** Returns the paths for a cluster. @param clusterId names the units, so that clusters can share a host */
export function snapshotPaths(clusterId: string, workdir: string): SnapshotPaths {
  const unit = `raftyard-snapshot-${clusterId.slice(0, 8)}`;
  return {
    unit,
    script: `${workdir}/consul-snapshot.sh`,
    service: `/etc/systemd/system/${unit}.service`,
    timer: `/etc/systemd/system/${unit}.timer`,
    link: `/etc/systemd/system/timers.target.wants/${unit}.timer`,
    folder: `${workdir}/snapshots`,
    token: `${secretRoot(workdir)}/snapshot-token`,
  };
}

/**
 * Returns how many daily snapshots a node keeps; undefined if it saves none. With ACLs, a snapshot needs a management token, which a host
 * gets only if the document allows it.
 */
export const dailyKept = (topology: Topology, { role }: Node): number | undefined =>
  role === 'server' && (!topology.secure.acl || topology.snapshotToken === true)
    ? topology.dailySnapshots
    : undefined;

/** Returns whether hosts save snapshots of the cluster every day. */
export const savesDaily = (topology: Topology): boolean =>
  topology.datacenters.some(({ nodes }) => nodes.some((node) => dailyKept(topology, node) !== undefined));
