/** Restarts or stops the containers of one host after another, and ends at the first failure. */

import { redeployPath } from '../../../shared/capabilities/registrar/desired/paths.js';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg, nameList } from '../../../shared/text/index.js';
import { defined } from '../../../shared/values/defined.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import { dockerError, dockerStatus } from '../../host/docker/errors.js';
import { stopMs } from '../../host/docker/guard.js';
import type { HostConnection } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';
import { awaitAnswer } from './answer.js';
import { placeOf } from './crashed.js';
import type { Running, Turn } from './interruption.js';

/** `redeploy` has limits of its own, but may first wait for other hosts' turns. */
const REDEPLOY_MS = 30 * 60_000;
const REASON_LINES = 6;
const NOT_MODIFIED = 304;

/** Returns false if the container was already in that state. */
export async function askDocker(
  connection: HostConnection,
  change: 'start' | 'restart' | 'stop',
  { id, name, stopSeconds }: Pick<Running, 'id' | 'name' | 'stopSeconds'>,
): Promise<boolean> {
  const docker = await connection.docker();
  try {
    const container = docker.getContainer(id);
    // Docker would use this limit anyway, but the request waits only for one that it names.
    const limit = defined({ t: stopSeconds });
    if (change === 'start') await container.start();
    else if (change === 'restart') await container.restart(limit);
    else await container.stop(limit);
    return true;
  } catch (error) {
    if (dockerStatus(error) === NOT_MODIFIED) return false;
    const failure = {
      start: msg`cannot start ${name}`,
      restart: msg`cannot restart ${name}`,
      stop: msg`cannot stop ${name}`,
    };
    throw dockerError(connection.host.name, failure[change], error);
  }
}

async function redeployOn(
  { topology, context }: ClusterAccess,
  connection: HostConnection,
  containers: Turn['containers'],
  { services, last }: NonNullable<Turn['redeploy']>,
): Promise<void> {
  const restart = ['docker', 'restart', ...containers.map(({ id }) => id)];
  const stopsMs = containers.reduce((sum, { stopSeconds = 0 }) => sum + stopMs(stopSeconds), 0);
  const { code, stderr } = await connection.exec(
    [redeployPath(topology.workdir), ...(last ? ['--last'] : []), services.join(), ...restart],
    { root: 'if-possible', signal: context.signal, timeoutMs: REDEPLOY_MS + stopsMs },
  );
  if (code === 0) return;
  const reason = stderr.trim().split('\n').slice(-REASON_LINES).join(' ').replaceAll('redeploy: ', '');
  throw new RaftyardError('command-failed', msg`the restart of ${nameList(services)} has failed: ${reason}`, {
    host: connection.host.name,
    hint: msg`No further host was restarted.`,
  });
}

/** Without a redeploy, nothing else shows whether the next host may follow. */
async function requireAnswers(access: ClusterAccess, { containers }: Turn): Promise<void> {
  for (const container of containers) {
    const { state, message } = await awaitAnswer(access, container);
    if (state !== 'answers')
      throw new RaftyardError('command-failed', message, {
        host: container.host,
        hint: msg`No further host was restarted.`,
      });
  }
}

/** @throws RaftyardError command-failed, cancelled; errors of Docker and the connection */
export async function takeTurns(
  access: ClusterAccess,
  change: 'restart' | 'stop',
  turns: readonly Turn[],
  onTurn?: (title: Message) => void,
): Promise<void> {
  const { topology, context } = access;
  for (const [index, turn] of turns.entries()) {
    const { containers, redeploy } = turn;
    context.signal?.throwIfAborted();
    if (turns.length > 1) onTurn?.(msg`Now on ${containers[0].host} (${index + 1} of ${turns.length})`);
    await withHost(placeOf(topology, containers[0]).host, context, async (connection) => {
      if (redeploy !== undefined) return await redeployOn(access, connection, containers, redeploy);
      for (const container of containers) await askDocker(connection, change, container);
    });
    const isUnverified = change === 'restart' && redeploy === undefined;
    if (isUnverified && turn !== turns.at(-1)) await requireAnswers(access, turn);
  }
}
