/** Gives a client that is cut off the gossip key in its configuration, which Consul uses only if it finds no keyring. */
import { posix } from 'node:path';
import { RaftyardError } from '../../../../shared/errors.js';
import { LAN_KEYRING } from '../../../../shared/plan/security/keyring-types.js';
import { msg } from '../../../../shared/text/index.js';
import type { Action, StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';
import { directoryOf } from './rejoin.js';
import { restartContainer } from './restart.js';

/** @throws RaftyardError command-failed, docker-failed; quorum-not-reached if it does not join */
export async function resetKeyring(
  { name, id, mountedAt, restart }: Action<'keyring-reset'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection, cutOff: signal } = context;
  const path = posix.join(await directoryOf(connection, name, { container: id, mountedAt }), LAN_KEYRING);
  // -T: the agent's user owns the directory, and could make the new name a link to another one.
  const { code, stderr } = await connection.exec(['mv', '-fT', '--', path, `${path}.before-reset`], {
    root: true,
    signal,
  });
  if (code !== 0)
    throw new RaftyardError('command-failed', msg`cannot remove ${path}: ${stderr.trim().slice(0, 200)}`, {
      host: connection.host.name,
    });
  return restart ? await restartContainer({ kind: 'container-restart', name }, context) : 'done';
}
