/** Steps that restart a host's Docker Engine, and the host's agent with it. */

import { sparesBusyHosts } from '../../../../shared/desired/engine-restart.js';
import { OWN_LABELS } from '../../../../shared/desired/own-containers.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg, nameList } from '../../../../shared/text/index.js';
import { type RestartOptions, resumeRestart } from '../../../host/docker/restart.js';
import {
  dockerChainsBroken,
  RESTART_BY_HAND,
  repairDockerChains,
  restoreRemainingChains,
} from '../../../host/firewall/index.js';
import { readBusyWith } from '../../../probes/container/busy.js';
import { Engine } from '../../preflight/docker.js';
import { type Action, type StepContext, stopIfCancelled } from '../context.js';
import { refuseFullDisk } from '../full-disk.js';
import { isAgentHealthy, oneServerAtATime, rollingRestart } from '../gate.js';
import type { StepResult } from '../scheduler.js';
import { assertRunning, inspectOrNull } from './containers.js';

type Restart = (options: RestartOptions) => Promise<void>;

/** The queue of the hosts that run applications. No datacenter can have this name. */
const BUSY_HOSTS = 'busy hosts';

/** @throws RaftyardError blocked if the document spares busy hosts, and this one is busy */
async function assertIdle({ connection, topology }: StepContext): Promise<void> {
  if (!sparesBusyHosts(topology)) return;
  const workloads = await readBusyWith(new Engine(await connection.docker()), topology.id);
  if (workloads.length > 0)
    throw new RaftyardError(
      'blocked',
      msg`Docker was not restarted, because the host is now busy with ${nameList(workloads)}`,
      {
        host: connection.host.name,
        hint: msg`Run this command again. Its new plan leaves Docker running.`,
      },
    );
}

/** Restarts an engine with the checks for its agent. Hosts that run applications take turns, whatever the order of their steps. */
export async function restartWithAgent(context: StepContext, restart: Restart): Promise<void> {
  const running = await (await context.connection.docker()).listContainers();
  const isBusy = running.some(({ Labels }) => !OWN_LABELS.some((label) => Labels?.[label] !== undefined));
  const work = (): Promise<void> => restartBehindGate(context, restart);
  await (isBusy ? oneServerAtATime(context, BUSY_HOSTS, work) : work());
}

/**
 * Restarts an engine. If a server runs there, first waits until quorum holds without it, and afterwards until it has recovered; also waits
 * for a client that was healthy. Does not wait for an unhealthy client, or if no agent runs, as during a destroy.
 */
async function restartBehindGate(context: StepContext, restart: Restart): Promise<void> {
  const begin = async (client?: string): Promise<void> => {
    stopIfCancelled(context);
    await assertIdle(context);
    await restart({ client, signal: context.cutOff });
  };
  const node = context.step.node ?? '';
  const place = context.nodes.get(node);
  const docker = await context.connection.docker();
  const runs = place !== undefined && (await inspectOrNull(docker, place.container))?.State.Running === true;
  if (runs && context.run.kind !== 'destroy') await refuseFullDisk(context.connection, place);
  if (!runs || (place.role === 'client' && !(await isAgentHealthy(context, node)))) return await begin();
  const container = docker.getContainer(place.container);
  const keepsContainers = (await docker.info()).LiveRestoreEnabled === true;
  await rollingRestart(
    context,
    node,
    () => begin(place.role === 'client' ? place.container : undefined),
    () => assertRunning(context, container, place.container),
    { restartsApplications: !keepsContainers },
  );
}

export async function resumeEngine({ connection, cutOff }: StepContext): Promise<StepResult> {
  await resumeRestart(connection, { signal: cutOff });
  return 'done';
}

/** Returns the error of work that was blocked; undefined if the work was done. */
const refusalOf = (work: Promise<unknown>): Promise<RaftyardError | undefined> =>
  work.then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof RaftyardError && error.code === 'blocked') return error;
      throw error;
    },
  );

/** Keeps the containers' network as far as that is possible without a restart. A removal goes on in any case. */
async function deferRestart(
  { connection, apply, run, nodes }: StepContext,
  { text }: RaftyardError,
): Promise<void> {
  const host = connection.host.name;
  await restoreRemainingChains(connection);
  const isBroken = await dockerChainsBroken(connection);
  const keepsNode = run.kind !== 'destroy' && [...nodes.values()].some((node) => node.host === host);
  if (isBroken && keepsNode) throw new RaftyardError('blocked', text, { host, hint: RESTART_BY_HAND });
  const message = isBroken
    ? text
    : msg`Docker’s firewall rules were restored without a restart, except those of any container or network that started during the change`;
  apply.notes?.push(msg`${host}: ${msg`${message}. ${RESTART_BY_HAND}`}`);
}

/** Restores Docker's firewall chains after a firewall change flushed them, without restarting the engine if possible. */
export async function restoreChains(
  { withoutRestart }: Action<'docker-chains'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection } = context;
  if (!(await dockerChainsBroken(connection))) return 'skipped';
  let refusal = await refusalOf(repairDockerChains(connection, { allowRestart: false }));
  if (refusal !== undefined && !withoutRestart) {
    let restarted = false;
    const restart: Restart = async (options) => {
      await repairDockerChains(connection, options);
      restarted = true;
    };
    refusal = await refusalOf(restartWithAgent(context, restart));
    if (restarted && refusal !== undefined) throw refusal;
  }
  if (refusal !== undefined) await deferRestart(context, refusal);
  else if (await dockerChainsBroken(connection))
    throw new RaftyardError('command-failed', msg`Docker's firewall chains are still missing`, {
      host: connection.host.name,
      hint: RESTART_BY_HAND,
    });
  return 'done';
}
