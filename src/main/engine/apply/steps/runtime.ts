/** Prepares a host for the mounts and the user of its `runtime`. */
import type Docker from 'dockerode';
import { RUNTIME_LABEL } from '../../../../shared/desired/runtime.js';
import type { DesiredContainer } from '../../../../shared/desired/types.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { parseMount } from '../../../../shared/topology/runtime.js';
import type { StepContext } from '../context.js';
import { ownerIn } from './image-owner.js';

const MISSING = 'for path do [ -e "$path" ] || echo "$path"; done';

/** Docker would create an empty directory in place of a missing path. @throws RaftyardError blocked */
export async function assertMountsExist(
  { connection }: StepContext,
  { runtime }: DesiredContainer,
): Promise<void> {
  const paths = (runtime?.mounts ?? []).map((mount) => parseMount(mount).source);
  if (paths.length === 0) return;
  const missing = (await connection.script(MISSING, paths, { root: true })).stdout.trim();
  if (missing !== '')
    throw new RaftyardError(
      'blocked',
      msg`runtime.mounts has paths that do not exist: ${missing.split('\n')}`,
      {
        host: connection.host.name,
        hint: msg`Restore them, or remove them from the document.`,
      },
    );
}

/** Returns `uid:gid` of a container that was created with `runtime.user`. */
export const ownerOfExisting = ({
  Config: { Labels, User },
}: Docker.ContainerInspectInfo): string | undefined =>
  Labels?.[RUNTIME_LABEL] !== undefined && /^\d+:\d+$/.test(User) ? User : undefined;

/** Gives a stopped agent's data to a user. @param owner `uid:gid`; undefined for the image's user */
export async function giveData(
  { connection }: StepContext,
  { mounts, image }: DesiredContainer,
  owner: string | undefined,
): Promise<void> {
  const volume = mounts.find(({ type }) => type === 'volume')?.source;
  if (volume === undefined) return;
  const docker = await connection.docker();
  const { Mountpoint } = await docker.getVolume(volume).inspect();
  const argv = ['chown', '-hR', '--', owner ?? (await ownerIn(docker, image)), Mountpoint];
  const { code, stderr } = await connection.exec(argv, { root: true });
  if (code !== 0)
    throw new RaftyardError(
      'command-failed',
      msg`cannot change the owner of the volume ${volume}: ${stderr.trim()}`,
      {
        host: connection.host.name,
      },
    );
}
