/** Lets a server start that was stopped for longer than `server_rejoin_age_max`. */

import { posix } from 'node:path';
import type Docker from 'dockerode';
import { RaftyardError } from '../../../../shared/errors.js';
import { SERVER_METADATA } from '../../../../shared/plan/cluster/rejoin-age.js';
import { msg } from '../../../../shared/text/index.js';
import type { Action, StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';
import { STOP_SECONDS } from './halt.js';

type Data = Action<'rejoin'>['data'];

async function mountOf(docker: Docker, data: Data): Promise<string> {
  if ('volume' in data) return (await docker.getVolume(data.volume).inspect()).Mountpoint;
  const { Mounts } = await docker.getContainer(data.container).inspect();
  return Mounts.find(({ Destination }) => Destination === data.mountedAt)?.Source ?? '';
}

/**
 * Returns the host directory with a server's data.
 * @param name the server's container, for messages
 * @throws RaftyardError docker-failed if the data is not stored on the host
 */
export async function directoryOf(
  connection: StepContext['connection'],
  name: string,
  data: Data,
): Promise<string> {
  const directory = await mountOf(await connection.docker(), data);
  if (posix.isAbsolute(directory)) return directory;
  throw new RaftyardError('docker-failed', msg`${name} does not store its data in a volume or directory`, {
    host: connection.host.name,
  });
}

/**
 * Removes the file from which Consul computes how long a server was stopped, from its data volume or directory.
 * Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/general#server_rejoin_age_max
 *
 * @param name the server's container, for messages
 * @throws RaftyardError command-failed; docker-failed if the data is not stored on the host
 */
export async function forgetLastSeen(
  { connection, cutOff }: Pick<StepContext, 'connection' | 'cutOff'>,
  name: string,
  data: Data,
): Promise<void> {
  const path = posix.join(await directoryOf(connection, name, data), SERVER_METADATA);
  const { code, stderr } = await connection.exec(['rm', '-f', '--', path], { root: true, signal: cutOff });
  if (code !== 0)
    throw new RaftyardError('command-failed', msg`cannot remove ${path}: ${stderr.trim().slice(0, 200)}`, {
      host: connection.host.name,
    });
}

/** Lets a server start that was off for too long. @throws errors of {@link forgetLastSeen} */
export async function allowRejoin(action: Action<'rejoin'>, context: StepContext): Promise<StepResult> {
  await forgetLastSeen(context, action.name, action.data);
  if (action.restart && 'container' in action.data) {
    const docker = await context.connection.docker();
    await docker.getContainer(action.data.container).restart({ t: STOP_SECONDS });
  }
  return 'done';
}
