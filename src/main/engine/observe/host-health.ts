/** Reads a host's clock, disks, listeners and records with one script, as the login user. */

import { cleanField } from '../../../shared/clean.js';
import { API_PORT } from '../../../shared/consul/index.js';
import { snapshotPaths } from '../../../shared/desired/index.js';
import { statePath } from '../../../shared/desired/paths.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { Disk, HostHealth } from '../../../shared/live/survey.js';
import type { ListenerFacts } from '../../../shared/plan/facts.js';
import {
  complete,
  type Gap,
  gapOf,
  partial,
  type Reading,
  unavailable,
  visibleIn,
} from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { portOf } from '../../../shared/topology/listen.js';
import type { Topology } from '../../../shared/topology/types.js';
import { addressOf, isLoopback, isUnspecified, sameAddress } from '../../../shared/values/index.js';
import { type Sections, sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import { clockOffset, parseDisk, parseListeners } from '../preflight/parse.js';
import { HOST_HEALTH_SCRIPT } from '../preflight/script.js';
import { directoryOf } from '../state/adoption-record.js';
import { type Identity, parseStateFile } from '../state/state-file.js';
import { isInDocker } from './containers.js';

/**
 * Arguments: the working directory, the prefix of the cluster's volumes, and an unmanaged agent's data directory. Each may be a file system of its own, as may
 * Docker's data directory. Only root can look inside the latter, so what is mounted there may be hidden.
 */
const DISKS_SCRIPT = `root=$(sed -n 's/.*"data-root" *: *"\\([^"]*\\)".*/\\1/p' /etc/docker/daemon.json 2>/dev/null)
root=\${root:-/var/lib/docker}
mounted=
while read -r _ at _; do
  case $at in "$root/volumes" | "$root/volumes/$2"*) [ -d "$at" ] && mounted="$mounted $at" || echo "hidden=$at" ;; esac
done 2>/dev/null </proc/self/mounts
for unit in k i; do
  df "-P$unit" "$root" "$root/volumes/$2"*/_data $mounted 2>/dev/null | sed "s/^/data-$unit=/"
  df "-P$unit" "$1" 2>/dev/null | sed "s/^/workdir-$unit=/"
  case $3 in /*) df "-P$unit" "$3" 2>/dev/null | sed "s/^/agent-$unit=/" ;; esac
done
`;

const SCRIPT = `(\n${HOST_HEALTH_SCRIPT})\nshift 3\n${DISKS_SCRIPT}[ ! -d "$4" ] || echo adopted=yes\n`;

const TIMEOUT_MS = 10_000;
/** Our record has at most 256 KiB. */
const MAX_BYTES = 512 * 1024;

/** Docker's API without TLS. https://docs.docker.com/engine/daemon/remote-access/ */
const DOCKER_PORT = 2375;

const disksIn = (all: Sections, holds: Disk['holds']): Disk[] =>
  (['k', 'i'] as const).flatMap((unit) =>
    (all.get(`${holds}-${unit}`) ?? []).flatMap((line) => {
      const [, total, free, mount = ''] = / (\d+) +\d+ +(-?\d+) +\d+% +(\/.*)$/.exec(line) ?? [];
      // Btrfs reports a total of 0 inodes.
      return Number(total) > 0 ? { mount: cleanField(mount, 200), holds, unit, free: Number(free) } : [];
    }),
  );

function hiddenDisk(all: Sections): Gap | undefined {
  const [mount] = all.get('hidden') ?? [];
  if (mount === undefined) return undefined;
  return { cause: 'no-access', reason: msg`only root can read the disk at ${cleanField(mount, 200)}` };
}

function disksOf(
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

interface HealthOptions {
  /** Old snapshots remain on hosts that no longer save any. */
  readonly savesDaily: boolean;
  /** That of an unmanaged agent. */
  readonly dataDir?: Reading<string | undefined> | undefined;
  readonly signal?: AbortSignal;
  /** Receives the host's record of the cluster, if it has one. */
  readonly onIdentity?: (identity: Identity) => void;
}

/** @throws RaftyardError command-failed, and errors of the connection */
export async function readHostHealth(
  connection: HostConnection,
  topology: Topology,
  { savesDaily: saves, dataDir = complete(undefined), signal, onIdentity }: HealthOptions,
): Promise<HostHealth> {
  const own = connection.host;
  const { id, workdir } = topology;
  const { unit, folder } = snapshotPaths(id, workdir);
  const args = [
    statePath(workdir),
    unit,
    folder,
    workdir,
    `raftyard-${id.slice(0, 8)}-`,
    visibleIn(dataDir) ?? '',
    directoryOf(id),
  ];
  const sent = Date.now();
  const { stdout } = await connection.script(SCRIPT, args, {
    timeoutMs: TIMEOUT_MS,
    maxBytes: MAX_BYTES,
    ...(signal === undefined ? {} : { signal }),
  });
  const received = Date.now();
  const all = sections(stdout);
  const offset = clockOffset(all.get('clock')?.[0] ?? '', sent, received);
  const disk = all.get('df')?.[0];
  const { state, identity } = parseStateFile(all.get('state')?.[0]);
  if (state?.clusterId === id) onIdentity?.(identity);
  const saved = Number(all.get('snapshots')?.[0]);
  if (offset === null || disk === undefined)
    throw new RaftyardError('command-failed', msg`the host’s response cannot be read`);
  const isListed = [...(own.listen?.http ?? []), ...(own.listen?.https ?? [])].some(
    (place) => portOf(place) === API_PORT && !isLoopback(addressOf(place)),
  );
  const hidden = topology.api !== 'exposed' && own.httpApi === undefined && !isListed;
  // With `api: containers` the API also listens on Docker's bridge, whose address is not known here.
  const isForContainers = ({ port, address }: ListenerFacts): boolean =>
    topology.api === 'containers' &&
    port === API_PORT &&
    address !== '*' &&
    !isUnspecified(address) &&
    !sameAddress(address, own.advertise);
  const outward = parseListeners(all).filter(
    (listener) => listener.protocol === 'tcp' && !isLoopback(listener.address) && !isForContainers(listener),
  );
  const open = [...(hidden ? [API_PORT] : []), DOCKER_PORT].filter((wanted) =>
    outward.some(({ port }) => port === wanted),
  );
  return {
    open,
    ...(all.has('adopted') && { adopted: true }),
    ...(state?.clusterId === id && state.adopting && { adopting: true }),
    disks: disksOf(all, isInDocker(own), dataDir),
    vitals: { clockOffsetMs: offset, latencyMs: received - sent, diskFreeBytes: parseDisk(disk) },
    gone: state?.clusterId === id ? (state.gone ?? []) : [],
    ...(saves && state?.clusterId === id && state.snapshots === true ? { timerSince: state.updated } : {}),
    ...(!saves || !(saved > 0)
      ? {}
      : {
          snapshot: {
            at: new Date(saved * 1000).toISOString(),
            failed: (all.get('snapshot') ?? ['success'])[0] !== 'success',
          },
        }),
  };
}
