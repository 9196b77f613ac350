/** Gives a new container the data of the one that it replaces, and deletes volumes that have served their purpose. */

import type Docker from 'dockerode';
import { imageFamily } from '../../../../shared/consul/index.js';
import { CLUSTER_LABEL, COPIED_FROM_LABEL, NODE_LABEL } from '../../../../shared/desired/labels.js';
import type { DesiredContainer } from '../../../../shared/desired/types.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { SERVER_METADATA } from '../../../../shared/plan/cluster/rejoin-age.js';
import { anonymousCopyOf, nextVolume, REPLACED_DATA } from '../../../../shared/plan/host/data-move.js';
import { foreignVolume } from '../../../../shared/plan/host/removal.js';
import { isAnonymousVolume } from '../../../../shared/plan/server-data.js';
import { msg } from '../../../../shared/text/index.js';
import { dockerStatus } from '../../../host/docker/errors.js';
import type { StepContext } from '../context.js';
import { volumeOwner } from './ownership.js';

type Info = Docker.ContainerInspectInfo;

/** A large Raft log takes a while to copy. */
const COPY_MS = 30 * 60_000;

/** File in a volume whose content is only a copy that no agent depends on. */
const DISPOSABLE = '.raftyard-copying';

/**
 * Arguments: source and destination. Replaces the remains of an interrupted copy, and sets any other content aside: it may be the last copy
 * of earlier data. The script of an interrupted run may still be running, hence the lock.
 */
const COPY_DATA = `set -eu
cd -- "$2"
if command -v flock >/dev/null 2>&1; then exec 9<.; flock 9; fi
[ -d "$1" ]
aside=${REPLACED_DATA}$(date -u +%Y%m%dT%H%M%SZ)-$$
for entry in * .[!.]*; do
  [ -e "$entry" ] || [ -L "$entry" ] || continue
  case $entry in ${DISPOSABLE} | ${REPLACED_DATA}*) continue ;; esac
  if [ -e ${DISPOSABLE} ]; then rm -rf -- "$entry"; else mkdir -p -m 700 "$aside"; mv -- "$entry" "$aside/"; fi
done
: >${DISPOSABLE}
sync
cp -a -- "$1/." .
chown "$(stat -c %u:%g -- "$1")" .
chmod "$(stat -c %a -- "$1")" .
sync
rm ${DISPOSABLE}
sync
`;

/** Returns the name of the volume with a container's data; undefined if it has none. */
export function volumeOf({ Config, Mounts }: Info): string | undefined {
  const mounts = (Mounts ?? []).filter(({ Type }) => Type === 'volume');
  return mounts.find(({ Destination }) => Destination === imageFamily(Config.Image).dataDir)?.Name;
}

/** Returns whether the replacement of a container gets a copy of its data, rather than the same volume. */
export function needsCopy(source: Info, desired: DesiredContainer): boolean {
  const from = volumeOf(source);
  return from !== undefined && nextVolume(from, desired) !== from;
}

/**
 * Prepares the data of a stopped container for its replacement. That container is created only afterwards, so nothing can start an agent on
 * a partial copy.
 * @returns the container to create
 * @throws RaftyardError command-failed
 */
export async function carryData(
  { connection }: StepContext,
  source: Info,
  desired: DesiredContainer,
): Promise<DesiredContainer> {
  const from = volumeOf(source);
  if (from === undefined) return desired;
  const to = nextVolume(from, desired);
  const target = imageFamily(desired.image).dataDir;
  const mounts = isAnonymousVolume(to)
    ? [{ type: 'volume' as const, source: to, target, readOnly: false }, ...desired.mounts]
    : desired.mounts;
  if (to === from) return { ...desired, mounts };
  const docker = await connection.docker();
  // A named volume is missing if it was the original of an interrupted move in the other direction.
  const owner = Object.entries(desired.labels).filter(([key]) => key === CLUSTER_LABEL || key === NODE_LABEL);
  await docker.createVolume({ Name: to, Labels: isAnonymousVolume(to) ? {} : Object.fromEntries(owner) });
  const directories = await Promise.all(
    [from, to].map(async (name) => (await docker.getVolume(name).inspect()).Mountpoint),
  );
  // Not cancellable: one of the two containers must run in the end.
  const { code, stderr } = await connection.script(COPY_DATA, directories, {
    root: true,
    timeoutMs: COPY_MS,
  });
  if (code !== 0)
    throw new RaftyardError(
      'command-failed',
      msg`cannot copy the data of ${desired.name}: ${stderr.trim().slice(0, 200)}`,
      { host: connection.host.name },
    );
  return { ...desired, mounts, labels: { ...desired.labels, [COPIED_FROM_LABEL]: from } };
}

/** Removes the empty metadata file that a server can leave if it crashes at its start. No server starts with that file. */
export async function removeEmptyMetadata({ connection }: StepContext, container: Info): Promise<void> {
  const volume = volumeOf(container);
  if (volume === undefined) return;
  const { Mountpoint } = await (await connection.docker()).getVolume(volume).inspect();
  await connection.script('[ -s "$1" ] || rm -f -- "$1"', [`${Mountpoint}/${SERVER_METADATA}`], {
    root: true,
  });
}

/** Deletes a volume, unless a container uses it. */
async function removeUnused(docker: Docker, name: string): Promise<void> {
  try {
    await docker.getVolume(name).remove();
  } catch (error) {
    if (dockerStatus(error) !== 404 && dockerStatus(error) !== 409) throw error;
  }
}

/** Deletes the data volume of a removed container, if its healthy successor started on a copy of it. */
export async function removeCopied(
  { connection, topology, apply }: StepContext,
  removed: Info,
  successor: string,
): Promise<void> {
  const volume = volumeOf(removed);
  if (volume === undefined) return;
  const docker = await connection.docker();
  const { Config } = await docker.getContainer(successor).inspect();
  if (Config.Labels?.[COPIED_FROM_LABEL] !== volume) return;
  const isForeign =
    !isAnonymousVolume(volume) && (await volumeOwner(docker, topology.id, volume)) === 'other';
  if (isForeign) apply.notes?.push(foreignVolume(volume, connection.host.name));
  else await removeUnused(docker, volume);
}

/**
 * Deletes the anonymous data volume of a removed container, or the one that an interrupted copy left. `docker rm -v` keeps a volume that was
 * mounted by its name.
 */
export async function removeAnonymous(docker: Docker, removed: Info): Promise<void> {
  const volume = volumeOf(removed);
  if (volume !== undefined)
    await removeUnused(docker, isAnonymousVolume(volume) ? volume : anonymousCopyOf(volume));
}
