/** Restarts an agent's container so that neither a lost connection leaves it stopped, nor the agent leaves the cluster. */
import type Docker from 'dockerode';
import type { HostConnection } from '../../host/types.js';
import { restartWithoutLeaving } from '../apply/steps/halt.js';

/** $1 container. Over the Engine API these are two requests, and the second would be lost with the connection. */
const KILL_AND_START = `trap '' HUP INT PIPE TERM
{ docker kill "$1"; docker restart -t 0 "$1"; } </dev/null >/dev/null 2>&1`;

/** @param leaves its agent would leave on SIGTERM */
export async function restartAgentContainer(
  connection: HostConnection,
  container: Docker.Container,
  leaves: boolean,
): Promise<void> {
  const { Id, Config, State } = await container.inspect();
  const { StopSignal = 'SIGTERM' } = Config as { readonly StopSignal?: string };
  const mustKill = State.Running && (leaves || !/^((SIG)?TERM|15)$/i.test(StopSignal));
  if (mustKill) {
    const { code } = await connection.script(KILL_AND_START, [Id], {
      root: 'if-possible',
      timeoutMs: 90_000,
    });
    if (code === 0) return;
  }
  // Also for a host without the docker program, and to learn why the script failed.
  await restartWithoutLeaving(container, mustKill);
}
