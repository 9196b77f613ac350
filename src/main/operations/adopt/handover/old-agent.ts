/** Stops and starts the agent that an adoption replaces, in each of its forms. Every function can be repeated. */

import type Docker from 'dockerode';
import { originText, retiredName } from '../../../../shared/operations/adopt/steps.js';
import { msg } from '../../../../shared/text/index.js';
import { assertRunning } from '../../../engine/apply/steps/containers.js';
import { haltContainer, ignoreNotModified } from '../../../engine/apply/steps/halt.js';
import type { Site } from '../../../engine/state/adoption-record.js';
import { setRestartPolicy } from '../../../host/docker/restart-policy.js';
import { runStep, type UnitStep } from './host/steps.js';
import { oldProcess } from './old-start.js';

async function rename(container: Docker.Container, name: string): Promise<void> {
  if ((await container.inspect()).Name !== `/${name}`) await container.rename({ name });
}

async function changeUnit(site: Site, step: UnitStep): Promise<void> {
  const { origin } = site.record.agent;
  if (origin.form === 'unit') await runStep(site, [step], msg`cannot change ${originText(origin)}`);
}

/** Keeps the stopped agent from starting at boot. Call it before the volume becomes current. */
export const retireOld = (site: Site): Promise<void> => changeUnit(site, 'retire_unit');

/** Call it once the container runs. */
export const activateStandIn = (site: Site): Promise<void> => changeUnit(site, 'activate_stand_in');

/** Call it after {@link startOld}, once the old agent is to stay. */
export const releaseOld = (site: Site): Promise<void> => changeUnit(site, 'release_unit');

/** Stops the old agent. It stays a member of the cluster. */
export async function stopOld(site: Site, leaves = site.record.agent.leaves): Promise<void> {
  const { origin } = site.record.agent;
  const [signal, failure] = [leaves ? 'KILL' : 'TERM', msg`cannot stop ${originText(origin)}`];
  if (origin.form === 'unit') {
    // If a script starts the agent, only its process shows what to validate before going back.
    const running = await oldProcess(site);
    if (running !== undefined) await runStep(site, ['save_process', String(running.pid)], failure);
    await runStep(site, ['stop_unit', signal], failure);
  } else if (origin.form === 'process')
    await runStep(site, ['stop_process', String(origin.pid), signal], failure);
  else {
    const container = (await site.connection.docker()).getContainer(origin.id);
    await haltContainer(container, leaves);
    await rename(container, retiredName(origin.name));
  }
}

/** Starts the old agent as it ran before. Its data must be current. */
export async function startOld(site: Site): Promise<void> {
  const { origin } = site.record.agent;
  const failure = msg`cannot start ${originText(origin)}`;
  if (origin.form === 'unit') await runStep(site, ['start_unit'], failure);
  else if (origin.form === 'process') await runStep(site, ['start_process'], failure);
  else {
    const container = (await site.connection.docker()).getContainer(origin.id);
    await rename(container, origin.name);
    await setRestartPolicy(container, origin.restart);
    await container.start().catch(ignoreNotModified);
  }
}

/** @throws RaftyardError if the old agent has exited */
export async function assertOldRuns(site: Site): Promise<void> {
  const { origin } = site.record.agent;
  const failure = msg`${originText(origin)} exited after starting`;
  if (origin.form === 'unit') await runStep(site, ['unit_runs'], failure);
  else if (origin.form === 'process') await runStep(site, ['process_runs'], failure);
  else await assertRunning(site, (await site.connection.docker()).getContainer(origin.id), origin.name);
}
