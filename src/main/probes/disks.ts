/** Reads the free space and inodes of a host's file systems. */
import { cleanField } from '../../shared/clean.js';
import type { Disk, HostHealth } from '../../shared/live/survey.js';
import { type FreeSpace, isDiskFull } from '../../shared/probes/disk.js';
import {
  complete,
  type Gap,
  gapOf,
  partial,
  type Reading,
  unavailable,
  visibleIn,
} from '../../shared/reading.js';
import { msg } from '../../shared/text/index.js';
import type { Sections } from '../host/script-sections.js';

/** Returns a command that prints the file system of each path as a section. Unlike `df`, it follows `/proc/PID/root` into a container. */
export const printSpace = (section: string, paths: string): string =>
  `stat -f -c '${section}=%S %b %f %a %c %d %n' -- ${paths} 2>/dev/null`;

/**
 * Parses the section of {@link printSpace}. A file system that reports no total, as Btrfs does for inodes, has no such limit.
 * @param writer only root may use the reserved blocks
 */
export function parseSpace(
  lines: readonly string[] | undefined,
  writer: 'root' | 'agent',
): (FreeSpace & { readonly path: string })[] {
  return (lines ?? []).flatMap((line) => {
    const [, numbers, path = ''] = /^((?:\d+ ){6})(.+)$/.exec(line) ?? [];
    if (numbers === undefined) return [];
    const [size = 0, blocks, free = 0, available = 0, inodes, freeInodes] = numbers.split(' ').map(Number);
    return {
      path,
      free: blocks ? Math.floor((size * (writer === 'root' ? free : available)) / 1024) : undefined,
      freeInodes: inodes ? freeInodes : undefined,
    };
  });
}

/** Parses a line of `df -P`, which also names the mount point; undefined for a file system that reports no total. */
export function parseDf(line = ''): Pick<Disk, 'mount' | 'free'> | undefined {
  const [, total, free, mount = ''] = / (\d+) +\d+ +(-?\d+) +\d+% +(\/.*)$/.exec(line) ?? [];
  return Number(total) > 0 ? { mount: cleanField(mount, 200), free: Number(free) } : undefined;
}

/** Returns a script that prints the disk of the first of these paths that exists, by default Docker's. It needs the function `lines`. */
export const dockerDiskScript = (paths = '/var/lib/docker /var/lib /var /'): string =>
  `found=$(df -Pk -- ${paths} 2>/dev/null)
case $found in *"$newline"*) found=\${found#*"$newline"}; lines df "\${found%%"$newline"*}" ;; esac`;

/** Returns the available bytes in the output of {@link dockerDiskScript}; 0 if it cannot be parsed. */
export const dockerFreeBytes = (all: Sections): number => (parseDf(all.get('df')?.[0])?.free ?? 0) * 1024;

/**
 * Sets `root` to Docker's data directory, and `store` to containerd's if that has a content store, or may have one that only root can see.
 * Docker 29 keeps images and writable layers there, whatever `data-root` says (https://github.com/moby/moby/issues/50517). Docker is not
 * asked, because it may be down.
 */
const DOCKER_ROOT = `root=$(sed -n 's/.*"data-root" *: *"\\([^"]*\\)".*/\\1/p' /etc/docker/daemon.json 2>/dev/null)
root=\${root:-/var/lib/docker}
store=$(sed -n -e '/^[[:space:]]*\\[/q' -e "s/^[[:space:]]*root *= *[\\"']\\([^\\"']*\\).*/\\1/p" /etc/containerd/config.toml 2>/dev/null)
store=\${store:-/var/lib/containerd}
[ -d "$store/io.containerd.content.v1.content" ] || { [ -d "$store" ] && [ ! -x "$store" ]; } || store=`;

const DATA_FOLDERS = `"$root" \${store:+"$store"}`;

export const DOCKER_SPACE_SCRIPT = `${DOCKER_ROOT}
${printSpace('docker-space', DATA_FOLDERS)}`;

/** Parses the output of {@link DOCKER_SPACE_SCRIPT}. The containers of agents cannot use the reserved blocks. */
export const isDockerDiskFull = (all: Sections): boolean =>
  parseSpace(all.get('docker-space'), 'agent').some(isDiskFull);

/**
 * Arguments: the working directory, the prefix of the cluster's volumes, and an unmanaged agent's data directory. Each may be a file system
 * of its own, as may those of Docker and containerd. Only root can look inside Docker's, so what is mounted there may be hidden.
 */
export const DISKS_SCRIPT = `${DOCKER_ROOT}
mounted=
while read -r _ at _; do
  case $at in "$root/volumes" | "$root/volumes/$2"*) [ -d "$at" ] && mounted="$mounted $at" || echo "hidden=$at" ;; esac
done 2>/dev/null </proc/self/mounts
for unit in k i; do
  df "-P$unit" ${DATA_FOLDERS} "$root/volumes/$2"*/_data $mounted 2>/dev/null | sed "s/^/data-$unit=/"
  df "-P$unit" "$1" 2>/dev/null | sed "s/^/workdir-$unit=/"
  case $3 in /*) df "-P$unit" "$3" 2>/dev/null | sed "s/^/agent-$unit=/" ;; esac
done
`;

const disksIn = (all: Sections, holds: Disk['holds']): Disk[] =>
  (['k', 'i'] as const).flatMap((unit) =>
    (all.get(`${holds}-${unit}`) ?? [])
      .flatMap((line) => parseDf(line) ?? [])
      .map((disk) => ({ ...disk, holds, unit })),
  );

function hiddenDisk(all: Sections): Gap | undefined {
  const [mount] = all.get('hidden') ?? [];
  if (mount === undefined) return undefined;
  return { cause: 'no-access', reason: msg`only root can read the disk at ${cleanField(mount, 200)}` };
}

/** Parses the output of {@link DISKS_SCRIPT}. @param dataDir the host's path of an unmanaged agent's data */
export function disksOf(
  all: Sections,
  inDocker: boolean,
  dataDir: Reading<string | undefined>,
): HostHealth['disks'] {
  const own = disksIn(all, 'agent');
  const disks = inDocker ? [...own, ...disksIn(all, 'data'), ...disksIn(all, 'workdir')] : own;
  const path = visibleIn(dataDir);
  const gap =
    path && own.length === 0
      ? { cause: 'failed' as const, reason: msg`cannot read ${path}` }
      : (gapOf(dataDir) ?? (inDocker ? hiddenDisk(all) : undefined));
  if (gap === undefined) return complete(disks);
  return inDocker ? partial(disks, gap) : unavailable(gap);
}
