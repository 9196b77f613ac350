/** Finds full file systems among those that an agent and Raftyard write to. */
import { cleanField } from '../../../shared/clean.js';
import { type LiveProblem, problem } from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Sections } from '../../host/firewall/sections.js';

/**
 * Arguments: the working directory, and the prefix of the cluster's volumes. Each may be a file system of its own, as may Docker's data
 * directory. Only root can look inside the latter.
 */
export const DISKS_SCRIPT = `root=$(sed -n 's/.*"data-root" *: *"\\([^"]*\\)".*/\\1/p' /etc/docker/daemon.json 2>/dev/null)
root=\${root:-/var/lib/docker}
for unit in k i; do
  df "-P$unit" "$root" "$root/volumes/$2"*/_data 2>/dev/null | sed "s/^/data-$unit=/"
  df "-P$unit" "$1" 2>/dev/null | sed "s/^/workdir-$unit=/"
done
`;

/** A file system rejects writes before its last block is used. */
const FULL_BELOW = { k: 256, i: 1 };

export interface FullDisk {
  readonly mount: string;
  readonly holds: 'data' | 'workdir';
  /** It has space, but cannot have more files. */
  readonly inodes: boolean;
}

/** Parses the output of {@link DISKS_SCRIPT}. */
export function parseFullDisks(all: Sections): readonly FullDisk[] {
  const full = new Map<string, FullDisk>();
  for (const holds of ['data', 'workdir'] as const)
    for (const unit of ['k', 'i'] as const)
      for (const line of all.get(`${holds}-${unit}`) ?? []) {
        const [, total, free, mount = ''] = / (\d+) +\d+ +(-?\d+) +\d+% +(\/.*)$/.exec(line) ?? [];
        // Btrfs reports a total of 0 inodes.
        if (Number(total) > 0 && Number(free) < FULL_BELOW[unit] && !full.has(mount))
          full.set(mount, { mount: cleanField(mount, 200), holds, inodes: unit === 'i' });
      }
  return [...full.values()];
}

/** Returns the problem of a full disk. It is an error if the agent cannot store its data, even while it still responds. */
export function fullDiskProblem(
  datacenter: string,
  host: string,
  { mount, holds, inodes }: FullDisk,
): LiveProblem {
  const found = problem(
    'disk-filling',
    { datacenter, host },
    inodes
      ? msg`${host}: the disk at ${mount} is full: no inodes are left`
      : msg`${host}: the disk at ${mount} is full`,
    holds === 'data'
      ? msg`Free up some space. Until then, Docker and Consul cannot store data there.`
      : msg`Free up some space. Until then, no configuration or daily snapshot can be written there.`,
  );
  return holds === 'data' ? { ...found, severity: 'error' } : found;
}
