/** Finds out whether an agent's disks have room for its next start: the one with its data, and for a container also Docker's. */
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { imageFamily } from '../../../shared/consul/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { FullDisk } from '../../../shared/plan/full-disk.js';
import { ROOM_TO_START } from '../../../shared/probes/disk.js';
import { msg } from '../../../shared/text/index.js';
import { sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import { type NextStart, nextStartInContainer, nextStartOnHost } from '../agent/next-start.js';
import { agentProcesses } from '../agent/processes.js';
import { unitCommand } from '../agent/unit-command.js';
import { pathOnHost } from '../container/mounts.js';
import { parseDf } from '../disks.js';

/** Arguments: directories. A login without root cannot look inside Docker's, and gets the disk of the nearest one above that it can see. */
const SCRIPT = `for at do
  while [ -n "$at" ] && [ ! -d "$at" ]; do at=\${at%/*}; done
  echo "space=$(df -Pk -- "\${at:-/}" | tail -n 1)"
  echo "inodes=$(df -Pi -- "\${at:-/}" | tail -n 1)"
done`;

const dataDirOf = ({ cwd, configuration }: NextStart): string =>
  posix.resolve(cwd, String(configuration.config['data_dir'] ?? ''));

/** @throws RaftyardError command-failed */
async function fullDiskAmong(
  connection: HostConnection,
  data: string | undefined,
  ofDocker?: string,
): Promise<FullDisk | undefined> {
  const paths = [data, ofDocker].filter((path) => path !== undefined);
  const all = sections((await connection.script(SCRIPT, paths, { root: 'if-possible' })).stdout);
  const space = (all.get('space') ?? []).flatMap((line) => parseDf(line) ?? []);
  if (space.length < paths.length)
    throw new RaftyardError('command-failed', msg`cannot read the free space in ${paths}`);
  const inodes = (all.get('inodes') ?? []).flatMap((line) => parseDf(line) ?? []);
  const withoutSpace = space.find(({ free }) => free < ROOM_TO_START.kib);
  const full = withoutSpace ?? inodes.find(({ free }) => free < ROOM_TO_START.inodes);
  if (full === undefined) return undefined;
  const isDockers = ofDocker !== undefined && space.at(-1)?.mount === full.mount;
  return { mount: full.mount, lacks: withoutSpace ? 'space' : 'inodes', isDockers };
}

/** @throws RaftyardError command-failed; Docker's errors */
export async function fullDiskOfContainer(
  connection: HostConnection,
  info: Docker.ContainerInspectInfo,
): Promise<FullDisk | undefined> {
  const isOurs = info.Config.Labels?.[CLUSTER_LABEL] !== undefined;
  const dataDir = isOurs
    ? imageFamily(info.Config.Image).dataDir
    : dataDirOf(await nextStartInContainer(connection, info));
  const data = await pathOnHost(await connection.docker(), info, dataDir);
  // Docker writes this file at every start. A container that has never started has none.
  const ofDocker = info.HostnamePath.startsWith('/') ? posix.dirname(info.HostnamePath) : undefined;
  return await fullDiskAmong(connection, data, ofDocker);
}

/** @throws RaftyardError command-failed */
export async function fullDiskOfUnit(
  connection: HostConnection,
  unit: string,
): Promise<FullDisk | undefined> {
  const command =
    (await unitCommand(connection, unit)) ??
    (await agentProcesses(connection)).processes.find((process) => process.unit === unit);
  if (command === undefined)
    throw new RaftyardError(
      'command-failed',
      msg`${unit} runs no agent, and its files do not show how it starts one`,
    );
  return await fullDiskAmong(connection, dataDirOf(await nextStartOnHost(connection, command)));
}
