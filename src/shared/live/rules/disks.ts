/** Rules on disks that are full or nearly full, and on the damage that a full disk leaves. */

import { groupBy } from '../../group-by.js';
import { diskOf, FREE_DOCKER_SPACE } from '../../plan/checks/vitals.js';
import { emptyMetadataText } from '../../plan/cluster/rejoin-age.js';
import { type FreeSpace, isDiskFull, isDiskLow } from '../../probes/disk.js';
import { visibleIn } from '../../reading.js';
import { type Message, msg, sizeText } from '../../text/index.js';
import { PENDING } from '../evidence.js';
import { problem } from '../problems.js';
import type { Disk, HostHealth } from '../survey.js';
import type { LiveProblem } from '../types.js';
import { type Cluster, eachHost, nodesByHost, rule } from './rule.js';

interface Place {
  readonly datacenter: string;
  readonly host: string;
}

const spaceOf = ({ unit, free }: Disk): FreeSpace => (unit === 'k' ? { free } : { freeInodes: free });
const isFull = (disk: Disk): boolean => isDiskFull(spaceOf(disk));
const holdsData = ({ holds }: Disk): boolean => holds !== 'workdir';

/** Returns the disk with Docker's data, if it is known to be full. */
export function fullDockerDisk({ evidence }: Pick<Cluster, 'evidence'>, host: string): Disk | undefined {
  const survey = evidence.survey.hosts.find((one) => one.host === host);
  const health = survey && visibleIn(survey.health);
  return health && visibleIn(health.disks)?.find((disk) => disk.holds === 'data' && isFull(disk));
}

/** Docker may have nothing to do with the disk of an agent that Raftyard does not manage. */
const howToFree = ({ holds }: Disk): Message => (holds === 'data' ? FREE_DOCKER_SPACE : msg`Free up space.`);

function fullText(host: string, { mount, unit, free }: Disk): Message {
  if (unit === 'k') return msg`${host}: the disk at ${mount} is full`;
  return free === 0
    ? msg`${host}: the disk at ${mount} is full: no inodes are left`
    : msg`${host}: the disk at ${mount} is full: almost no inodes are left`;
}

/** Returns what a full disk does to an agent's host. An agent stores each registration in a file before it accepts it. */
export const fullDiskEffects = (isServer: boolean): Message =>
  isServer
    ? msg`Until then, new services and containers cannot be registered on this host, and its server stores no changes, so its answers can be outdated. Consul then resumes without a restart.`
    : msg`Until then, new services and containers cannot be registered on this host. Consul then resumes without a restart.`;

/** It is an error if the agent cannot store its data, even while it still responds. */
function fullDisk(place: Place, disk: Disk, isServer: boolean): LiveProblem {
  const message = fullText(place.host, disk);
  if (!holdsData(disk))
    return problem(
      'disk-filling',
      place,
      message,
      msg`Free up some space. Until then, no configuration or daily snapshot can be written there.`,
    );
  const hint = msg`${howToFree(disk)} ${fullDiskEffects(isServer)}`;
  return { ...problem('disk-filling', place, message, hint), severity: 'error' };
}

/** Returns one warning if a disk with data is nearly full. */
function lowDisk(place: Place, disks: readonly Disk[], { vitals }: HostHealth): LiveProblem | undefined {
  const { host } = place;
  const low = disks.find((disk) => holdsData(disk) && isDiskLow(spaceOf(disk)));
  if (low !== undefined) {
    const message =
      low.unit === 'k'
        ? msg`${host}: only ${sizeText(low.free * 1024)} are free at ${low.mount}`
        : msg`${host}: only ${low.free} inodes are free at ${low.mount}`;
    return problem('disk-filling', place, message, howToFree(low));
  }
  // The agent's own disk has enough space.
  if (disks.some(({ holds }) => holds === 'agent')) return undefined;
  const { problem: found, hint } = diskOf(vitals);
  return found && problem('disk-filling', place, msg`${host}: ${found}`, hint);
}

export const DISK_RULE = rule({
  subject: msg`disks`,
  codes: ['disk-filling'],
  over: eachHost,
  needs: ({ health }) => ({ health, disks: visibleIn(health)?.disks ?? PENDING }),
  acceptsPartial: true,
  check: ({ health, disks }, { host, place }, cluster) => {
    const full = disks.filter(isFull);
    const isServer = nodesByHost(cluster).get(host)?.node?.role === 'server';
    return [
      ...[...groupBy(full, ({ mount }) => mount).values()].map(([disk]) => fullDisk(place, disk, isServer)),
      !full.some(holdsData) && lowDisk(place, disks, health),
    ];
  },
});

export const METADATA_RULE = rule({
  subject: msg`the servers’ metadata`,
  codes: ['metadata-empty'],
  over: eachHost,
  needs: ({ emptyMetadata }) => emptyMetadata && { emptyMetadata },
  check: ({ emptyMetadata: { path } }, { place, ofNode }) => {
    const { message, hint } = emptyMetadataText(ofNode.node, path);
    return [problem('metadata-empty', { ...place, ...ofNode }, message, hint)];
  },
});
