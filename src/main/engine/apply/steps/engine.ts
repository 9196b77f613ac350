/** Steps that restart a host's Docker Engine, and the host's agent with it. */

import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { dockerChainsBroken, repairDockerChains } from '../../../host/firewall/index.js';
import type { StepContext } from '../context.js';
import { isAgentHealthy, rollingRestart } from '../gate.js';
import type { StepResult } from '../scheduler.js';
import { assertRunning, inspectOrNull } from './containers.js';
import { ignoreNotModified, stopWithoutLeaving } from './halt.js';

/**
 * Restarts an engine. If a server runs there, first waits until quorum holds without it, and afterwards until it has recovered; also waits
 * for a client that was healthy. Does not wait for an unhealthy client, or if no agent runs, as during a destroy.
 */
export async function restartWithAgent(context: StepContext, restart: () => Promise<void>): Promise<void> {
  const node = context.step.node ?? '';
  const place = context.nodes.get(node);
  const docker = await context.connection.docker();
  const runs = place !== undefined && (await inspectOrNull(docker, place.container))?.State.Running === true;
  if (!runs || (place.role === 'client' && !(await isAgentHealthy(context, node)))) return await restart();
  const container = docker.getContainer(place.container);
  const keepsContainers = (await docker.info()).LiveRestoreEnabled === true;
  // The engine would stop a client with a signal that makes it leave.
  const withoutLeaving = async (): Promise<void> => {
    await stopWithoutLeaving(container, true);
    try {
      await restart();
    } catch (error) {
      await container.start().catch(() => undefined);
      throw error;
    }
    await container.start().catch(ignoreNotModified);
  };
  await rollingRestart(
    context,
    node,
    place.role === 'client' && !keepsContainers ? withoutLeaving : restart,
    () => assertRunning(context, container, place.container),
    { restartsApplications: !keepsContainers },
  );
}

/** Restores Docker's firewall chains after a firewall change flushed them, without restarting the engine if possible. */
export async function restoreChains(context: StepContext): Promise<StepResult> {
  const { connection } = context;
  if (!(await dockerChainsBroken(connection))) return 'skipped';
  try {
    await repairDockerChains(connection, { allowRestart: false });
  } catch (error) {
    if (!(error instanceof RaftyardError) || error.code !== 'blocked') throw error;
    await restartWithAgent(context, async () => void (await repairDockerChains(connection)));
  }
  if (await dockerChainsBroken(connection))
    throw new RaftyardError('command-failed', msg`Docker's firewall chains are still missing`, {
      host: connection.host.name,
      hint: msg`Restart Docker manually (systemctl restart docker) and check iptables -t nat -S DOCKER.`,
    });
  return 'done';
}
