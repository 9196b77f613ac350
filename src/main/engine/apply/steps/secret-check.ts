/** Installs the entrypoint that keeps an agent from starting without its secret file. */
import type Docker from 'dockerode';
import {
  CHECK_ONLY,
  entrypointPath,
  entrypointText,
  isSecretCheck,
} from '../../../../shared/desired/entrypoint.js';
import { parent } from '../../../../shared/desired/paths.js';
import type { DesiredContainer } from '../../../../shared/desired/types.js';
import { msg } from '../../../../shared/text/index.js';
import { dockerStatus } from '../../../host/docker/errors.js';
import type { StepContext } from '../context.js';
import { runOneOff } from './one-off.js';

async function write(
  { connection, cutOff }: StepContext,
  path: string,
  file: string,
  image: string,
): Promise<void> {
  const { Config } = await (await connection.docker()).getImage(image).inspect();
  const text = entrypointText(file, [Config.Entrypoint ?? []].flat());
  await connection.writeFile(path, text, 0o555, { signal: cutOff });
}

/** Writes the entrypoint of an existing container again if it was lost. @throws RaftyardError io; Docker's errors */
export async function restoreSecretCheck(
  context: StepContext,
  { Path, Image }: Docker.ContainerInspectInfo,
): Promise<void> {
  if (isSecretCheck(Path) && !(await context.connection.readFile(Path))?.length)
    await write(context, Path, `${parent(Path)}/secret.json`, Image);
}

/**
 * Writes the entrypoint, and tries it in a temporary container.
 * @returns its path; undefined if the container needs none or cannot run it, as in an image without `sh`
 * @throws RaftyardError io, timeout; Docker's errors
 */
export async function installSecretCheck(
  context: StepContext,
  { checkedFile, image, hostname }: DesiredContainer,
): Promise<string | undefined> {
  if (checkedFile === undefined) return undefined;
  const path = entrypointPath({ path: checkedFile }, image);
  await write(context, path, checkedFile, image);
  const trial = await runOneOff(context, path, {
    name: `raftyard-check-${context.topology.id.slice(0, 8)}`,
    Image: image,
    Entrypoint: [path],
    Cmd: [CHECK_ONLY],
    HostConfig: {
      Binds: [`${parent(path)}:${parent(path)}:ro`],
      NetworkMode: 'none',
      UsernsMode: 'host',
      // With SELinux, relabeling the directory would deny the running agent access to it.
      SecurityOpt: ['label=disable'],
    },
  }).catch((error: unknown) => {
    if (dockerStatus(error) === undefined) throw error;
    return undefined;
  });
  if (trial?.code === 0) return path;
  context.apply.notes?.push(
    msg`The container of ${hostname} cannot run ${path}, so its secret file is not checked when Docker restarts it.`,
  );
  return undefined;
}
